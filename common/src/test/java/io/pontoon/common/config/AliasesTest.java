package io.pontoon.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.choice.FsyncPolicy;
import io.pontoon.common.config.choice.ReadLevel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AliasesTest {
  private static NodeConfig node(String flag, String value) throws StartupException {
    return NodeConfig.read(null, Map.of(), Map.of(flag, value));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "node1", "NODE1", "node-1", "n1"})
  void aNodeIsNamedByItsNumber(String id) throws StartupException {
    assertEquals(1, node("node-id", id).get(NodeConfig.NODE_ID));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "peers | 1@a:7001,node2@b:7002",
        "peers | node1:6379:a:7001,node2:6380:b:7002",
        "initial-cluster | n1=http://a:7001,n2=http://b:7002"
      })
  void nodesAreListedInAnyForm(String flag, String list) throws StartupException {
    assertEquals("[1@a:7001, 2@b:7002]", node(flag, list).get(NodeConfig.CLUSTER_NODES).toString());
  }

  @Test
  void peersWithoutIdsAreSeeds() throws StartupException {
    assertEquals(
        List.of(new HostPort("a", 1), new HostPort("::1", 2)),
        node("peers", "a:1,[::1]:2").get(NodeConfig.CLUSTER_SEEDS));
  }

  @Test
  void aFileMayUseAliases(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("node.yaml");
    Files.writeString(
        file,
        """
        node-id: node2
        cluster-id: shop
        storage-mode: inmemory
        listen-peer-urls: http://0.0.0.0:7002
        initial-advertise-peer-urls: http://b:7002
        listen-client-urls: http://127.0.0.1:8082
        advertise-client-urls: http://b:8082
        enable-raft: true
        port: 6380
        consistency: ONE
        max-clients: 5
        default_expiry: 15
        """);
    NodeConfig config = NodeConfig.read(file, Map.of("RAFT_DIR", "raft"), Map.of());
    assertEquals("[2@b:7002]", config.clusterNodes().toString());
    assertEquals("shop", config.get(NodeConfig.CLUSTER_NAME));
    assertEquals(FsyncPolicy.OS, config.get(NodeConfig.WAL_FSYNC));
    assertEquals("0.0.0.0", config.get(NodeConfig.NODE_BIND));
    assertEquals(8082, config.get(NodeConfig.METRICS_PORT));
    assertEquals(6380, config.get(NodeConfig.CLIENT_PORT));
    assertEquals(15, config.get(NodeConfig.CLUSTER_DEFAULT_EXPIRY));
    assertEquals(Path.of("raft"), config.get(NodeConfig.DATA_DIR));
    assertEquals(ReadLevel.ANY, config.ofClientPort().get(RouterConfig.CONSISTENCY));
    assertEquals(5, config.ofClientPort().get(RouterConfig.MAX_CLIENTS));
  }

  @Test
  void theRoutersNamesDoNotReachNodesInASharedEnvironment() throws StartupException {
    Map<String, String> shared = Map.of("PONTOON_PORT", "6000", "PONTOON_HOST", "a");
    assertEquals(0, NodeConfig.read(null, shared, Map.of()).get(NodeConfig.CLIENT_PORT));
    assertEquals("127.0.0.1", RouterConfig.read(null, shared, Map.of()).get(RouterConfig.BIND));
    assertFalse(NodeConfig.SCHEMA.takesShared("port"));
    assertTrue(RouterConfig.SCHEMA.takesShared("port"));
  }

  @ParameterizedTest
  @CsvSource({
    "node-id, alpha, also as node1",
    "node-id, node0, from 1 to 65535",
    "storage-mode, disk, persistent or inmemory",
    "enable-raft, maybe, true or false",
    "grpc-port, 50051, remove this setting",
    "listen-peer-urls, a:1, http://host:port",
    "listen-peer-urls, http://a:70000, host:port",
    "initial-cluster, n1=https://a:1, tls.*",
    "peers, a, id@host:port"
  })
  void aBadValueNamesItsFlagAndTheRemedy(String flag, String value, String remedy) {
    String message = assertThrows(StartupException.class, () -> node(flag, value)).getMessage();
    assertTrue(message.contains("--" + flag) && message.contains(remedy), message);
  }

  @ParameterizedTest
  @CsvSource({
    "high-value, ALWAYS, 16, 15",
    "HighDurability, ALWAYS, 32, 30",
    "Balanced, EVERYSEC, 64, 60",
    "HighPerformance, OS, 128, 120",
    "Development, EVERYSEC, 65536, 0"
  })
  void aPresetSetsDurabilityAndSnapshots(String name, FsyncPolicy fsync, long mb, int minutes)
      throws StartupException {
    NodeConfig config = node("preset", name);
    assertEquals(fsync, config.get(NodeConfig.WAL_FSYNC));
    assertEquals(mb << 20, config.get(NodeConfig.SNAPSHOT_AFTER_BYTES));
    assertEquals(minutes * 60_000, config.get(NodeConfig.SNAPSHOT_AFTER_AGE));
    RouterConfig router = RouterConfig.readUnchecked(Map.of(), Map.of("preset", name));
    assertEquals(fsync, router.get(RouterConfig.WAL_FSYNC));
  }

  @Test
  void aGivenSettingWinsOverAPresetFromAnySource() throws StartupException {
    NodeConfig config =
        NodeConfig.read(
            null, Map.of("PONTOON_WAL_FSYNC", "always"), Map.of("preset", "high-performance"));
    assertEquals(FsyncPolicy.ALWAYS, config.get(NodeConfig.WAL_FSYNC));
    assertEquals(128L << 20, config.get(NodeConfig.SNAPSHOT_AFTER_BYTES));
  }

  @Test
  void variablesWithoutThePrefixNeedSeedCompat() throws StartupException {
    Map<String, String> bare = Map.of("DATA_DIR", "elsewhere", "NODE_ID", "node2");
    NodeConfig usual = NodeConfig.read(null, bare, Map.of());
    assertEquals(NodeConfig.defaults().get(NodeConfig.DATA_DIR), usual.get(NodeConfig.DATA_DIR));

    NodeConfig seed = NodeConfig.read(null, bare, Map.of("seed-compat", "yes", "node.id", "3"));
    assertEquals(Path.of("elsewhere"), seed.get(NodeConfig.DATA_DIR));
    assertEquals(3, seed.get(NodeConfig.NODE_ID));
    assertEquals(Map.of("seed-compat", "yes"), seed.ofClientPort().options());

    Map<String, String> variables = Map.of("PONTOON_SEED_COMPAT", "yes", "NODE_ID", "node2");
    assertEquals(2, NodeConfig.read(null, variables, Map.of()).get(NodeConfig.NODE_ID));
    Aliases.SEED_VARIABLES
        .values()
        .forEach(name -> assertNotNull(NodeConfig.SCHEMA.find(name), name));
  }
}
