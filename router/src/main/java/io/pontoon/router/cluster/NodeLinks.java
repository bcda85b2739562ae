package io.pontoon.router.cluster;

import io.pontoon.common.protocol.NodesDown;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The links of one loop to the nodes. Those to its {@link Neighbors} stand; others open on demand.
 */
public final class NodeLinks {
  /** Creates the link to a node, by its id. */
  private final IntFunction<NodeLink> maker;

  private NodeLink[] byId = {};
  private NodeLink[] all = {};
  private final ArrayDeque<NodeLink> unflushed = new ArrayDeque<>();
  private int askNext;

  NodeLinks(IntFunction<NodeLink> maker) {
    this.maker = maker;
  }

  /** Before the first map: keeps a link to each of these nodes. */
  void connect(List<NodeInfo> bootstrap) {
    add(bootstrap);
    Arrays.stream(all).forEach(link -> link.keep(true));
  }

  /** Keeps links to the loop's neighbors. {@code ownNode}: 0 in a separate router. */
  void follow(ClusterMap map, int ownNode) {
    add(map.nodes());
    BitSet neighbors = Neighbors.ofRouter(map, ownNode);
    for (NodeLink link : all) {
      // A node's own loops have no other source of the map, also while the map does not name it.
      link.keep(neighbors.get(link.node()) || link.node() == ownNode);
    }
  }

  /** Creates missing links, and replaces a link whose other end is another node. */
  private void add(List<NodeInfo> wanted) {
    for (NodeInfo node : wanted) {
      if (node.id() >= byId.length) {
        byId = Arrays.copyOf(byId, 2 * node.id());
      }
      NodeLink known = byId[node.id()];
      if (known != null && !known.isRight()) {
        known.close();
        known = null;
      }
      byId[node.id()] = known != null ? known : maker.apply(node.id());
    }
    all = Arrays.stream(byId).filter(link -> link != null).toArray(NodeLink[]::new);
  }

  /** Null when there is none. */
  NodeLink find(int id) {
    return id > 0 && id < byId.length ? byId[id] : null;
  }

  /** Must not be modified; replaced by {@link #follow}. */
  NodeLink[] all() {
    return all;
  }

  /** The link has begun a frame. */
  void hasFrame(NodeLink link) {
    unflushed.add(link);
  }

  /** Sends the frames of this tick. */
  void flush() {
    for (NodeLink link = unflushed.poll(); link != null; link = unflushed.poll()) {
      link.flush();
    }
  }

  /** Number of connected nodes. */
  public int up() {
    int up = 0;
    for (NodeLink node : all) {
      up += node.isUp() ? 1 : 0;
    }
    return up;
  }

  /** Whether a node is connected or, if no link to it is open, is not known to be down. */
  public boolean isUp(int node) {
    NodeLink link = find(node);
    return link != null && link.isReachable();
  }

  /** Opens the link to a node, or keeps it open. */
  void use(int node) {
    NodeLink link = find(node);
    if (link != null) {
      link.use();
    }
  }

  boolean reportsLeaders(int node) {
    NodeLink link = find(node);
    return link != null && link.reportsLeaders();
  }

  void onDown(NodesDown down) {
    Set<Integer> ids = Set.copyOf(down.nodes());
    for (NodeLink link : all) {
      link.reportedDown(ids.contains(link.node()));
    }
  }

  /** Requests the map from one connected node, each time from the next. */
  void askForMap() {
    for (int i = 0; i < all.length; i++) {
      askNext = (askNext + 1) % all.length;
      NodeLink node = all[askNext];
      if (node.isUp()) {
        node.askForMap();
        return;
      }
    }
  }

  /** A number for the lane that has a group's replica on a node; 0 if that is not known. */
  public long laneOf(int node, int group) {
    NodeLink link = find(node);
    return link == null || link.lanes() == 0
        ? 0
        : ((long) node << Integer.SIZE) | ClientPorts.lane(group, link.lanes());
  }
}
