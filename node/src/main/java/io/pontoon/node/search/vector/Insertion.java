package io.pontoon.node.search.vector;

import org.jspecify.annotations.NullMarked;

/**
 * Links one node into a graph, resumably. The node gets its own links on all levels before any
 * other node links to it, so a search between two steps never arrives at a dead end.
 */
@NullMarked
final class Insertion {
  private enum Phase {
    SEARCH,
    CHOOSE,
    LINK_BACK,
    DONE
  }

  private final Graph graph;
  private final Links links;
  private final int node;
  private final int ef;
  private final Walk walk;
  private final int[] chosen;
  private Phase phase = Phase.SEARCH;
  private long[] candidates = new long[0];
  private int chosenCount;
  private int position;
  private int backLevel;

  /** The node must be open in the links, and the graph must have an entry point. */
  Insertion(Graph graph, int node, int ef) {
    this.graph = graph;
    this.node = node;
    this.ef = ef;
    links = graph.links();
    chosen = new int[links.capacity(0)];
    graph.space().setOrigin(graph.nodes().vector(node));
    walk = new Walk(graph);
    descend();
  }

  int node() {
    return node;
  }

  /** Works until the limit. Returns whether the node is linked. */
  boolean advance(long limit) {
    while (phase != Phase.DONE && graph.space().work() < limit) {
      switch (phase) {
        case SEARCH -> search(limit);
        case CHOOSE -> choose();
        default -> linkBack();
      }
    }
    return phase == Phase.DONE;
  }

  private void descend() {
    if (walk.level() - 1 > links.level(node)) {
      walk.descend();
    } else {
      walk.descend(ef, other -> other != node && graph.nodes().isLive(other));
    }
    phase = Phase.SEARCH;
  }

  private void search(long limit) {
    graph.space().setOrigin(graph.nodes().vector(node));
    if (!walk.advance(limit)) {
      return;
    }
    if (walk.level() > links.level(node)) {
      descend();
    } else {
      candidates = walk.best().sorted();
      // A node that is linked again, because it has become unreachable, keeps its own links.
      chosenCount = links.read(node, walk.level(), chosen);
      position = chosenCount > 0 ? candidates.length : 0;
      phase = Phase.CHOOSE;
    }
  }

  private void choose() {
    int level = walk.level();
    if (position < candidates.length && chosenCount < links.capacity(1)) {
      long candidate = candidates[position++];
      int other = NodeHeap.node(candidate);
      if (isUsable(other, level)
          && !graph
              .linker()
              .isRedundant(other, NodeHeap.distance(candidate), chosen, chosenCount)) {
        graph.linker().linkIfRoom(node, level, other);
        chosen[chosenCount++] = other;
      }
    } else if (level > 0) {
      descend();
    } else {
      position = 0;
      phase = Phase.LINK_BACK;
    }
  }

  private void linkBack() {
    if (backLevel > links.level(node)) {
      ensureReachable();
      phase = Phase.DONE;
    } else if (position < links.read(node, backLevel, chosen)) {
      int other = chosen[position++];
      if (graph.nodes().isLive(other)) {
        graph.linker().link(other, backLevel, node);
      }
    } else {
      position = 0;
      backLevel++;
    }
  }

  /**
   * If all chosen neighbors refused the node, links it from the nearest candidate that has room.
   */
  private void ensureReachable() {
    for (int i = 0; i < candidates.length && links.incoming(node) == 0; i++) {
      int other = NodeHeap.node(candidates[i]);
      if (isUsable(other, 0)) {
        graph.linker().linkIfRoom(other, 0, node);
      }
    }
  }

  private boolean isUsable(int other, int level) {
    return graph.nodes().isLive(other) && links.level(other) >= level;
  }
}
