package io.pontoon.router.cluster;

import io.pontoon.common.topology.NodeInfo;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/** The links of one loop to all nodes. */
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

  /** Keeps a link to each of these nodes; replaces a link whose other end is another node. */
  void connect(List<NodeInfo> wanted) {
    for (NodeInfo node : wanted) {
      byId = Arrays.copyOf(byId, Math.max(byId.length, node.id() + 1));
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

  /** Must not be modified; replaced by {@link #connect}. */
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

  /** Whether a node is connected. */
  public boolean isUp(int node) {
    NodeLink link = find(node);
    return link != null && link.isUp();
  }

  /** Requests the map from one connected node, each time from the next. */
  void askForMap() {
    for (int i = 0; i < all.length; i++) {
      NodeLink node = all[askNext++ % all.length];
      if (node.isUp()) {
        node.askForMap();
        return;
      }
    }
  }
}
