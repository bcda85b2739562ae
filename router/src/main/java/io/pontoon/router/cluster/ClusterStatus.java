package io.pontoon.router.cluster;

import io.pontoon.common.protocol.NodeProgress;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.topology.ClusterMap;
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
 */
public record ClusterStatus(ClusterMap map, List<Answer> nodes) {
  /** Before there is a map. */
  static final ClusterStatus NOBODY = new ClusterStatus(null, List.of());

  /**
   * The nodes that are loading or behind, by ID. A node's own word counts before that of a peer.
   */
  public Map<Integer, NodeProgress> progress() {
    Map<Integer, NodeProgress> all = new TreeMap<>();
    List<NodeStatus> answered =
        nodes.stream().map(Answer::status).filter(Objects::nonNull).toList();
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
   */
  public record Answer(NodeInfo node, NodeStatus status, String silence, boolean connected) {
    /** For a node with a connection. */
    public Answer(NodeInfo node, NodeStatus status, String silence) {
      this(node, status, silence, true);
    }
  }
}
