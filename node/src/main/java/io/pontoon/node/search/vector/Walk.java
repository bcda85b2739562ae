package io.pontoon.node.search.vector;

import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A resumable best-first search of a graph for the nodes nearest to the origin of its space. The
 * graph may change between steps, so a node is checked again before its links are read.
 */
@NullMarked
final class Walk {
  /**
   * The candidates kept on the upper levels. Keeping only one, as in the paper, loses recall after
   * many deletions.
   */
  private static final int UPPER_EF = 2;

  private static final int LINK_WORK = 10;

  private final Graph graph;
  private final Space space;
  private final Nodes nodes;
  private final Links links;
  private final NodeHeap frontier = NodeHeap.nearestFirst();
  private final NodeHeap best = NodeHeap.farthestFirst();

  private final int[] neighbors;
  private final long[] vectors;
  private IntPredicate admitted = node -> true;
  private IntConsumer inRange = node -> {};
  private NodeSet visited = new NodeSet(0);
  private @Nullable Pruning pruning;
  private float radius = Float.NaN;
  private int level;
  private int ef;

  /** Begins at the graph's entry point, above its highest level. The origin must be set. */
  Walk(Graph graph) {
    this.graph = graph;
    space = graph.space();
    nodes = graph.nodes();
    links = graph.links();
    neighbors = new int[links.capacity(0)];
    vectors = new long[neighbors.length];
    int entry = graph.entry();
    level = links.level(entry) + 1;
    best.push(NodeHeap.entry(space.graphDistanceTo(nodes.vector(entry)), entry));
  }

  int level() {
    return level;
  }

  int visited() {
    return visited.size();
  }

  NodeHeap best() {
    return best;
  }

  /** From now on, also follows and reports every node within a radius. */
  void reportWithin(float radius, IntConsumer inRange) {
    this.radius = radius;
    this.inRange = inRange;
  }

  /** Goes down one level, only to find a good start for the next. */
  void descend() {
    descend(UPPER_EF, node -> true);
  }

  /**
   * Goes down one level to find its {@code ef} nearest admitted nodes; other nodes are only
   * traversed.
   */
  void descend(int ef, IntPredicate admitted) {
    long[] starts = best.sorted();
    this.ef = ef;
    this.admitted = admitted;
    level--;
    best.clear();
    frontier.clear();
    visited = new NodeSet((long) ef * neighbors.length);
    pruning = Pruning.suits(space, ef) ? new Pruning(space, neighbors.length) : null;
    for (long start : starts) {
      visited.add(NodeHeap.node(start));
      consider(NodeHeap.node(start), NodeHeap.distance(start));
    }
    // The start nodes may be freed between two steps, which would leave the walk nowhere to go. So
    // also queue the graph's entry point, to be expanded last.
    if (graph.entry() != Nodes.NONE) {
      frontier.push(NodeHeap.entry(Float.POSITIVE_INFINITY, graph.entry()));
    }
  }

  /** Searches the current level until the work reaches a limit. Returns whether it is complete. */
  boolean advance(long limit) {
    while (frontier.size() > 0) {
      float nearest = NodeHeap.distance(frontier.top());
      if (best.size() >= ef && nearest > NodeHeap.distance(best.top()) && !isInRange(nearest)) {
        frontier.clear();
      } else if (space.work() >= limit) {
        return false;
      } else {
        expand(NodeHeap.node(frontier.pop()));
      }
    }
    return true;
  }

  private void expand(int node) {
    int count = links.level(node) < level ? 0 : links.read(node, level, neighbors);
    space.charge((count + 4L) * LINK_WORK);
    if (frontier.size() > 0) {
      links.prefetch(NodeHeap.node(frontier.top()));
    }
    // This loop has no branches, so its cache misses overlap.
    for (int i = 0; i < count; i++) {
      vectors[i] = nodes.vector(neighbors[i]);
    }
    int fresh = 0;
    for (int i = 0; i < count; i++) {
      if (visited.add(neighbors[i]) && vectors[i] != 0) {
        neighbors[fresh] = neighbors[i];
        vectors[fresh++] = vectors[i];
      }
    }
    if (pruning != null) {
      // A range search needs all nodes up to its radius, so nothing is pruned for it.
      fresh =
          pruning.retain(
              neighbors, vectors, fresh, Float.isNaN(radius) ? worst() : Float.POSITIVE_INFINITY);
    }
    space.prefetch(vectors, fresh);
    for (int i = 0; i < fresh; i++) {
      float distance = space.graphDistanceTo(vectors[i]);
      if (pruning != null && distance < worst()) {
        pruning.sample(i, distance);
      }
      consider(neighbors[i], distance);
    }
  }

  private float worst() {
    return best.size() < ef ? Float.POSITIVE_INFINITY : NodeHeap.distance(best.top());
  }

  private void consider(int node, float distance) {
    boolean better = best.size() < ef || distance < NodeHeap.distance(best.top());
    if (isInRange(distance)) {
      inRange.accept(node);
    } else if (!better) {
      return;
    }
    long entry = NodeHeap.entry(distance, node);
    frontier.push(entry);
    if (better && admitted.test(node)) {
      best.push(entry);
      if (best.size() > ef) {
        best.pop();
      }
    }
  }

  private boolean isInRange(float distance) {
    return distance <= radius;
  }
}
