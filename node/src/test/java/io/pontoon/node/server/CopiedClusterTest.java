package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.recover.Survivors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Copies of a cluster's data directories, started on other ports beside their originals. */
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
class CopiedClusterTest {
  private static final int PATIENCE_SECONDS = 300;

  @TempDir private Path directory;

  private final List<Node> running = new ArrayList<>();
  private List<NodeAddress> live;
  private List<NodeAddress> other;

  @BeforeEach
  void foundAndCopy() throws Exception {
    live = TestPorts.ofNodes(3);
    other = TestPorts.ofNodes(3);
    startAll("live", live, "");
    Await.founded(running);
    assertEquals("+OK\r\n", command(running.getFirst(), "SET", "key", "copied"));
    stopAll();
    try (Stream<Path> files = Files.walk(directory.resolve("live"))) {
      for (Path file : files.toList()) {
        Files.copy(
            file, directory.resolve("copy").resolve(directory.resolve("live").relativize(file)));
      }
    }
  }

  @AfterEach
  void stopAll() {
    running.forEach(Node::close);
    running.clear();
  }

  private NodeConfig config(String home, List<NodeAddress> nodes, int id) {
    return NodeConfig.defaults()
        .with(NodeConfig.NODE_ID, id)
        .with(NodeConfig.NODE_PORT, nodes.get(id - 1).port())
        .with(NodeConfig.CLUSTER_NODES, nodes)
        .with(NodeConfig.CLUSTER_SHARDS, 2)
        .with(NodeConfig.WAL_SEGMENT_BYTES, 4L << 20)
        .with(NodeConfig.WAL_MAX_RECORD_BYTES, 1L << 20)
        .with(NodeConfig.DATA_DIR, directory.resolve(home).resolve("node" + id));
  }

  private Node startAll(String home, List<NodeAddress> nodes, String fork) throws Exception {
    for (int id = 1; id <= 3; id++) {
      running.add(Node.start(config(home, nodes, id).with(NodeConfig.CLUSTER_FORK, fork)));
    }
    Node last = running.getLast();
    Await.until("the map has the addresses", PATIENCE_SECONDS, () -> isAt(last, nodes));
    return last;
  }

  private static boolean isAt(Node node, List<NodeAddress> addresses) {
    return node.map().nodes().stream()
        .map(NodeInfo::port)
        .toList()
        .equals(addresses.stream().map(NodeAddress::port).toList());
  }

  private static String command(Node of, String... words) throws InterruptedException {
    try (TestRouter router = new TestRouter(of.map(), of.metrics().cluster())) {
      return router.command(words);
    }
  }

  private void assertRefused(NodeConfig config, String reason) {
    String message =
        assertThrows(StartupException.class, () -> running.add(Node.start(config))).getMessage();
    assertTrue(message.contains(reason) && message.contains("--cluster.fork"), message);
  }

  @Test
  void copiesStopBesideTheirOriginalsAndRunAsAFork() throws Exception {
    Node original = startAll("live", live, "");
    for (int id = 1; id <= 3; id++) {
      assertRefused(config("copy", other, id), "the original is running at 127.0.0.1:");
    }
    NodeConfig alone = config("copy", List.of(live.get(0), live.get(1), other.get(2)), 3);
    assertRefused(alone, "the original is running");

    Node fork = startAll("copy", other, "staging");
    assertEquals(":7\r\n", command(fork, "APPEND", "key", "!"));
    assertEquals("$6\r\ncopied\r\n", command(original, "GET", "key"));
    assertTrue(isAt(original, live));

    running.removeLast().close();
    NodeConfig unforked = config("copy", other, 3);
    assertRefused(unforked, "belongs to a fork");

    stopAll();
    try (Survivors survivors = new Survivors(unforked)) {
      survivors.add(directory.resolve("live/node1"));
      IOException mixed =
          assertThrows(IOException.class, () -> survivors.add(directory.resolve("copy/node2")));
      assertTrue(mixed.getMessage().contains("different clusters"), mixed::getMessage);
    }
  }

  @Test
  @Tag("long")
  void aCopyThatCannotReachItsOriginalHearsOfItFromAPeer() throws Exception {
    List<NodeAddress> moved = List.of(live.get(0), live.get(1), TestPorts.ofNodes(3).get(2));
    Node original = startAll("live", moved, "");
    assertRefused(config("copy", live, 3), "the original is connected to node");
    assertTrue(isAt(original, moved));
  }

  @Test
  @Tag("long")
  void aCopyWithSettingsOfItsOwnDoesNotReplaceAnOriginalThatIsDown() throws Exception {
    startAll("live", live, "");
    Path marks = directory.resolve("live/node1/peer-marks");
    Await.until("node 3 is ready", PATIENCE_SECONDS, running.getLast()::isReady);
    for (int round = 0; round < 3; round++) {
      long saved = marks.toFile().lastModified();
      command(running.getFirst(), "INCR", "later");
      Await.until("new marks", PATIENCE_SECONDS, () -> marks.toFile().lastModified() != saved);
    }
    running.removeLast().close();
    assertRefused(config("copy", other, 3), "its cluster runs at other addresses");
    assertTrue(isAt(running.getFirst(), live));
  }

  @Test
  @Tag("long")
  void nodesMayMoveAllAtOnceOrInTurnWithTheFinalAddresses() throws Exception {
    startAll("live", other, "");
    for (int id = 1; id <= 3; id++) {
      running.removeFirst().close();
      Node moved = Node.start(config("live", live, id));
      running.add(moved);
      int self = id;
      Await.until(
          "the map follows",
          PATIENCE_SECONDS,
          () -> moved.map().node(self).port() == live.get(self - 1).port());
    }
    assertEquals("$6\r\ncopied\r\n", command(running.getLast(), "GET", "key"));
  }
}
