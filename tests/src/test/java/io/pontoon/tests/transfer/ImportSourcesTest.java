package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RedisCluster.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.FileImport;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.TestSeed;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every kind of source of every release, under random writes; afterwards every key is compared.
 * {@code -Dimport.releases} names the releases, as for {@link RedisServer#ofRelease}; "installed"
 * is the redis-server on the PATH.
 */
@Tag("integration")
@Tag("long")
class ImportSourcesTest {
  private static final String RELEASES =
      "redis-6.2,installed,redis-7.2,redis-7.4,redis-8.6,redis-8.8,valkey-9.0,valkey-9.1";

  private static DevServer pontoon;

  @BeforeAll
  static void startPontoon() {
    pontoon = new DevServer(4);
  }

  @AfterAll
  static void stopPontoon() {
    pontoon.close();
  }

  @BeforeEach
  void empty() {
    call(pontoon, "FLUSHALL");
  }

  static List<String> releases() {
    return List.of(System.getProperty("import.releases", RELEASES).split(","));
  }

  static RedisServer start(String release, String... settings) {
    return release.equals("installed")
        ? RedisServer.installed(settings)
        : RedisServer.ofRelease(release, settings);
  }

  private static RandomWriter writer(List<Integer> ports) {
    RandomWriter writer = new RandomWriter(TestSeed.VALUE, ports);
    writer.await(500);
    return writer;
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aMaster(String release) {
    try (RedisServer redis =
            start(release, "--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "0");
        CuttingProxy proxy = new CuttingProxy(redis.port());
        RandomWriter writer = writer(List.of(redis.port()))) {
      RunningImport.fill(redis);
      proxy.cutAfter(30_000); // cuts inside the snapshot
      try (RunningImport running = new RunningImport(proxy.port(), pontoon, Flag.COMPARE)) {
        running.await("safe to switch");
        proxy.downDuring(() -> writer.await(500));
        running.awaitNext("; 0 bytes behind");
        assertFalse(running.output().contains("starting over"), running::output);

        call(redis, "CONFIG", "SET", "repl-backlog-size", "16384");
        proxy.downDuring(() -> {
          call(redis, "DEL", "{0}list");
          writer.await(1500);
        });
        running.await("starting over");
        call(redis, "CONFIG", "SET", "repl-backlog-size", "10mb");
        running.awaitNext("; 0 bytes behind");
        proxy.cutAfter(5_000); // cuts inside a command
        writer.await(500);
        proxy.downDuring(() -> writer.await(2500));
        writer.stop();
        running.assertSwitches(List.of(redis.port()), pontoon);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aReplica(String release) {
    try (RedisServer master = start(release, "--repl-diskless-sync-delay", "0");
        RedisServer replica =
            start(
                release,
                "--repl-diskless-sync",
                "no",
                "--replicaof",
                "127.0.0.1",
                "" + master.port());
        CuttingProxy proxy = new CuttingProxy(replica.port());
        RespConnection client = master.connect()) {
      RedisCluster.await(replica, "master_link_status:up", "INFO", "replication");
      client.ask("SELECT", "5");
      client.ask("SET", "before", "1");
      client.ask("WAIT", "1", "0");
      try (RunningImport running = new RunningImport(proxy.port(), pontoon)) {
        running.await("safe to switch");
        client.ask("SET", "without a SELECT in the stream", "1");
        try (RandomWriter writer = writer(List.of(master.port()))) {
          proxy.downDuring(() -> writer.await(500));
          writer.stop();
        }
        client.ask("SET", "last", "1");
        client.ask("WAIT", "1", "0");
        running.assertSwitches(List.of(master.port()), pontoon);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aClusterThatReshardsAndFailsOver(String release) {
    try (RedisCluster cluster = new RedisCluster(settings -> start(release, settings));
        CuttingProxy proxy = new CuttingProxy(cluster.node(0).port());
        RandomWriter writer = writer(cluster.ports())) {
      RunningImport.fill(cluster.owner(0));
      try (RunningImport running = new RunningImport(proxy.port(), pontoon, Flag.COMPARE)) {
        cluster.migrate(1, cluster.node(0));
        cluster.migrate(2, cluster.node(2));
        running.await("safe to switch");
        proxy.downDuring(() -> {
          cluster.migrate(3, cluster.node(1));
          cluster.migrate(3, cluster.node(2));
          cluster.migrate(4, cluster.node(0));
          writer.await(300);
        });
        cluster.failOver();
        call(cluster.node(0), "FLUSHALL");
        cluster.migrate(0, cluster.add());
        cluster.migrateAtomically(5, cluster.node(2));
        cluster.migrateAtomically(6, cluster.node(2));
        writer.await(300);
        cluster.killMaster();
        writer.await(300);
        running.awaitNext("; 0 bytes behind");
        writer.stop();
        running.assertSwitches(cluster.masterPorts(), pontoon);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aServiceWithoutReplication(String release) {
    try (RedisServer redis =
            start(release, "--rename-command", "PSYNC", "", "--rename-command", "REPLCONF", "");
        CuttingProxy proxy = new CuttingProxy(redis.port());
        RandomWriter writer = writer(List.of(redis.port()))) {
      RunningImport.fill(redis);
      proxy.cutAfter(30_000);
      try (RunningImport running = new RunningImport(proxy.port(), pontoon)) {
        running.await("This cannot follow writes");
        running.await("pass 1");
        call(redis, "DEL", "{0}list");
        proxy.downDuring(() -> writer.await(300));
        writer.stop();
        running.assertSwitches(List.of(redis.port()), pontoon);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void itsFiles(String release) {
    try (RedisServer redis = start(release, "--appendonly", "yes", "--appendfsync", "no")) {
      Path dir = Path.of(call(redis, "CONFIG", "GET", "dir").texts().getLast());
      Path aof = dir.resolve(release.matches("redis-[56].*") ? "appendonly.aof" : "appendonlydir");
      RunningImport.fill(redis);
      for (String preamble : List.of("yes", "no")) {
        // Send no duplicate XADDs. Redis 8.8 is the reference here, and it may add the duplicates
        // to the stream when it loads an AOF.
        try (RandomWriter writer = new RandomWriter(TestSeed.VALUE, List.of(redis.port()), false)) {
          writer.await(500);
          call(redis, "CONFIG", "SET", "aof-use-rdb-preamble", preamble);
          call(redis, "BGREWRITEAOF");
          RedisCluster.await(redis, "aof_rewrite_in_progress:0", "INFO", "persistence");
          writer.await(700);
          writer.stop();
        }
        // A rewritten AOF can hold less than the server did, so compare with what Redis loads from
        // it.
        redis.kill();
        redis.start();
        assertImported(aof, redis);
      }
      call(redis, "SAVE");
      assertImported(dir.resolve("dump.rdb"), redis);
    }
  }

  /** Each value exceeds an eighth of the tool's heap, so both sides are read without DUMP. */
  @ParameterizedTest
  @MethodSource("releases")
  void largeValuesAreComparedInPages(String release) {
    try (RedisServer redis =
            start(release, "--rdbcompression", "no", "--repl-diskless-sync-delay", "0");
        RespConnection client = redis.connect()) {
      for (int i = 1; i <= 1_200; i++) {
        String element = "%08d".formatted(i).repeat(1_000);
        client.ask("RPUSH", "list", element);
        client.ask("HSET", "hash", "field" + i, element);
        client.ask("SADD", "set", element);
        client.ask("ZADD", "zset", Integer.toString(i), element);
        // The first page of the stream ends at the highest sequence number.
        client.ask("XADD", "stream", i + (i == 500 ? "-18446744073709551615" : "-0"), "f", element);
      }
      client.ask("XGROUP", "CREATE", "stream", "group", "0");
      client.ask(
          "XREADGROUP", "GROUP", "group", "worker", "COUNT", "700", "STREAMS", "stream", ">");

      Processes.Ended imported = importWithSmallHeap(redis, "--until-caught-up");
      assertEquals(0, imported.exit(), imported.text());
      assertTrue(imported.text().contains("compared: 5 keys, all alike"), imported.text());

      client.ask("HSET", "hash", "field600", "changed");
      client.ask("XACK", "stream", "group", "501-0");
      Processes.Ended compared = importWithSmallHeap(redis, "--compare-only");
      assertEquals(1, compared.exit(), compared.text());
      assertTrue(compared.text().contains("2 keys with another value"), compared.text());
    }
  }

  private static Processes.Ended importWithSmallHeap(RedisServer source, String mode) {
    String options = System.getenv().getOrDefault("PONTOON_JAVA_OPTS", "") + " -Xmx64m";
    return Processes.run(
        Await.PATIENCE,
        Map.of("PONTOON_NO_BUILD", "1", "PONTOON_JAVA_OPTS", options),
        new byte[0],
        List.of(
            Places.launcher().toString(),
            "import",
            "--from=127.0.0.1:" + source.port(),
            "--server=127.0.0.1:" + pontoon.port(),
            mode));
  }

  private static void assertImported(Path file, RedisServer redis) {
    TransferReport report = new TransferReport();
    new FileImport(file, report)
        .run(
            new Destination(RunningImport.at(pontoon.port()), 2),
            ImportOptions.of(Flag.FLUSH, Flag.COMPARE),
            line -> {});
    assertTrue(report.isWhole(), () -> RunningImport.shown(report));
    Contents.assertEqual(List.of(redis.port()), pontoon);
  }
}
