package io.pontoon.ops.process;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.server.Node;
import io.pontoon.ops.backup.DiskReserve;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * The disk reserves of the nodes in this process. It is shared, because {@code pontoon dev} runs a
 * router and several nodes on one volume. Thread-safe.
 */
@NullMarked
final class NodeReserves implements DiskReserve {
  static final NodeReserves OF_PROCESS = new NodeReserves();

  private final Map<Node, NodeConfig> nodes = new ConcurrentHashMap<>();

  private NodeReserves() {}

  void add(Node node, NodeConfig config) {
    nodes.put(node, config);
  }

  void remove(Node node) {
    nodes.remove(node);
  }

  /** Each node compares the whole free space with its own reserve, so the largest one decides. */
  @Override
  public long bytesAt(Path directory) {
    long most = 0;
    for (Map.Entry<Node, NodeConfig> each : nodes.entrySet()) {
      if (isOnSameVolume(directory, each.getValue().get(NodeConfig.DATA_DIR))) {
        most = Math.max(most, each.getKey().reservedBytes());
      } else if (isOnSameVolume(directory, each.getValue().get(NodeConfig.TIERING_DIR))) {
        most = Math.max(most, each.getKey().reservedColdBytes());
      }
    }
    return most;
  }

  private static boolean isOnSameVolume(Path one, Path other) {
    try {
      return Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
    } catch (IOException missing) {
      return false; // A write there fails with its own error.
    }
  }
}
