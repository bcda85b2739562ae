package io.pontoon.router.command.server;

import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.protocol.NodeVitals;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.ClusterStatus;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The reply to {@code STANDBY ROOM}, from which an import tells whether each node holds a dump. */
@NullMarked
final class StandbyRoom {
  private StandbyRoom() {}

  /** Writes the prefix rules, and for each node that has answered its slots and its limits. */
  static void write(ClusterStatus cluster, RespWriter to) {
    List<NodeStatus> nodes = cluster.answers();
    if (2 * nodes.size() <= cluster.nodes().size()) {
      to.error("TRYAGAIN most nodes do not answer");
      return;
    }
    List<String> rules = cluster.map().rules().current().patterns();
    Map<Integer, BitSet> slots = slotsByNode(cluster.map());
    to.array(2);
    to.array(rules.size());
    rules.forEach(to::bulk);
    to.array(nodes.size());
    for (NodeStatus node : nodes) {
      NodeTiering tier = node.data().memory().tiering();
      to.array(5);
      to.integer(node.node());
      to.bulk(slots.getOrDefault(node.node(), new BitSet()).toByteArray());
      // A tiered node's capacity is an estimate from the keys that are about to be replaced.
      to.integer(tier.isOn() ? tier.dataMax() : node.vitals().memory().ownMax());
      to.integer(tier.memoryMax());
      to.integer(diskBytes(node, tier));
    }
  }

  private static Map<Integer, BitSet> slotsByNode(ClusterMap map) {
    Map<Integer, BitSet> byGroup = new HashMap<>();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      byGroup.computeIfAbsent(map.slots().of(slot), _ -> new BitSet()).set(slot);
    }
    Map<Integer, BitSet> byNode = new HashMap<>();
    for (GroupInfo group : map.groups()) {
      for (GroupInfo.ReplicaInfo replica : group.replicas()) {
        if (replica.role() != GroupInfo.Role.LEAVING && byGroup.containsKey(group.id())) {
          byNode.computeIfAbsent(replica.node(), _ -> new BitSet()).or(byGroup.get(group.id()));
        }
      }
    }
    return byNode;
  }

  /** The space that the node would have without its present data; 0 if it is unknown. */
  private static long diskBytes(NodeStatus node, NodeTiering tier) {
    NodeVitals.Disk disk = node.vitals().disk();
    long snapshots =
        node.replicas().stream().mapToLong(replica -> Math.max(0, replica.snapshotBytes())).sum();
    return Math.min(
        disk.sizeBytes(), disk.freeBytes() + node.walBytes() + snapshots + tier.diskBytes());
  }
}
