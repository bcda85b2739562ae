package io.pontoon.router.command.cluster;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.router.cluster.ClusterClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Current owners of slots and leaders of groups, by this loop's map and known leaders. Sends no
 * request.
 */
record Topology(ClusterMap map, ClusterClient clusterClient) {
  /** A range of slots, both ends included. */
  record Range(int first, int last) {}

  static Topology of(ClusterClient clusterClient) {
    return new Topology(clusterClient.table().map(), clusterClient);
  }

  /** All groups except the meta group. */
  List<GroupInfo> groups() {
    return map.groups().stream().filter(group -> group.id() != GroupInfo.META).toList();
  }

  /** 0 when none is known. */
  int leader(int group) {
    return clusterClient.leader(group);
  }

  /**
   * The node that clients should use: the leader or, while none is known, one that may become it.
   */
  NodeInfo master(GroupInfo group) {
    NodeInfo leader = map.node(leader(group.id()));
    if (leader != null) {
      return leader;
    }
    List<NodeInfo> all = holders(group);
    return all.stream()
        .filter(node -> clusterClient.nodes().isUp(node.id()))
        .findFirst()
        .orElse(all.isEmpty() ? null : all.getFirst());
  }

  /** The nodes with a replica of the group, in the map's order. */
  List<NodeInfo> holders(GroupInfo group) {
    List<NodeInfo> nodes = new ArrayList<>();
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      NodeInfo node = map.node(replica.node());
      if (node != null && !nodes.contains(node)) {
        nodes.add(node);
      }
    }
    return nodes;
  }

  /** The slots of the groups that match. */
  List<Range> ranges(IntPredicate wanted) {
    List<Range> ranges = new ArrayList<>();
    int first = -1;
    for (int slot = 0; slot <= SlotOwners.SLOTS; slot++) {
      boolean in = slot < SlotOwners.SLOTS && wanted.test(map.slots().of(slot));
      if (in && first < 0) {
        first = slot;
      } else if (!in && first >= 0) {
        ranges.add(new Range(first, slot - 1));
        first = -1;
      }
    }
    return ranges;
  }
}
