package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DeathWatch;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Three nodes hold five times their {@code memory.max} through all operations, and the tools handle
 * a slot that is larger than their memory. Every value must read back.
 */
@Tag("integration")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@NullMarked
final class TieringTest {
  private static final Logger LOG = LoggerFactory.getLogger(TieringTest.class);
  private static final String PLAIN = "--archive.encryption=none";

  private final TieredCluster cluster = new TieredCluster();
  private final LargeDataSet data = new LargeDataSet();
  private RespConnection client = cluster.connect();

  TieringTest() throws IOException {}

  @BeforeAll
  void load() throws IOException {
    data.load(client);
    LOG.info("the load: at most {}", cluster.checkMemory());
  }

  @BeforeEach
  void heal() {
    cluster.heal(Map.of());
    client.close();
    client = cluster.connect();
  }

  @AfterEach
  void memoryWasBounded(TestInfo test) throws IOException {
    LOG.info("{}: at most {}", test.getDisplayName(), cluster.checkMemory());
  }

  @AfterAll
  void close() {
    client.close();
    cluster.close();
  }

  @Test
  @Order(1)
  void aBulkLoadReadsBack() {
    data.verify(client);
    for (String node : TieredCluster.NODES) {
      assertTrue(cluster.coldFiles(node).size() > 1, node + " has cold files");
    }
  }

  @Test
  @Order(2)
  void aListLargerThanMemoryIsCopiedAndRewritten() {
    LargeDataSet.copyAndRemove(client);
  }

  @Test
  @Order(3)
  void aNodeReplaysALongWalWithLessMemory() {
    assertEquals(0, cluster.metric("node1", "pontoon_snapshots_total"), "all data is in the WAL");
    cluster.kill("node1");
    cluster.start("node1", "--memory.max=40mb");
    cluster.awaitEqualReplicas();
  }

  @Test
  @Order(4)
  void aNodeCatchesUp() {
    cluster.kill("node2");
    data.rewriteStrings(client);
    cluster.start("node2");
    cluster.awaitEqualReplicas();
  }

  @Test
  @Order(5)
  void aWipedNodeIsRebuilt() {
    for (String node : List.of("node1", "node2")) {
      Await.until(
          node + " has snapshots of the data",
          Await.PATIENCE,
          () -> cluster.metric(node, "pontoon_raft_group_snapshot_bytes") > 200 << 20);
    }
    cluster.wipe("node3");
    cluster.start("node3");
    Await.until(
        "node3 has installed a snapshot",
        Await.PATIENCE,
        () ->
            cluster.metric("node3", "pontoon_snapshots_installed_total") > 0
                && cluster.metric("node3", "pontoon_raft_replicas_joining") == 0);
    cluster.awaitEqualReplicas();
    data.verify(client);
  }

  private String routeOfQueue(String field) {
    List<String> route = client.ask("ROUTE", LargeDataSet.QUEUE).texts();
    return route.get(route.indexOf(field) + 1);
  }

  @Test
  @Order(6)
  void aSlotLargerThanMemoryMoves() {
    client.ask("SHARDS", "ADD", "1");
    cluster.awaitGroups(3);
    String group = routeOfQueue("group");
    client.ask("SHARDS", "REMOVE", group);
    cluster.awaitGroups(2);
    assertFalse(group.equals(routeOfQueue("group")), "the large slot has moved");
    cluster.awaitEqualReplicas();
    data.verify(client);
  }

  @Test
  @Order(7)
  void keysAreEvictedAtTheLimitOnData() {
    client.ask("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
    int evicted = LargeDataSet.passThroughCache(client, 200);
    client.ask("CONFIG", "SET", "maxmemory-policy", "noeviction");
    assertTrue(evicted > 0, "tiering.data-max has caused evictions");
  }

  @Test
  @Order(8)
  void aDamagedFileStopsItsNodeAndARestartRepairsIt() throws IOException {
    String node = routeOfQueue("primary_owner");
    long pid = cluster.pid(node);
    DeathWatch.expectExit(pid);
    for (Path file : cluster.coldFiles(node)) {
      damage(file);
    }
    data.verify(client);
    Await.until(node + " stops", Await.PATIENCE, () -> !Processes.alive(pid));
    assertTrue(cluster.log(node).contains("is damaged; check the disk, and restart"));
    cluster.start(node);
    cluster.awaitEqualReplicas();
  }

  /** Flips one bit of each megabyte, unless the node has just deleted the file. */
  private static void damage(Path file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      for (long at = 100; channel.read(one.clear(), at) == 1; at += 1 << 20) {
        channel.write(one.put(0, (byte) (one.get(0) ^ 1)).flip(), at);
      }
    } catch (NoSuchFileException collected) {
      LOG.info("{} was collected before it could be damaged", file);
    }
  }

  @Test
  @Order(9)
  void aNodeWithoutTieringSharesTheGroups() throws IOException {
    cluster.kill("node2");
    cluster.startWithoutTiering("node2");
    cluster.awaitEqualReplicas();
    assertEquals(List.of(), cluster.coldFiles("node2"));
  }

  @Test
  @Order(10)
  void anArchiveIsRestored() throws IOException {
    String url = Files.createDirectory(cluster.dir().resolve("archive")).toUri().toString();
    Process archiver = cluster.startTool("archive", "run", url, PLAIN, cluster.server());
    Await.until(
        "a base is stored",
        Await.PATIENCE,
        () ->
            !archiver.isAlive()
                || client.ask("INFO", "archive").lines().stream()
                    .anyMatch(line -> line.matches("archive_base_age_seconds:[0-9.]+")));
    archiver.destroy();
    archiver.onExit().join();
    client.ask("ARCHIVE", "STOP");
    Path dump = cluster.dir().resolve("archive.rdb");
    cluster.runTool("restore", url, PLAIN, "--out=" + dump);
    try (RedisServer redis = loaded(dump);
        RespConnection restored = redis.connect()) {
      data.verify(restored);
    }
  }

  private static RedisServer loaded(Path dump) {
    return RedisServer.installed(
        "--dir",
        String.valueOf(dump.getParent()),
        "--dbfilename",
        String.valueOf(dump.getFileName()));
  }

  @Test
  @Order(11)
  void aBackupLoadsIntoRedisAndIsImportedAgain() throws IOException {
    Path dump = cluster.dir().resolve("backup.rdb");
    cluster.runTool("backup", dump.toString(), cluster.server());
    flush();
    try (RedisServer redis = loaded(dump)) {
      cluster.runTool(
          "import", "--from=127.0.0.1:" + redis.port(), cluster.server(), "--until-caught-up");
    }
    data.verify(client);
  }

  private void flush() {
    client.ask("FLUSHALL");
    for (String node : TieredCluster.NODES) {
      Await.until(
          () -> node + " frees its disk: " + cluster.coldFiles(node),
          Await.PATIENCE,
          () -> cluster.coldFiles(node).isEmpty());
    }
  }

  @Test
  @Order(12)
  void oneSurvivorIsCheckedRecoveredAndRestored() throws IOException {
    cluster.awaitEqualReplicas();
    cluster.kill("node1");
    String survivor = "--data=" + cluster.data("node1");
    Path dump = cluster.dir().resolve("recovered.rdb");
    cluster.runTool("check", survivor);
    cluster.runTool("recover", dump.toString(), survivor, "--accept-loss=pontoon");
    cluster.start("node1");
    flush();
    cluster.runTool("restore", dump.toString(), cluster.server());
    data.verify(client);
  }

  @Test
  @Order(13)
  void aStopLeavesNoFiles() {
    assertFalse(cluster.coldFiles("node1").isEmpty());
    cluster.stop();
    for (String node : TieredCluster.NODES) {
      assertEquals(List.of(), cluster.coldFiles(node));
    }
  }
}
