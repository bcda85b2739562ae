package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.MirrorConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mirror's port, as clients of all manners see it. */
@Tag("integration")
class MirrorPortTest {
  /** More than the buffers of a loopback connection hold. */
  private static final String LARGE = "x".repeat(16 << 20);

  @TempDir Path directory;
  private MirrorRig rig;

  private void start(Map<String, String> flags) throws Exception {
    rig = new MirrorRig(directory, flags);
  }

  @AfterEach
  void stop() {
    if (rig != null) {
      rig.close();
    }
  }

  private static void assertBatch(RespConnection follower, String key, String value) {
    assertEquals(List.of("MULTI"), follower.read().texts());
    assertEquals(List.of("SET", key, value), follower.read().texts());
    assertEquals(List.of("EXEC"), follower.read().texts());
  }

  private static void assertBegins(String expected, String text) {
    assertTrue(text.startsWith(expected), text);
  }

  @Test
  void aReplicaOfAnotherKindIsRecognized() {
    SyncOptions client = new SyncOptions("host");
    assertFalse(client.seemsUnlike(RdbTarget.DEFAULT));
    client.set("listening-port", "6379");
    assertTrue(client.seemsUnlike(RdbTarget.DEFAULT));
    assertTrue(client.seemsUnlike(RdbTarget.parse("valkey-9.1")));
    assertFalse(client.seemsUnlike(RdbTarget.parse("redis-8.8")));
    client.set("version", "9.1.0");
    assertTrue(client.seemsUnlike(RdbTarget.parse("redis-8.8")));
    assertFalse(client.seemsUnlike(RdbTarget.parse("redis-7.0")));
    assertFalse(client.seemsUnlike(RdbTarget.parse("valkey-9.1")));
  }

  private RespConnection replica() {
    RespConnection replica = rig.connect();
    replica.ask("REPLCONF", "listening-port", "6379", "capa", "eof", "capa", "psync2");
    replica.send("PSYNC", "?", "-1");
    return replica;
  }

  @Test
  void aReplicaGetsNoDumpWithValuesForPontoon() throws Exception {
    rig = new MirrorRig(directory, Map.of(), RdbTarget.DEFAULT);
    rig.state.afterDump = _ -> rig.state.isTargetSpecific = true;
    assertBegins("-NOMASTERLINK the mirror writes for Pontoon", replica().readHead());
    rig.follower(); // Other clients of PSYNC still get the feed.
  }

  @Test
  void aReplicaGetsNoBatchWithValuesForPontoon() throws Exception {
    rig = new MirrorRig(directory, Map.of(), RdbTarget.DEFAULT);
    RespConnection feed = rig.follower();
    RespConnection replica = replica();
    assertBegins("+FULLRESYNC", replica.readHead());
    MirrorRig.dump(replica);
    rig.state.then(sink -> {
      FakeState.write(sink, "SET", "a", "1");
      rig.state.isTargetSpecific = true;
      sink.commit();
    });
    assertBatch(feed, "a", "1");
    assertEquals(1, rig.metric(MetricName.MIRROR_DROPPED_FOLLOWERS));
    assertThrows(RuntimeException.class, replica::read);
    assertBegins("-NOMASTERLINK the mirror writes for Pontoon", replica().readHead());
  }

  /** Redis announces no version. */
  @ParameterizedTest
  @CsvSource({
    "valkey-9.1, , false, -NOMASTERLINK",
    "valkey-9.1, 8.1.3, false, -NOMASTERLINK",
    "valkey-9.1, 9.1.0, true, +FULLRESYNC",
    "redis-8.8, 9.1.0, false, +FULLRESYNC",
    "redis-8.8, 9.1.0, true, -NOMASTERLINK",
    "redis-8.8, , true, +FULLRESYNC",
    "redis-7.0, 9.1.0, true, +FULLRESYNC"
  })
  void anotherServerThanTheNamedOneGetsOnlyWhatAllLoad(
      String named, String announced, boolean isSpecific, String answer) throws Exception {
    rig = new MirrorRig(directory, Map.of(), RdbTarget.parse(named));
    rig.state.afterDump = _ -> rig.state.isTargetSpecific = isSpecific;
    RespConnection replica = rig.connect();
    replica.ask("REPLCONF", "listening-port", "6379", "capa", "eof", "capa", "psync2");
    if (announced != null) {
      replica.ask("REPLCONF", "version", announced);
    }
    replica.send("PSYNC", "?", "-1");
    assertBegins(answer, replica.readHead().strip());
  }

  @Test
  void tlsHasTheFlagsOfRedis() throws Exception {
    MirrorConfig config =
        MirrorConfig.read(
            Map.of(),
            Map.of(
                "tls-cert-file",
                "c",
                "tls-key-file",
                "k",
                "tls-ca-cert-file",
                "a",
                "tls-auth-clients",
                "yes"));
    assertEquals(Path.of("c"), config.get(TlsConfig.CLIENTS_CERT));
  }

  @Test
  void followersResumeAtAnyHeldByteAndPingsCountInTheOffset() throws Exception {
    start(Map.of());
    RespConnection first = rig.follower();
    rig.tick(2);
    rig.set("a", "1");
    assertEquals(List.of("PING"), first.read().texts());
    assertEquals(List.of("PING"), first.read().texts());
    assertBatch(first, "a", "1");
    assertEquals("84", rig.info("master_repl_offset"));
    first.send("REPLCONF", "ACK", "80");
    MirrorRig.until(() -> rig.info("slave0").contains("state=online,offset=80,"));
    assertEquals("84", rig.connect().call("ROLE").parts().get(1).text());

    String id = rig.info("master_replid");
    RespConnection atBatch = rig.connect();
    assertEquals("OK", atBatch.call("REPLCONF", "capa", "eof", "capa", "psync2").text());
    assertEquals("CONTINUE " + id, atBatch.call("PSYNC", id, "29").text());
    assertBatch(atBatch, "a", "1");
    RespConnection inside = rig.connect();
    assertEquals("CONTINUE", inside.call("PSYNC", id, "79").text());
    assertEquals("EXEC", inside.readHead());
    rig.tick(1); // Deletes the first dump, if it is still there to be shared.
    assertEquals("+FULLRESYNC " + id + " 84", rig.send("PSYNC", id, "86").readHead());
    assertEquals("1", rig.info("sync_partial_err"));
  }

  @Test
  void anOpenBatchIsInvisibleAndAResetDropsIt() throws Exception {
    start(Map.of());
    RespConnection follower = rig.follower();
    String id = rig.info("master_replid");
    CompletableFuture<Void> written = new CompletableFuture<>();
    rig.state.then(sink -> {
      FakeState.write(sink, "SET", "half", "x".repeat(1 << 20));
      written.complete(null);
    });
    written.join();
    rig.tick(1);
    assertEquals(List.of("PING"), follower.read().texts());
    rig.state.then(sink -> sink.reset("a flush"));
    assertEquals("", follower.readToEnd());
    assertFalse(id.equals(rig.info("master_replid")));
    RespConnection again = rig.send("PSYNC", id, "15");
    assertBegins("+FULLRESYNC " + rig.info("master_replid"), again.readHead());
    MirrorRig.dump(again);
    rig.set("b", "2");
    assertBatch(again, "b", "2");
    assertEquals(1, rig.files("mirror-backlog"));
  }

  @Test
  void waitingFollowersGetNewlinesAndShareADump() throws Exception {
    start(Map.of());
    rig.set("key", "value");
    rig.state.isAtCut = false;
    RespConnection all = rig.send("SYNC");
    RespConnection functions = rig.connect();
    functions.ask("REPLCONF", "rdb-only", "1", "rdb-filter-only", "functions");
    functions.send("SYNC");
    rig.awaitMetric(MetricName.MIRROR_FOLLOWERS, 2);
    rig.tick(1);
    assertEquals('\n', all.readBytes(1)[0]);
    RespConnection later = rig.send("SYNC");
    rig.awaitMetric(MetricName.MIRROR_FOLLOWERS, 3);
    rig.state.isAtCut = true;
    String dump = MirrorRig.dump(all);
    assertTrue(dump.contains("value"));
    assertEquals(dump, MirrorRig.dump(later));
    String filtered = functions.readToEnd();
    assertTrue(filtered.contains(FakeState.LIBRARY) && !filtered.contains("value"), filtered);
    assertEquals(1, rig.state.dumps.get());
    MirrorRig.until(() -> {
      rig.tick(1);
      return rig.files("mirror-dump") == 0;
    });
  }

  @Test
  void aDumpThatFailsIsNotAnnounced() throws Exception {
    start(Map.of());
    rig.state.afterDump =
        _ -> {
          throw new IOException("broken");
        };
    assertEquals(
        "-NOMASTERLINK the mirror cannot write a dump: broken\r\n",
        rig.send("PSYNC", "?", "-1").readToEnd());
    assertEquals(0, rig.files("mirror-dump"));
    rig.state.afterDump = _ -> {};
    rig.follower();
  }

  @Test
  void aFullDiskHoldsTheReplayUntilThereIsRoom() throws Exception {
    start(Map.of());
    RespConnection follower = rig.follower();
    rig.isDiskFull = true;
    rig.state.set("a", "1");
    rig.awaitMetric(MetricName.MIRROR_DISK_FULL, 1);
    assertTrue(rig.info("mirror_disk_error").contains("No space left"));
    assertBegins("-NOMASTERLINK", rig.send("PSYNC", "?", "-1").readHead());
    rig.tick(1);
    assertEquals(List.of("PING"), follower.read().texts());
    rig.isDiskFull = false;
    assertBatch(follower, "a", "1");
    assertEquals(0, rig.metric(MetricName.MIRROR_DISK_FULL));
  }

  @Test
  void theBacklogLeavesTheReserveOfANode() throws Exception {
    start(Map.of());
    RespConnection follower = rig.follower();
    rig.reservedBytes = rig.directory.toFile().getTotalSpace();
    rig.state.set("a", "1");
    rig.awaitMetric(MetricName.MIRROR_DISK_FULL, 1);
    assertTrue(rig.info("mirror_disk_error").contains("that the node reserves"));
    rig.reservedBytes = 0;
    assertBatch(follower, "a", "1");
  }

  @Test
  void aSlowFollowerFallsOutOfTheBacklogAlone() throws Exception {
    start(Map.of("mirror.backlog-max", "1mb"));
    rig.follower();
    RespConnection fast = rig.follower();
    rig.set("a", LARGE);
    assertBatch(fast, "a", LARGE);
    fast.send("REPLCONF", "ACK", rig.info("master_repl_offset"));
    rig.tick(2);
    assertEquals(List.of("PING"), fast.read().texts());
    rig.set("a", "1");
    assertBatch(fast, "a", "1");
    assertEquals(1, rig.metric(MetricName.MIRROR_DROPPED_FOLLOWERS));
    MirrorRig.until(() -> rig.files("mirror-backlog") == 1);
  }

  @Test
  void followersThatDoNotReadOrAcknowledgeTimeOut() throws Exception {
    start(Map.of());
    rig.follower();
    MirrorRig.dump(rig.send("SYNC"));
    MirrorRig.until(() -> rig.info("slave1").contains("online"));
    rig.tick(Feed.TIMEOUT_TICKS);
    assertEquals(2, rig.metric(MetricName.MIRROR_FOLLOWERS));
    rig.tick(1);
    assertEquals(1, rig.metric(MetricName.MIRROR_FOLLOWERS), "clients of SYNC never acknowledge");
    rig.set("a", LARGE);
    MirrorRig.until(() -> {
      rig.tick(Feed.TIMEOUT_TICKS);
      return rig.metric(MetricName.MIRROR_DROPPED_FOLLOWERS) == 2;
    });
  }

  @Test
  void rudeClientsDoNotDisturbAFollower() throws Exception {
    start(Map.of());
    RespConnection follower = rig.follower();
    RespConnection twice = rig.follower();
    twice.send("PSYNC", "?", "-1");
    assertEquals("", twice.readToEnd());
    String word = "$60000\r\n" + "x".repeat(60_000) + "\r\n";
    for (String garbage :
        List.of(
            "*1\r\nx\r\n",
            "*1\r\n$999999999\r\n",
            "x".repeat(99_999),
            "*99\r\n" + word.repeat(9))) {
      RespConnection rude = rig.connect();
      rude.send(garbage.getBytes(US_ASCII));
      assertBegins("-ERR Protocol error", rude.readToEnd());
    }
    RespConnection idle = rig.connect();
    assertBegins("ERR unknown command 'GET\\n'; this is a mirror", idle.call("GET\n").text());
    assertBegins("ERR a mirror cannot take over", idle.call("PSYNC", "a", "1", "FAILOVER").text());
    assertBegins("ERR value is not", idle.call("PSYNC", "?", "x").text());
    assertBegins("ERR wrong number", idle.call("PSYNC").text());
    assertBegins("ERR Unrecognized", idle.call("REPLCONF", "x", "y").text());
    assertBegins("ERR unknown subcommand", idle.call("MIRROR", "x").text());
    for (int i = 0; i < Port.CONNECTIONS_MAX; i++) {
      rig.connect();
    }
    assertEquals("-ERR max number of clients reached\r\n", idle.readToEnd());
    rig.set("a", "1");
    assertBatch(follower, "a", "1");
    rig.follower();
  }

  @Test
  void thePasswordGuardsAPipelineInOrderAndTheMetrics() throws Exception {
    start(Map.of("requirepass", "secret"));
    RespConnection client = rig.connect();
    String logins = "AUTH wrong\nAUTH other secret\nINFO\nAUTH default secret\nAUTH secret\n";
    client.send(("SYNC\n".repeat(200) + logins + "PING\nQUIT\nPING\n").getBytes(US_ASCII));
    assertEquals(
        "-NOAUTH\n".repeat(200) + "-WRONGPASS\n-WRONGPASS\n-NOAUTH\n+OK\n+OK\n+PONG\n+OK\n",
        client.readToEnd().replaceAll("( .*)?\r", ""));
    String login = Base64.getEncoder().encodeToString("default:secret".getBytes(US_ASCII));
    assertTrue(rig.mirror.readers().admits("host", "Basic " + login));
    assertFalse(rig.mirror.readers().admits("host", null));
  }

  @Test
  void loadingAndAnAbsentStoreAreShown() throws Exception {
    start(Map.of());
    rig.state.isReady = false;
    rig.awaitMetric(MetricName.MIRROR_READY, 0);
    assertEquals(
        "-LOADING the mirror is loading: half of the base",
        rig.send("PSYNC", "?", "-1").readHead());
    assertEquals("", rig.info("mirror_lag_seconds"));
    rig.state.isReady = true;
    rig.state.outage = new StoreException(StoreException.Kind.UNAVAILABLE, "no\nanswer", null);
    rig.awaitMetric(MetricName.MIRROR_STORE_FAILING, 1);
    assertEquals("no answer", rig.info("mirror_store_error"));
    rig.follower();
    rig.state.outage = null;
    rig.awaitMetric(MetricName.MIRROR_STORE_FAILING, 0);
  }

  @Test
  void afterAFatalErrorFollowersGetOnlyTheCommittedBatches() throws Exception {
    start(Map.of());
    RespConnection follower = rig.follower();
    rig.set("a", LARGE);
    rig.state.then(sink -> {
      FakeState.write(sink, "SET", "half", "1");
      throw new IOException("damaged");
    });
    assertEquals("damaged", rig.failure.join().getMessage());
    CompletableFuture<Void> stopped = rig.stop();
    assertBatch(follower, "a", LARGE);
    assertEquals("", follower.readToEnd());
    follower.close();
    stopped.join();
    assertEquals(0, rig.files("mirror-"));
  }

  @Test
  void aStartLocksTheDirectoryAndDeletesOnlyItsOwnFiles() throws Exception {
    Files.writeString(directory.resolve("mirror-dump-7"), "old");
    Files.writeString(directory.resolve("mirror-dump-7.rdb"), "the user's");
    start(Map.of());
    assertEquals(1, rig.files("mirror-dump"));
    assertTrue(Files.exists(directory.resolve("mirror-dump-7.rdb")));
    assertEquals(
        10, assertThrows(StartupException.class, () -> DataDirectory.lock(directory)).exitCode());
  }

  @Test
  void beyondLoopbackAPasswordIsRequired() throws Exception {
    MirrorConfig config =
        MirrorConfig.read(Map.of(), Map.of("bind", "0.0.0.0", "data-dir", directory.toString()));
    Mirror.Options options = new Mirror.Options(config, RdbTarget.DEFAULT, 1, null, null);
    StartupException refused =
        assertThrows(
            StartupException.class,
            () -> Mirror.start(options, (_, _) -> new FakeState(), _ -> {}));
    assertTrue(refused.getMessage().contains("--password-file"), refused.getMessage());
    assertThrows(
        StartupException.class,
        () -> MirrorConfig.read(Map.of("PONTOON_REQUIREPASS", ""), Map.of()));
  }

  @Test
  void theStoreIsPolledOftenOnlyWhenAnObjectIsDue() {
    PollSchedule schedule = new PollSchedule();
    schedule.advanced(0, 5_000);
    schedule.advanced(1_000, 6_000);
    assertEquals(750, schedule.afterNothing(1_000));
    assertEquals(100, schedule.afterNothing(1_950));
    assertEquals(100, schedule.afterNothing(2_500));
    assertEquals(1_000, schedule.afterNothing(30_000));
    assertEquals(
        List.of(100L, 200L, 400L), Stream.generate(schedule::afterFailure).limit(3).toList());
  }
}
