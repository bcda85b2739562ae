package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Real servers and a standby follow a cluster through SeaweedFS and a mirror, and take over. The
 * tests share the cluster, which the last one destroys.
 */
@Tag("integration")
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MirrorEndToEndTest {
  private static final Logger LOG = LoggerFactory.getLogger(MirrorEndToEndTest.class);
  private static final String[] STRICT = {"--propagation-error-behavior", "panic"};
  private static final String STANDBY_USER =
      "ACL SETUSER standby on >secret ~* +@read +@write +@connection +info +time +cluster|info"
          + " +function|list +config|get +config|set +ft.config";

  private static ArchiveTools tools;
  private static TestCluster cluster;
  private static Process archiver;

  private final int mirrorPort = Places.freePort();
  private Process mirror;

  @BeforeAll
  static void startCluster() throws IOException {
    Places.tool("redis-cli");
    tools = new ArchiveTools();
    cluster = TestCluster.start(3, 3, "--set", "router.deadline=60s");
    archiver = tools.startArchiver(cluster);
    send(cluster, "SELECT 3", "SET kept 1", "SET lost 1", "SET timed 1 EX 9000", "SADD set a b");
    send(cluster, "HSET fields a 1 b 2", "HEXPIRE fields 9000 FIELDS 1 a", "SET short 1 EX 20");
    send(cluster, "TS.CREATE raw", "TS.CREATE sums", "TS.CREATERULE raw sums AGGREGATION sum 10");
    send(
        cluster, "TS.ADD raw 1 5", "TS.ADD raw 11 5", "FT.CREATE docs PREFIX 1 doc: SCHEMA t TEXT");
    tools.awaitArchived(cluster);
  }

  @AfterAll
  static void stopCluster() {
    try (ArchiveTools _ = tools;
        TestCluster _ = cluster) {
      archiver = null;
    }
  }

  @AfterEach
  void killMirror() {
    if (mirror != null) {
      kill(mirror);
    }
  }

  private static void kill(Process process) {
    process.destroyForcibly().onExit().join();
  }

  private static void send(Target server, String... commands) {
    try (RespConnection client = server.connect()) {
      Stream.of(commands).forEach(command -> client.ask(command.split(" ", -1)));
    }
  }

  private void startMirror(String... flags) {
    Stream<String> always =
        Stream.of(
            "mirror", tools.url, "--port=" + mirrorPort, "--data-dir=" + tools.file("mirror"));
    mirror = tools.start("mirror", Stream.concat(always, Stream.of(flags)).toArray(String[]::new));
    Await.until(
        () -> "the mirror is ready: " + tools.log("mirror"),
        Await.PATIENCE,
        () -> !mirror.isAlive() || RedisServer.answersPing(mirrorPort));
    assertTrue(mirror.isAlive(), () -> tools.log("mirror"));
  }

  private String compare(Target follower, int exit, String words) {
    return tools.run(
        exit, words, "import", from(), ArchiveTools.server(follower), "--compare-only");
  }

  private String from() {
    return "--from=127.0.0.1:" + mirrorPort;
  }

  private void applyDefinitions(Target follower) {
    tools.bash(
        "redis-cli -p %d MIRROR DEFINITIONS | redis-cli -p %d"
            .formatted(mirrorPort, follower.port()));
  }

  @Test
  @Order(1)
  void threeServersFollowThroughFaultsAndOneTakesOverTheJobs() {
    try (RedisServer old = new RedisServer(STRICT);
        RedisServer redis = RedisServer.ofRelease("redis-8.8", STRICT);
        RedisServer valkey = RedisServer.ofRelease("valkey-9.1", STRICT);
        MovingJobs jobs = new MovingJobs(tools);
        Bank bank = new Bank(cluster);
        RespConnection client = cluster.connect();
        RespConnection promoted = valkey.connect()) {
      List<Target> followers = List.of(old, redis, valkey);
      jobs.start(cluster, true);
      startMirror("--for=redis-7.0", "--skip-unsupported");
      followers.forEach(each -> send(each, "REPLICAOF 127.0.0.1 " + mirrorPort));
      Runnable progress = () -> followers.forEach(each -> bank.awaitProgress(each, tools));
      progress.run();
      followers.forEach(bank::watch);
      jobs.awaitSomeDone(client);
      causeFaults(client, progress);
      compare(redis, 0, "all alike");
      compare(valkey, 0, "all alike");
      send(old, "CONFIG SET replica-read-only no");
      findPlantedDifferences(old);

      Timer stopping = new Timer();
      int rounds = bank.stopWriters();
      jobs.stop();
      Timer pause = new Timer();
      client.ask("SET", "moved-back", "yes");
      tools.await(
          "the marker arrives", () -> "yes".equals(promoted.call("GET", "moved-back").text()));
      promoted.ask("REPLICAOF", "NO", "ONE");
      applyDefinitions(valkey);
      LOG.info(
          "the way back: the writers paused for {} ms, or {} ms with their own shutdown",
          pause.millis(),
          stopping.millis());
      assertEquals(rounds, Bank.audit(promoted));
      jobs.assertUnfinished(promoted);
      jobs.start(valkey, false);
      jobs.awaitAllDone(promoted);
    }
  }

  /** Adds a group, and kills a leader, the archiver and the mirror while its slots move. */
  private void causeFaults(RespConnection client, Runnable progress) {
    client.ask("SHARDS", "ADD", "1");
    String leader = ArchiveTools.find("(node[0-9])", client.ask("LEADER", "1").lines().toString());
    cluster.kill(leader);
    progress.run();
    cluster.restart(leader);
    kill(archiver);
    archiver = tools.startArchiver(cluster);
    progress.run();
    // Followers that have come this far without a second dump show that the batches are right.
    assertEquals("3", mirrorInfo("sync_full"), () -> tools.log("mirror"));
    kill(mirror);
    startMirror("--for=redis-7.0", "--skip-unsupported");
    progress.run();
    tools.await(
        "all slots have moved",
        () -> client.ask("INFO", "migration").lines().contains("slots_left:0"));
    progress.run();
  }

  private String mirrorInfo(String field) {
    try (RespConnection client = RespConnection.open(mirrorPort)) {
      return SourceServer.fields(client.ask("INFO")).get(field);
    }
  }

  /** The comparison must find exactly these differences, so it shows that there are no others. */
  private void findPlantedDifferences(Target follower) {
    send(follower, "SELECT 3", "DEL lost", "SET extra 1", "EXPIRE timed 5000", "SADD set c");
    assertEquals(
        List.of(
            "DIFFERENT: 1 keys that only the follower has (for example extra in database 3)",
            "DIFFERENT: 1 keys that the follower lacks (for example lost in database 3)",
            "DIFFERENT: 1 keys with another TTL (for example timed in database 3)",
            "DIFFERENT: 1 keys with another value (for example set in database 3)"),
        compare(follower, 1, "compared")
            .lines()
            .filter(line -> line.startsWith("DIFFERENT"))
            .toList());
  }

  @Test
  @Order(2)
  void aStandbyIsPromotedAfterTheClusterIsLost() throws IOException {
    try (DevServer standby = new DevServer(2);
        RespConnection copy = standby.connect();
        Bank bank = new Bank(cluster)) {
      startMirror();
      send(standby, STANDBY_USER);
      String[] feed = {
        "import",
        from(),
        ArchiveTools.server(standby),
        "--user=standby",
        "--flush",
        "--skip-compare",
        "--password-file=" + Files.writeString(tools.file("password"), "secret")
      };
      Process importer = tools.start("import", feed);
      tools.await("the dump is loaded", () -> tools.log("import").contains(" commands; "));
      findPlantedDifferences(standby);
      send(cluster, "FT.CREATE later PREFIX 1 doc: SCHEMA t TEXT", "HSET doc:1 t hello");
      bank.awaitProgress(standby, tools);

      bank.expectLossOfCluster();
      kill(archiver);
      cluster.kill(TestCluster.router());
      Timer promotion = new Timer();
      cluster.nodes().forEach(cluster::kill);
      bank.stopWriters();
      promote(standby, importer);
      long millis = promotion.millis();
      long round = Bank.audit(copy);
      LOG.info(
          "the standby: promoted after {} ms; it lacks {} ms of acknowledged writes",
          millis,
          bank.acknowledgedAfter(round).toMillis());

      send(standby, "SET promoted yes", "TS.ADD raw 12 1", "TS.ADD raw 21 1");
      tools.run(1, "WRONGPASS", feed);
      assertEquals("yes", copy.ask("GET", "promoted").text());
      assertEquals(round, Bank.audit(copy));
      assertEquals(2, copy.ask("TS.RANGE", "sums", "-", "+").parts().size());
      for (String index : List.of("docs", "later")) {
        tools.await(
            index + " is filled",
            () -> copy.ask("FT.SEARCH", index, "hello").lines().contains("doc:1"));
      }
    }
  }

  /** Follows the runbook of ops/docs/mirror.md. */
  private void promote(Target standby, Process importer) {
    for (String before = ""; !before.equals(mirrorInfo("mirror_cut_time")); ) {
      before = mirrorInfo("mirror_cut_time");
      Await.elapse(Duration.ofSeconds(2));
    }
    tools.await(
        "the import has caught up", () -> tools.log("import").endsWith("; 0 bytes behind\n"));
    importer.destroy();
    assertEquals(0, importer.onExit().join().exitValue(), () -> tools.log("import"));
    assertTrue(
        tools.log("import").contains("Pontoon holds a whole cut"), () -> tools.log("import"));
    send(standby, "ACL DELUSER standby");
    applyDefinitions(standby);
  }
}
