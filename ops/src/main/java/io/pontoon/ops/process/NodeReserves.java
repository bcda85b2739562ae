package io.pontoon.ops.process;

import io.pontoon.node.server.Node;
import io.pontoon.ops.backup.DiskReserve;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;

/**
 * The disk reserves of the nodes in this process. It is shared, because {@code pontoon dev} runs a
 * router and several nodes on one volume. Thread-safe.
 */
@NullMarked
final class NodeReserves implements DiskReserve {
  static final NodeReserves OF_PROCESS = new NodeReserves();

  private final List<Node> nodes = new CopyOnWriteArrayList<>();

  private NodeReserves() {}

  void add(Node node) {
    nodes.add(node);
  }

  void remove(Node node) {
    nodes.remove(node);
  }

  /** Each node compares the whole free space with its own reserve, so the largest one decides. */
  @Override
  public long bytesAt(Path directory) {
    return nodes.stream().mapToLong(node -> node.reservedBytes(directory)).max().orElse(0);
  }
}
