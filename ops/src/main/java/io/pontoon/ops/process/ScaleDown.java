package io.pontoon.ops.process;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which nodes leave when a StatefulSet shrinks. Below the replication factor some stopping
 * nodes must remain members. They are those with the lowest IDs, because their pods return first.
 */
@NullMarked
final class ScaleDown {
  /** A surplus node may need this long to ask the Kubernetes API and then the controller. */
  static final int IDLE_MILLIS = 60_000;

  private static final int POLL_MILLIS = 200;

  private final Supplier<ClusterMap> maps;
  private final int highestKept;

  ScaleDown(int pods, Supplier<ClusterMap> maps) {
    this.maps = maps;
    this.highestKept = Math.max(pods, maps.get().ring().replication());
  }

  boolean removes(int node) {
    return node > highestKept;
  }

  /**
   * Returns when the other surplus nodes have left, since their replicas need the remaining members
   * as targets and as voters. It does not wait for a node that never asks to leave.
   */
  void awaitOthers(int self, IntConsumer pause) {
    for (int idle = 0; idle < IDLE_MILLIS; idle += POLL_MILLIS) {
      ClusterMap map = maps.get();
      List<NodeInfo> surplus =
          map.nodes().stream().filter(node -> node.id() != self && removes(node.id())).toList();
      if (surplus.isEmpty()) {
        return;
      }
      if (surplus.stream().anyMatch(node -> isMovingData(map, node))) {
        idle = 0;
      }
      pause.accept(POLL_MILLIS);
    }
  }

  private static boolean isMovingData(ClusterMap map, NodeInfo node) {
    return node.state() == NodeInfo.State.LEAVING
        && map.groups().stream().anyMatch(group -> group.replicaOn(node.id()) != null);
  }
}
