package io.pontoon.router.cluster;

import io.pontoon.common.protocol.GroupTotals;
import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Status of all nodes, as requested from them just now.
 *
 * @param map the cluster map; null when this router has none yet
 * @param nodes one for each node of the map, in its order
 * @param hasTotals whether the nodes have sent totals instead of their replicas
 */
public record ClusterStatus(ClusterMap map, List<Answer> nodes, boolean hasTotals) {
  public ClusterStatus(ClusterMap map, List<Answer> nodes) {
    this(map, nodes, false);
  }

  /** The status of each node that has replied. */
  public List<NodeStatus> answers() {
    return nodes.stream().map(Answer::status).filter(Objects::nonNull).toList();
  }

  /** The totals of the nodes that have replied. */
  public List<GroupTotals> totals() {
    return answers().stream().map(NodeStatus::totals).toList();
  }

  /**
   * The keys by database, as in {@link GroupTotals#keys}; null unless each group was counted once.
   */
  public long[] keys() {
    long missing =
        map.groups().stream()
            .filter(group -> group.id() != GroupInfo.META)
            .mapToLong(group -> GroupTotals.signatureOf(group.id()))
            .sum();
    long[] keys = new long[3 * Database.COUNT];
    for (GroupTotals node : totals()) {
      missing -= node.counted();
      for (int i = 0; i < Math.min(keys.length, node.keys().size()); i++) {
        keys[i] += node.keys().get(i);
      }
    }
    return missing == 0 ? keys : null;
  }

  /** The reason for the silence of a node at whose address another cluster answers. */
  public static final String OTHER_CLUSTER = "member of another cluster";

  /** The reason for the silence of a node without tiering whose machine is full. */
  public static final String WAITS_FOR_MEMORY = "waits for memory";

  /** Before there is a map. */
  static final ClusterStatus NOBODY = new ClusterStatus(null, List.of());

  /**
   * The nodes that are loading or behind, by ID. A node's own word counts before that of a peer.
   */
  public Map<Integer, NodeProgress> progress() {
    Map<Integer, NodeProgress> all = new TreeMap<>();
    List<NodeStatus> answered = answers();
    answered.forEach(status -> status.progress().forEach(each -> all.put(each.node(), each)));
    for (NodeStatus status : answered) {
      all.remove(status.node());
      status.progress().stream()
          .filter(each -> each.node() == status.node())
          .forEach(each -> all.put(each.node(), each));
    }
    return all;
  }

  /**
   * Status of one node.
   *
   * @param status null when it did not reply
   * @param silence why it did not, in a few words; empty when it did
   * @param connected whether there was a connection
   * @param waitsForDisk whether it is silent because its memory and its disk are both full
   */
  public record Answer(
      NodeInfo node, NodeStatus status, String silence, boolean connected, boolean waitsForDisk) {
    public Answer(NodeInfo node, NodeStatus status, String silence, boolean connected) {
      this(node, status, silence, connected, false);
    }
  }
}
