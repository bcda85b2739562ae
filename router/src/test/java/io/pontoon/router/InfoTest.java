package io.pontoon.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.protocol.NodeData;
import io.pontoon.common.protocol.NodeMemory;
import io.pontoon.common.protocol.NodeTiering;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** INFO of a real router, in front of nodes that say what a test wants. */
@Tag("integration")
class InfoTest {
  private static final int SHARDS = 4;

  private final FakeCluster cluster = new FakeCluster(3, SHARDS);
  private Router router;

  @BeforeEach
  void start() throws Exception {
    router = Router.start(cluster.config().with(RouterConfig.DEADLINE, FakeCluster.PATIENT));
    router.ready().get(60, TimeUnit.SECONDS);
    try (TestClient client = new TestClient(router.port())) {
      client.awaitAllNodes();
    }
  }

  @AfterEach
  void stop() {
    router.close();
    cluster.close();
  }

  private String info(String... sections) throws IOException {
    try (TestClient client = new TestClient(router.port())) {
      String[] words = new String[sections.length + 1];
      words[0] = "INFO";
      System.arraycopy(sections, 0, words, 1, sections.length);
      return client.call(words);
    }
  }

  private static List<String> titles(String info) {
    return info.lines()
        .filter(line -> line.startsWith("# "))
        .map(line -> line.substring(2))
        .toList();
  }

  /** name:value, as every client reads it. */
  private static Map<String, String> fields(String info) {
    Map<String, String> fields = new TreeMap<>();
    for (String line : info.split("\r\n")) {
      int colon = line.indexOf(':');
      if (!line.startsWith("#") && !line.isEmpty()) {
        assertTrue(colon > 0, line);
        assertEquals(null, fields.put(line.substring(0, colon), line.substring(colon + 1)), line);
      }
    }
    return fields;
  }

  private static Map<String, String> parts(String value) {
    Map<String, String> parts = new TreeMap<>();
    for (String part : value.split(",")) {
      parts.put(part.substring(0, part.indexOf('=')), part.substring(part.indexOf('=') + 1));
    }
    return parts;
  }

  @Test
  void theSectionsAreRedissOwnAndRaftComesWhenAskedFor() throws IOException {
    List<String> usual =
        List.of(
            "Server",
            "Clients",
            "Memory",
            "Persistence",
            "Stats",
            "Replication",
            "CPU",
            "Modules",
            "Errorstats",
            "Cluster",
            "Keyspace");
    List<String> all = new ArrayList<>(usual);
    all.add(8, "Commandstats");
    all.add(10, "Latencystats");
    assertEquals(usual, titles(info()));
    assertEquals(usual, titles(info("default")));
    assertEquals(all, titles(info("all")));
    all.add(8, "Search");
    all.add("Raft");
    all.add("Reads");
    all.add("Archive");
    all.add("Standby");
    assertEquals(all, titles(info("everything")));
    assertEquals(List.of("Raft"), titles(info("RAFT")));
    assertEquals(List.of("Replication", "Raft"), titles(info("raft", "replication")));
    assertEquals("", info("nosuch"));
    assertTrue(
        fields(info("latencystats"))
            .get("latency_percentiles_usec_info")
            .matches("p50=[0-9.]+,p99=[0-9.]+,p99.9=[0-9.]+"));
  }

  @Test
  void readsAreToldWhenAskedFor() throws IOException {
    Map<String, String> fields = fields(info("reads"));
    assertTrue(fields.containsKey("total_reads"), fields.toString());
    assertTrue(parts(fields.get("reads_session")).containsKey("follower"));
    assertTrue(fields.containsKey("near_cache_hit_rate"));
  }

  /** Three nodes, each of which says the same. */
  @Test
  void memoryAndLostKeysAreThoseOfAllNodes() throws IOException {
    Map<String, String> memory = fields(info("memory"));
    assertEquals(Integer.toString(3 << 20), memory.get("used_memory"));
    assertEquals(Integer.toString(12 << 20), memory.get("maxmemory"));
    Map<String, String> stats = fields(info("stats"));
    assertEquals("9", stats.get("expired_keys"));
    assertEquals("6", stats.get("evicted_keys"));
    assertEquals("15", stats.get("keyspace_hits"));
    try (TestClient client = new TestClient(router.port())) {
      assertEquals("All nodes have room for more data.", client.call("MEMORY", "DOCTOR"));
      assertTrue(client.call("MEMORY", "MALLOC-STATS").contains("used=1048576,max=4194304"));
      assertTrue(client.call("MEMORY", "STATS").contains("total.allocated"));
    }
  }

  private static NodeData hits(long hits, long run) {
    return new NodeData(hits, 0, 0, 0, 1 << 20, 4 << 20, run, 64 << 20, 7);
  }

  @Test
  void aSilentNodeCountsWithWhatItHasLastReported() throws IOException {
    Map<String, String> before = fields(info("stats", "memory", "replication"));
    cluster.mute(2);
    Map<String, String> after = fields(info("stats", "memory", "replication"));
    for (String name :
        List.of(
            "keyspace_hits",
            "keyspace_misses",
            "expired_keys",
            "evicted_keys",
            "used_memory",
            "used_memory_dataset",
            "maxmemory",
            "master_repl_offset")) {
      assertEquals(before.get(name), after.get(name), name);
    }
  }

  @Test
  void countersGoOnAfterARestartAndFallOnlyByResetstat() throws IOException {
    assertEquals("15", fields(info("stats")).get("keyspace_hits"));
    cluster.report(2, hits(7, 2));
    assertEquals("22", fields(info("stats")).get("keyspace_hits"));
    for (NodeData stale : List.of(hits(6, 2), hits(5, 1), hits(7, 2))) {
      cluster.report(2, stale);
      assertEquals("22", fields(info("stats")).get("keyspace_hits"));
    }
    try (TestClient client = new TestClient(router.port())) {
      assertEquals("+OK", client.call("CONFIG", "RESETSTAT"));
    }
    cluster.report(2, hits(1, 3));
    assertEquals("1", fields(info("stats")).get("keyspace_hits"));
  }

  @Test
  void residentMemoryIsMeasuredAndCountsEachProcessOnce() throws IOException {
    for (int node = 1; node <= 3; node++) {
      NodeMemory resident =
          new NodeMemory(node / 3, 90 << 20, 40 << 20, node == 2, 7, 0, NodeTiering.OFF);
      cluster.report(node, new NodeData(0, 0, 0, 0, 1 << 20, 4 << 20, 1, 0, 0, resident));
    }
    Map<String, String> fields = fields(info("memory", "stats"));
    assertEquals(Integer.toString(180 << 20), fields.get("used_memory_rss"));
    assertEquals("60.00", fields.get("mem_fragmentation_ratio"));
    assertEquals(Integer.toString(123 << 20), fields.get("allocator_resident"));
    assertEquals("41.00", fields.get("allocator_frag_ratio"));
    assertEquals("1", fields.get("active_defrag_running"));
    assertEquals("21", fields.get("active_defrag_hits"));
    try (TestClient client = new TestClient(router.port())) {
      assertTrue(client.call("MEMORY", "DOCTOR").contains("Node 1 keeps 40.00M of unused memory"));
    }
  }

  /** Node 2 reports a data-max of 1,000 MiB, a memory.max of 20 MiB, and 18 MiB in memory. */
  private void reportTiered(long run, long used, long fixed, long slack, int fullDisks) {
    long cold = (used - 18) << 20;
    NodeTiering tiering =
        new NodeTiering(
            1,
            fullDisks,
            1_000 << 20,
            20 << 20,
            18 << 20,
            fixed << 20,
            cold,
            9,
            cold,
            cold + 1,
            5,
            6,
            7,
            8);
    NodeMemory memory = new NodeMemory(1, 58 << 20, slack << 20, false, 0, 0, tiering);
    cluster.report(2, new NodeData(0, 0, 0, 0, used << 20, 1_000 << 20, run, 64 << 20, 0, memory));
  }

  @Test
  void coldValuesCountAsDataButNotAsResidentMemory() throws IOException {
    assertFalse(info("everything").contains("tiering"));
    reportTiered(1, 498, 4, 10, 0);
    Map<String, String> fields = fields(info("memory", "stats"));
    Map.of(
            "used_memory", 500 << 20,
            "maxmemory", 1_008 << 20,
            "total_system_memory", 64 << 20,
            "allocator_allocated", 20 << 20,
            "allocator_frag_ratio", "1.50",
            "mem_fragmentation_ratio", "3.00",
            "tiering_nodes", 1,
            "tiering_hot_bytes", 18 << 20,
            "tiering_cold_bytes", 480 << 20,
            "tiering_reads", 5)
        .forEach((name, value) -> assertEquals(value.toString(), fields.get(name), name));
    reportTiered(2, 498, 4, 10, 0);
    assertEquals("10", fields(info("stats")).get("tiering_reads"));
    try (TestClient client = new TestClient(router.port())) {
      assertEquals("All nodes have room for more data.", client.call("MEMORY", "DOCTOR"));
      assertEquals(1, client.call("MEMORY", "MALLOC-STATS").split(",hot=", -1).length - 1);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "900 | 4 | 0 | 0 | 900.00M, and its tiering.data-max is 1000.00M; delete keys, raise"
            + " tiering",
        "100 | 18 | 0 | 0 | 18.00M that cannot go cold, and its memory.max is 20.00M; delete keys",
        "100 | 18 | 0 | 1 | its disk takes no more cold values",
        "500 | 4 | 60 | 0 | 60.00M of unused memory resident in addition to 18.00M"
      })
  void theDoctorNamesWhatATieredNodeLacks(
      long used, long fixed, long slack, int fullDisks, String advice) throws IOException {
    reportTiered(1, used, fixed, slack, fullDisks);
    try (TestClient client = new TestClient(router.port())) {
      String report = client.call("MEMORY", "DOCTOR");
      assertTrue(report.contains(advice), report);
    }
  }

  @Test
  void systemMemoryIsThatOfTheNodesMachinesAndBoundsTheOtherFields() throws IOException {
    assertEquals(Integer.toString(64 << 20), fields(info("memory")).get("total_system_memory"));
    cluster.report(2, new NodeData(5, 4, 3, 2, 1 << 20, 60 << 20, 1, 64 << 20, 7));
    Map<String, String> memory = fields(info("memory"));
    assertEquals(Integer.toString(64 << 20), memory.get("total_system_memory"));
    assertEquals(Integer.toString(64 << 20), memory.get("maxmemory"));
    cluster.report(2, new NodeData(5, 4, 3, 2, 70 << 20, 80 << 20, 1, 100 << 20, 7));
    memory = fields(info("memory"));
    assertEquals(memory.get("used_memory"), memory.get("total_system_memory"));
  }

  @Test
  void replicationSpeaksInRedissFieldsOfNodesThatFollow() throws IOException {
    Map<String, String> fields = fields(info("replication"));
    assertEquals("master", fields.get("role"));
    assertEquals("0", fields.get("connected_slaves"));
    assertFalse(fields.containsKey("slave0"), "clients would connect to a peer port");
    assertEquals("3", fields.get("pontoon_followers"));
    long end = (SHARDS + 1) * FakeStatus.LAST;
    assertEquals(Long.toString(end), fields.get("master_repl_offset"));
    assertTrue(fields.get("master_replid").matches("[0-9a-f]{40}"));
    Map<String, String> slave = parts(fields.get("pontoon_follower0"));
    assertEquals("online", slave.get("state"));
    assertEquals("1", slave.get("lag"));
    assertEquals(Long.toString(end), slave.get("offset"));
    Map<String, String> behind = parts(fields.get("pontoon_follower2"));
    assertEquals("3", behind.get("node"));
    long led = FakeStatus.LAST - FakeStatus.match(3);
    assertEquals(0, Long.parseLong(behind.get("behind")) % led);
    assertTrue(Long.parseLong(behind.get("behind")) > 0);
    assertEquals(end, Long.parseLong(behind.get("offset")) + Long.parseLong(behind.get("behind")));
    assertEquals(Long.toString(led), fields.get("pontoon_max_lag_entries"));
    assertEquals("0", fields.get("pontoon_groups_without_leader"));
    assertEquals("5", fields.get("pontoon_groups_checksums_equal"));
    assertEquals("0", fields.get("pontoon_groups_checksums_differ"));
    assertEquals("", fields.get("pontoon_nodes_silent"));
  }

  @Test
  void raftHasALineForEachNodeGroupAndReplica() throws IOException {
    Map<String, String> fields = fields(info("raft"));
    assertEquals(3 + (SHARDS + 1) * 4, fields.size());
    assertEquals("yes", parts(fields.get("node2")).get("answered"));
    assertEquals("5", parts(fields.get("node2")).get("groups"));
    for (int group = 0; group <= SHARDS; group++) {
      Map<String, String> line = parts(fields.get("group" + group));
      assertEquals("7", line.get("term"));
      assertEquals("3", line.get("answered"));
      assertEquals("equal", line.get("checksums"));
      assertEquals("80", line.get("checksum_index"));
      int leaders = 0;
      for (int node = 1; node <= 3; node++) {
        Map<String, String> replica = parts(fields.get("group" + group + "_node" + node));
        assertEquals("100", replica.get("commit"));
        assertEquals("4000", replica.get("snapshot_bytes"));
        assertEquals("1+2+3", replica.get("config"));
        assertEquals(line.get("leader"), replica.get("leader"));
        assertEquals(String.format("%016x%016x", 1, group), replica.get("checksum"));
        boolean leads = replica.get("role").equals("leader");
        leaders += leads ? 1 : 0;
        assertEquals(node == 3 && !leads ? "10" : "0", replica.get("lag"));
      }
      assertEquals(1, leaders);
    }
  }

  @Test
  void aNodeThatDoesNotAnswerIsNamedAndWaitedForNoLongerThanADeadline() throws IOException {
    cluster.mute(2);
    Map<String, String> fields = fields(info("raft", "replication"));
    assertEquals("answered=no,why=no answer in time", fields.get("node2"));
    assertEquals("2", fields.get("pontoon_followers"));
    assertEquals("node2=no answer in time", fields.get("pontoon_nodes_silent"));
    assertEquals("2", fields.get("pontoon_nodes_answered"));
    assertTrue(
        fields.get("group1_node2").matches("replica=[123],answered=no,why=no answer in time"));
    assertEquals("2", parts(fields.get("group1")).get("answered"));
    assertTrue(info("raft").contains("group1_node1:"), "and the next one works as well");
  }

  @Test
  void aPurgeReachesTheNodes() throws IOException {
    assertFalse(cluster.purgeAskedFor());
    try (TestClient client = new TestClient(router.port())) {
      assertEquals("+OK", client.call("MEMORY", "PURGE"));
      client.call("INFO", "raft"); // behind it on the same connections
    }
    assertTrue(cluster.purgeAskedFor());
  }

  @Test
  void checksumsAreAskedForOnDemand() throws IOException {
    assertFalse(cluster.checksumsAskedFor());
    try (TestClient client = new TestClient(router.port())) {
      assertEquals("+OK", client.call("DEBUG", "CHECKSUM"));
      client.call("INFO", "raft"); // behind it on the same connections
    }
    assertTrue(cluster.checksumsAskedFor());
  }

  @Test
  void manyWhoAskAtOnceAreAllAnswered() throws IOException {
    cluster.mute(3);
    try (TestClient client = new TestClient(router.port())) {
      client.raw("INFO raft\r\n".repeat(50) + "PING end\r\n");
      for (int i = 0; i < 50; i++) {
        assertTrue(client.reply().contains("node3:answered=no"));
      }
      assertEquals("end", client.reply());
    }
  }
}
