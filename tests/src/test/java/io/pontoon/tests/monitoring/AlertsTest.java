package io.pontoon.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.monitoring.AlertRules;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Prometheus;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Each alert fires under its fault, on real processes, and ends when that is mended. Their times
 * are shortened, all by the same factor. Those that no fault of one build can bring about are in
 * {@link AlertRulesTest}.
 */
@Tag("integration")
@Tag("long")
class AlertsTest {
  private static final Logger LOG = LoggerFactory.getLogger(AlertsTest.class);

  /** A quarter of an hour is half a minute: long enough for three restarts. */
  private static final int SPEED = 30;

  private static final String FAULTS = "faults";

  /** True of a machine that has too much else to do, too: it cannot be asked that they end. */
  static final Set<String> OF_THE_MACHINE =
      Set.of("PontoonDiskFull warning", "PontoonLogSyncSlow warning", "PontoonSlow warning");

  private static TestCluster cluster;
  private static Prometheus prometheus;
  private static Clients clients;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        TestCluster.start(
            3,
            4,
            "--set",
            "memory.max=64mb",
            "--set",
            "router.deadline=2s",
            "--set",
            "rebalance.slots-per-second=2000");
    for (String node : cluster.nodes()) {
      Path home = cluster.dir().resolve(node);
      Files.writeString(
          home.resolve("config.yaml"),
          "fault.file: '" + home.resolve(FAULTS) + "'\n",
          StandardOpenOption.APPEND);
      cluster.kill(node);
      cluster.restart(node);
    }
    prometheus = new Prometheus(cluster, AlertRules.yaml(SPEED), "1s");
    clients = new Clients(cluster, 8);
  }

  @AfterAll
  static void stop() {
    clients.close();
    prometheus.close();
    cluster.close();
  }

  private static void breakNode(String node, String fault) {
    try {
      Files.writeString(cluster.dir().resolve(node).resolve(FAULTS), fault);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** From a cluster where none of them fires to one where all do, and back. */
  private static void seen(Runnable fault, Runnable mended, String... alerts) {
    Set<String> wanted = new TreeSet<>(List.of(alerts));
    awaitSilent(wanted);
    Set<String> missing = new TreeSet<>(wanted);
    fault.run();
    try {
      Await.until(
          () -> missing + " to fire; what holds is " + prometheus.pending(),
          Await.PATIENCE,
          () -> {
            missing.removeAll(prometheus.firing());
            return missing.isEmpty();
          });
      LOG.info("fired: {}", wanted);
    } finally {
      mended.run();
    }
    awaitSilent(wanted);
  }

  private static void awaitSilent(Set<String> wanted) {
    Set<String> alerts = new TreeSet<>(wanted);
    alerts.removeAll(OF_THE_MACHINE);
    Await.until(
        () -> "none of " + alerts + " fires; what does is " + prometheus.firing(),
        Await.PATIENCE,
        () -> prometheus.firing().stream().noneMatch(alerts::contains));
  }

  @Test
  void twoOfThreeNodesHang() {
    seen(
        () -> {
          cluster.pause("node2");
          cluster.pause("node3");
        },
        cluster::heal,
        "PontoonNoLeader critical",
        "PontoonWritesUnknown critical",
        "PontoonWritesUnknown warning",
        "PontoonFailures critical");
  }

  @Test
  void aNodeIsCutOff() {
    seen(
        () -> breakNode("node3", "cut=1,2,routers"),
        () -> breakNode("node3", ""),
        "PontoonNodeAlone warning");
  }

  @Test
  void aNodeIsKilled() {
    seen(
        () -> cluster.kill("node3"),
        cluster::heal,
        "PontoonNodeDown warning",
        "PontoonNextFailureStops critical");
  }

  /** Each of its lives must be scraped, and be short against the half minute that is looked at. */
  @Test
  void aProcessEndsAgainAndAgain() {
    seenWhile(
        () -> {
          cluster.kill(TestCluster.router());
          cluster.restart(TestCluster.router());
          Await.elapse(Duration.ofMillis(2_500));
        },
        "PontoonRestarts warning");
  }

  @Test
  void leadersHangInTurn() {
    int[] turn = new int[1];
    seenWhile(
        () -> {
          String node = "node" + (turn[0]++ % 3 + 1);
          cluster.pause(node);
          Await.elapse(Duration.ofMillis(1_200));
          cluster.resume(node);
          Await.elapse(Duration.ofMillis(300));
        },
        "PontoonElections warning");
  }

  /** The fault is done again and again until the alerts have fired. */
  private static void seenWhile(Runnable fault, String... alerts) {
    AtomicBoolean over = new AtomicBoolean();
    List<Thread> started = new ArrayList<>();
    seen(
        () ->
            started.add(
                Thread.ofPlatform()
                    .start(() -> {
                      while (!over.get()) {
                        fault.run();
                      }
                    })),
        () -> {
          over.set(true);
          started.forEach(AlertsTest::join);
          cluster.heal();
        },
        alerts);
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void disksAreSlow() {
    seen(
        () -> cluster.nodes().forEach(node -> breakNode(node, "disk=slow:600")),
        () -> cluster.nodes().forEach(node -> breakNode(node, "")),
        "PontoonLogSyncSlow critical",
        "PontoonLogSyncSlow warning",
        "PontoonSlow warning");
  }

  @Test
  void aDiskIsFull() {
    seen(
        () -> breakNode("node3", "disk=full"),
        () -> breakNode("node3", ""),
        "PontoonDiskFull critical",
        "PontoonDiskFull warning",
        "PontoonReplicaBehind warning");
  }

  /** A leader's lease is in danger when others' clocks are faster than its own. */
  @Test
  void aClockRunsTooSlowly() {
    seen(
        () -> breakNode("node3", "clock-rate=0.7"),
        () -> breakNode("node3", ""),
        "PontoonClock warning");
  }

  @Test
  void memoryIsFull() {
    String value = "x".repeat(1 << 20);
    seen(
        () -> {
          try (RespConnection client = cluster.connect()) {
            for (int i = 0; !client.call("SET", "fill:" + i, value).isError(); i++) {}
          }
        },
        () -> {
          try (RespConnection client = cluster.connect()) {
            for (int i = 0; i < 100; i++) {
              client.call("DEL", "fill:" + i);
            }
          }
        },
        "PontoonMemoryFull critical",
        "PontoonMemoryFull warning");
  }

  @Test
  void aRouterIsAtItsLimit() {
    try (RespConnection client = cluster.connect()) {
      seen(
          () -> {
            assertEquals("OK", client.call("CONFIG", "SET", "maxclients", "9").text());
            for (int i = 0; i < 20; i++) {
              RedisServer.answersPing(cluster.port());
            }
          },
          () -> client.call("CONFIG", "SET", "maxclients", "10000"),
          "PontoonClientsRefused warning");
    }
  }

  @Test
  void slotsMayNotMove() {
    try (RespConnection client = cluster.connect()) {
      seen(
          () -> {
            assertEquals("OK", client.call("REBALANCE", "PAUSE").text());
            assertEquals("OK", client.call("SHARDS", "ADD", "1").text());
          },
          () -> client.call("REBALANCE", "START"),
          "PontoonMoveStuck warning");
    }
  }

  @Test
  void noBackupSucceeds() {
    try (RespConnection client = cluster.connect()) {
      seen(
          () ->
              client.call(
                  "BACKUP", "END", client.call("BACKUP", "BEGIN").parts().getFirst().text()),
          cluster::backUp,
          "PontoonBackupOld warning");
    }
  }
}
