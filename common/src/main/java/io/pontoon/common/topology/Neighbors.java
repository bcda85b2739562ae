package io.pontoon.common.topology;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Which nodes keep a permanent link to each other. In a small cluster all do. In a larger one a
 * node keeps links to the nodes that share a group with it, because failover must not wait for a
 * connection, and to the nodes of the meta group. All other links open on demand.
 *
 * <p>Sets of nodes are indexed by node ID.
 */
@NullMarked
public final class Neighbors {
  /**
   * The largest cluster in which all nodes stay linked to each other. Up to this size most nodes
   * share a group anyway, so links on demand would save little.
   */
  public static final int MESH_NODES_MAX = 16;

  private Neighbors() {}

  /** Whether every lane and router loop keeps a link to every node. */
  public static boolean isMesh(ClusterMap map) {
    return map.nodes().size() <= MESH_NODES_MAX || map.version() < ClusterVersion.LINKS_ON_DEMAND;
  }

  /** Whether the node has a replica of the meta group. */
  public static boolean holdsMeta(ClusterMap map, int node) {
    return !map.groups().isEmpty() && map.group(GroupInfo.META).replicaOn(node) != null;
  }

  /** Every node of the map. */
  public static BitSet all(ClusterMap map) {
    BitSet nodes = new BitSet();
    map.nodes().forEach(node -> nodes.set(node.id()));
    return nodes;
  }

  /**
   * The nodes to which this node keeps permanent links, which may include the node itself.
   *
   * @param isMember false if the node has a new data directory. A majority of all nodes must
   *     register a new directory, so the node then links to all nodes. That is not needed if the
   *     map already names a directory for the node
   */
  public static BitSet ofNode(ClusterMap map, int node, boolean isMember) {
    NodeInfo info = isMember ? null : map.node(node);
    if (isMesh(map) || holdsMeta(map, node) || (info != null && info.store() == NodeInfo.UNKNOWN)) {
      return all(map);
    }
    List<GroupInfo> shared = new ArrayList<>();
    for (GroupInfo group : map.groups()) {
      if (group.id() == GroupInfo.META || group.replicaOn(node) != null) {
        shared.add(group);
      }
    }
    return ofGroups(map, shared);
  }

  /** The nodes to which a lane with replicas of these groups keeps permanent links. */
  public static BitSet ofGroups(ClusterMap map, List<GroupInfo> groups) {
    if (isMesh(map)) {
      return all(map);
    }
    BitSet nodes = new BitSet();
    groups.forEach(group -> group.replicas().forEach(replica -> nodes.set(replica.node())));
    nodes.clear(GroupInfo.ReplicaInfo.NOWHERE);
    return nodes;
  }

  /**
   * The nodes to which a router loop keeps permanent links, and from which it gets the cluster map.
   *
   * @param ownNode the node in whose process the loop runs; 0 for a separate router
   */
  public static BitSet ofRouter(ClusterMap map, int ownNode) {
    if (isMesh(map)) {
      return all(map);
    }
    BitSet nodes = ownNode == 0 ? ofGroups(map, List.of(map.group(GroupInfo.META))) : new BitSet();
    nodes.set(ownNode, ownNode != 0);
    return nodes;
  }
}
