package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.ops.archive.restore.Restore;
import io.pontoon.ops.archive.run.Archiver;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Scrape;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leaders, the archiver and the store are killed under load, and then the cluster is lost. */
@Tag("integration")
@Tag("long")
final class ArchiveKillsTest {
  private static final int WRITERS = 2;

  /**
   * Settings that make the archiver take bases and prune constantly, so that kills interrupt both.
   */
  private static final String[] BUSY = {
    "--archive.interval=200ms", "--archive.base-every=1s", "--archive.retention=2s"
  };

  private final AtomicLongArray acknowledged = new AtomicLongArray(WRITERS);
  private volatile boolean enough;

  /** Writes pairs of keys in order, each until it is acknowledged. */
  private void write(Target cluster, int writer) {
    try (RespConnection client = cluster.connect()) {
      while (!enough) {
        long next = acknowledged.get(writer) + 1;
        if (!client
            .call("MSET", key("left", writer, next), "1", key("right", writer, next), "1")
            .isError()) {
          acknowledged.set(writer, next);
        }
      }
    }
  }

  private static String key(String side, int writer, long number) {
    return side + ":" + writer + ":" + number;
  }

  @Test
  void everyWriteBeforeAFlushIsRestoredIntoAnotherCluster() throws Exception {
    try (ArchiveTools tools = new ArchiveTools()) {
      long[] beforeFlush;
      try (TestCluster cluster = TestCluster.start(3, 3);
          RespConnection client = cluster.connect()) {
        List<Thread> writers =
            IntStream.range(0, WRITERS)
                .mapToObj(i -> Thread.ofPlatform().start(() -> write(cluster, i)))
                .toList();
        Process archiver;
        try {
          killEverything(tools, cluster).destroyForcibly().waitFor();
          archiver = tools.startArchiver(cluster);
          client.ask("SHARDS", "ADD", "1");
          tools.awaitArchived(cluster);
          beforeFlush = IntStream.range(0, WRITERS).mapToLong(acknowledged::get).toArray();
          tools.await("the flush succeeds", () -> !client.call("FLUSHALL").isError());
          tools.awaitArchived(cluster);
        } finally {
          enough = true;
          for (Thread writer : writers) {
            writer.join();
          }
        }
        archiver.destroyForcibly().waitFor();
      }
      tools.readOnly();
      tools.run(0, "is intact", "archive", "verify", tools.url, "--replay");
      String id =
          ArchiveTools.find(
              "--before-flush (\\S+)", tools.run(0, "range", "archive", "list", tools.url));
      try (TestCluster other = TestCluster.start(1, 2);
          RespConnection client = other.connect()) {
        client.ask("FLUSHALL");
        tools.run(
            0, "taken", "restore", tools.url, "--before-flush", id, ArchiveTools.server(other));
        assertPrefixes(client, beforeFlush);
        tools.run(
            1,
            "needs an empty cluster. To keep them",
            "restore",
            tools.url,
            ArchiveTools.server(other));
        tools.run(10, "prod", "archive", "run", tools.url, ArchiveTools.server(other));
      }
    }
  }

  /**
   * Kills and restarts the nodes, the archiver and the store, and returns the archiver that is
   * running at the end.
   */
  private static Process killEverything(ArchiveTools tools, TestCluster cluster)
      throws InterruptedException {
    Process archiver = tools.startArchiver(cluster, BUSY);
    for (String node : cluster.nodes()) {
      tools.awaitArchived(cluster);
      cluster.kill(node);
      tools.awaitArchived(cluster);
      cluster.restart(node);
      archiver.destroyForcibly().waitFor();
      archiver = tools.startArchiver(cluster, BUSY);
    }
    tools.awaitArchived(cluster);
    tools.s3.kill();
    tools.await("the outage shows", () -> !ArchiveTools.info(cluster, "store_errors").equals("0"));
    tools.s3.restart();
    tools.awaitArchived(cluster);
    return archiver;
  }

  private static void assertPrefixes(RespConnection client, long[] least) {
    long keys = client.ask("KEYS", "harness:*").parts().size();
    for (int writer = 0; writer < WRITERS; writer++) {
      long whole = 0;
      while (client
              .ask("EXISTS", key("left", writer, whole + 1), key("right", writer, whole + 1))
              .number()
          == 2) {
        whole++;
      }
      assertTrue(whole >= least[writer], whole + " of " + least[writer] + " acknowledged writes");
      keys += 2 * whole;
    }
    assertEquals(
        keys, client.ask("DBSIZE").number(), "half a transaction, or a write after a missing one");
  }

  @Test
  void aFullLogGivesUpWhatIsArchivedFirst(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
            TestCluster.start(
                1,
                1,
                "--set",
                "wal.bytes-max=32mb",
                "--set",
                "wal.segment-bytes=1mb",
                "--set",
                "snapshot.after-bytes=1gb");
        SteppedArchive archive = new SteppedArchive(cluster.port(), directory);
        RespConnection client = cluster.connect()) {
      archive.start();
      archive.base();
      fill(client, 240);
      archive.cut();
      Await.until(
          "the archiver counts as absent",
          Await.PATIENCE,
          () -> Double.parseDouble(ArchiveTools.info(cluster, "lag_seconds")) > 11);
      fill(client, 160);
      Await.until("the log is truncated", Await.PATIENCE, () -> walBytes(cluster) < 30 << 20);
      archive.cut();
      assertEquals(1, archive.catalog().ranges().size());
    }
  }

  private static double walBytes(TestCluster cluster) {
    return Scrape.of("http://127.0.0.1:" + cluster.metricsPort("node1") + "/metrics")
        .sum(MetricName.WAL_DISK_BYTES.text(), "");
  }

  private static void fill(RespConnection client, int times) {
    for (int i = 0; i < times; i++) {
      client.ask("SET", "filler", "x".repeat(100_000));
    }
    client.ask("DEL", "filler");
  }

  @Test
  void theLogEndsAreRestoredOnlyIfTheLossIsAccepted(@TempDir Path directory) throws Exception {
    try (TestCluster cluster =
            TestCluster.start(2, 2, "--set", "cluster.replicas=1", "--set", "router.deadline=1s");
        SteppedArchive archive = new SteppedArchive(cluster.port(), directory);
        RespConnection client = cluster.connect()) {
      client.ask("FLUSHALL");
      Archiver archiver = archive.start();
      archive.base();
      client.ask("SET", "early", "1");
      archive.cut();
      cluster.kill("node2");
      String late =
          IntStream.range(0, 100)
              .mapToObj(i -> "late" + i)
              .filter(key -> !client.call("SET", key, "1").isError())
              .findFirst()
              .orElseThrow();
      archiver.drain();

      assertEquals(Map.of("early", "1"), archive.stringsAt(Restore.LATEST));
      assertEquals(
          Map.of("early", "1", late, "1"),
          SteppedArchive.strings(
              SteppedArchive.restore(archive.catalog()).at(Restore.LATEST, true)));
      cluster.restart("node2");
    }
  }

  @Test
  void anOutageThatOutlastsTheLogLeavesAGapAndFailsNoWrite(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster =
            TestCluster.start(
                1, 1, "--set", "wal.bytes-max=4mb", "--set", "wal.segment-bytes=1mb");
        SteppedArchive archive = new SteppedArchive(cluster.port(), directory);
        RespConnection client = cluster.connect()) {
      client.ask("FLUSHALL");
      archive.start();
      archive.base();
      client.ask("SET", "key", "before");
      long before = archive.cut();
      fill(client, 2_000);
      long inside = System.currentTimeMillis();
      archive.base(); // The archived log has a gap before this base.
      archive.cut();
      assertTrue(
          assertThrows(IOException.class, () -> archive.stringsAt(Restore.LATEST))
              .getMessage()
              .contains("inside a gap"));
      archive.base();
      client.ask("SET", "key", "after");
      archive.cut();

      assertEquals(3, archive.catalog().ranges().size());
      assertEquals(Map.of("key", "before"), archive.stringsAt(before));
      assertEquals(Map.of("key", "after"), archive.stringsAt(Restore.LATEST));
      assertTrue(
          assertThrows(IOException.class, () -> archive.stringsAt(inside))
              .getMessage()
              .contains("inside a gap"));
      assertEquals(List.of(), SteppedArchive.problems(archive.catalog()));
      Await.until(
          "INFO shows the gap",
          Await.PATIENCE,
          () -> ArchiveTools.info(cluster, "gaps").equals("1"));
    }
  }
}
