package io.pontoon.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.choice.FsyncPolicy;
import io.pontoon.common.config.choice.LogLevel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigReaderTest {
  @TempDir Path dir;

  @Test
  void nestedAndDottedNamesMeanTheSame() throws Exception {
    NodeConfig nested =
        read("wal:\n  fsync: everysec\n  segment-bytes: 1mb\n  max-record-bytes: 64kb\n");
    NodeConfig dotted =
        read("wal.fsync: everysec\nwal.segment-bytes: 1048576\nwal.max-record-bytes: 65536\n");
    for (Setting<?> setting : NodeConfig.SCHEMA.settings()) {
      assertEquals(nested.get(setting), dotted.get(setting), setting.name());
    }
    assertEquals(FsyncPolicy.EVERYSEC, nested.get(NodeConfig.WAL_FSYNC));
    assertEquals(1L << 20, nested.get(NodeConfig.WAL_SEGMENT_BYTES));
  }

  @Test
  void laterSourcesWin() throws Exception {
    Path file = write("lanes: 2\nraft:\n  tick: 10ms\n  heartbeat: 20ms\n");
    NodeConfig config =
        NodeConfig.read(
            file,
            Map.of(
                "PONTOON_LANES", "3", "PONTOON_RAFT_TICK", "11", "PONTOON_SERVICE_HOST", "ignored"),
            Map.of("lanes", "4"));
    assertEquals(4, config.get(NodeConfig.LANES));
    assertEquals(11, config.get(NodeConfig.RAFT_TICK));
    assertEquals(20, config.get(NodeConfig.RAFT_HEARTBEAT));
  }

  @Test
  void nodesAreAListOrOneLine() throws Exception {
    List<NodeAddress> wanted =
        List.of(new NodeAddress(1, "10.0.0.1", 7001, ""), new NodeAddress(2, "::1", 7002, "east"));
    assertEquals(
        wanted,
        read("cluster.nodes: [1@10.0.0.1:7001, '2@[::1]:7002/east']")
            .get(NodeConfig.CLUSTER_NODES));
    assertEquals(
        wanted,
        read("cluster.nodes: 1@10.0.0.1:7001, 2@[::1]:7002/east").get(NodeConfig.CLUSTER_NODES));
    assertEquals("2@[::1]:7002/east", wanted.get(1).toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          wal:\\n  fsyc: os                    | F:2: unknown setting 'wal.fsyc'; did you mean 'wal.fsync'?
          completely-else: 1                   | F:1: unknown setting 'completely-else'; 'pontoon node --help' lists all settings
          wal.fsync: sometimes                 | F:1: wal.fsync: 'sometimes' is not allowed, it must be one of always, everysec, os
          \\n\\nlanes: many                    | F:3: lanes: 'many' is not allowed, it must be a whole number from 0 to 256
          lanes: -1                            | F:1: lanes: '-1' is not allowed
          raft.tick: 5 weeks                   | F:1: raft.tick: '5 weeks' is not allowed, it must be a duration from 1ms to 1s
          memory.max: 99999999999999999999     | F:1: memory.max:
          memory.max: 9999999999tb             | F:1: memory.max:
          lanes: [1, 2]                        | F:1: lanes must be a whole number from 0 to 256
          lanes: {a: 1}                        | F:1: lanes is not a section, it must be a whole number
          lanes: 1\\nlanes: 2                  | F:2: lanes is set a second time, first at F:1
          wal: {fsync: os}\\nwal.fsync: os     | F:2: wal.fsync is set a second time, first at F:1
          cluster.nodes:\\n  - 1@a:1\\n  - 2@b | F:3: cluster.nodes: '2@b' is not of the form
          cluster.nodes: 1@a:1,1@b:1           | F:1: cluster.nodes: node 1 is listed twice
          cluster.nodes: 1@a:1,2@a:1           | F:1: cluster.nodes: nodes 1 and 2 have the same address a:1
          cluster.nodes: 1@a:99999             | F:1: cluster.nodes: '99999' in '1@a:99999' is not a number from 1 to 65535
          cluster.nodes: 2@a:1                 | node.id: node 1 is not in cluster.nodes
          raft.election-timeout: 60            | raft.election-timeout: 60 ms is less than twice raft.heartbeat
          fsync: os                            | F:1: unknown setting 'fsync'; did you mean 'wal.fsync'?
          router.loops: 1                      | F:1: unknown setting 'router.loops'; only a router has it
          wal: os                              | F:1: wal is a section; indent its settings
          wal:\\n\tfsync: os                   | F:2: YAML does not allow a tab as indentation
          lanes: 1\\n---\\nlanes: 2            | F:3: a second YAML document begins here
          \\n# Redis\\nport 6379\\nsave 60 1    | F:3: this looks like a redis.conf
          bind 127.0.0.1 ::1\\n# a\\nport 6379  | F:1: this looks like a redis.conf
          lanes=2                              | F:1: Pontoon reads YAML; write 'setting: value'
          memory.max: 1.500gb                  | F:1: memory.max: '1.500gb' is not allowed
          - lanes                              | F:1: expected lines of the form
          'wal: [1'                            | F:1: not YAML:
          """)
  void refusesWithFileLineAndWhatIsAllowed(String text, String message) throws IOException {
    Path file = write(text.replace("\\n", "\n"));
    StartupException refused =
        assertThrows(StartupException.class, () -> NodeConfig.read(file, Map.of(), Map.of()));
    String shown = refused.getMessage().replace(file.toString(), "F");
    assertTrue(shown.startsWith(message), shown);
    assertFalse(shown.contains("\n"), shown);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "wal:\n  # fsync: os\nlanes: 3\n",
        "lanes:\t3\t# three\n\t\n\t# a comment\nnode.zone:\t'a'\t\n",
        "---\nlanes: 3\n---\n",
        "---\n# nothing\n---\nlanes: 3\n...\n",
        "\ufefflanes: 3\r\n"
      })
  void ordinaryYamlIsRead(String text) throws Exception {
    assertEquals(3, read(text).get(NodeConfig.LANES));
  }

  @Test
  void aFileWithoutSettingsGivesTheDefaults() throws Exception {
    for (String text : List.of("", "# lanes: 3\n", "# lanes: 3", "---\n# lanes: 3\n")) {
      assertEquals(0, read(text).get(NodeConfig.LANES));
    }
  }

  @Test
  void aNoBreakSpaceIsNamed() {
    String said =
        assertThrows(StartupException.class, () -> read("node:\n  id:\u00a01\n  zone: a"))
            .getMessage();
    assertTrue(said.endsWith("replace the no-break space in line 2 with a space"), said);
  }

  @Test
  void utf16IsReadByItsByteOrderMark() throws Exception {
    Path file =
        Files.writeString(
            dir.resolve("wide.yaml"), "\ufefflanes: 3\r\n", StandardCharsets.UTF_16LE);
    assertEquals(3, NodeConfig.read(file, Map.of(), Map.of()).get(NodeConfig.LANES));
  }

  @Test
  void unitsAndPathsAreReadAsElsewhere() throws Exception {
    assertEquals(1L << 30, read("memory.max: 1Gi").get(NodeConfig.MEMORY_MAX));
    assertEquals(512L << 20, read("memory.max: 512 MiB").get(NodeConfig.MEMORY_MAX));
    assertEquals(3L << 29, read("memory.max: 1.5gb").get(NodeConfig.MEMORY_MAX));
    assertEquals(1500, read("raft.election-timeout: 1.5s").get(NodeConfig.RAFT_ELECTION_TIMEOUT));
    assertEquals(UserPath.home().resolve("x"), read("data-dir: ~/x").get(NodeConfig.DATA_DIR));
    assertEquals(LogLevel.WARN, read("loglevel: warning").get(LogConfig.LEVEL));
  }

  @Test
  void flagAndVariableAreNamedInTheirErrors() {
    assertEquals(
        "--lanes: 'x' is not allowed, it must be a whole number from 0 to 256",
        assertThrows(
                StartupException.class, () -> NodeConfig.read(null, Map.of(), Map.of("lanes", "x")))
            .getMessage());
    assertEquals(
        "PONTOON_ROUTER_PORT: 'x' is not allowed, it must be a whole number from 0 to" + " 65535",
        assertThrows(
                StartupException.class,
                () -> RouterConfig.read(null, Map.of("PONTOON_ROUTER_PORT", "x"), Map.of()))
            .getMessage());
    assertEquals(
        "--lane: unknown setting; did you mean 'lanes'?",
        assertThrows(
                StartupException.class, () -> NodeConfig.read(null, Map.of(), Map.of("lane", "x")))
            .getMessage());
  }

  @Test
  void missingFileIsOneLine() {
    Path file = dir.resolve("none.yaml");
    assertEquals(
        file + ": no such file",
        assertThrows(StartupException.class, () -> NodeConfig.read(file, Map.of(), Map.of()))
            .getMessage());
  }

  @Test
  void olderNamesAreAccepted() throws Exception {
    NodeConfig config = read("appendfsync: no\nnode-id: 1\nreplication-factor: 5\n");
    assertEquals(FsyncPolicy.OS, config.get(NodeConfig.WAL_FSYNC));
    assertEquals(5, config.get(NodeConfig.CLUSTER_REPLICAS));
  }

  @Test
  void nestingWithoutEndIsRefusedBeforeItOverflowsTheStack() {
    for (String level : List.of("[", "{a: ", "- ")) {
      String said =
          assertThrows(StartupException.class, () -> read(level.repeat(100_000))).getMessage();
      assertTrue(said.endsWith("node.yaml:1: nested more than 16 deep"), said);
    }
  }

  @Test
  void anEscapeThatIsCutOffIsNoYaml() {
    String said =
        assertThrows(StartupException.class, () -> read("cluster.name: \"a\\x")).getMessage();
    assertTrue(said.contains("node.yaml: not YAML"), said);
  }

  @Test
  void sizesAreWrittenInAscii() {
    for (String size : List.of("64\u212ab", "\u0666\u0664kb", "2\u0130".repeat(10_000))) {
      assertThrows(StartupException.class, () -> NodeConfig.WAL_MAX_RECORD_BYTES.parse(size, "x"));
    }
  }

  private NodeConfig read(String text) throws Exception {
    return NodeConfig.read(write(text), Map.of(), Map.of());
  }

  private Path write(String text) throws IOException {
    return Files.writeString(dir.resolve("node.yaml"), text);
  }
}
