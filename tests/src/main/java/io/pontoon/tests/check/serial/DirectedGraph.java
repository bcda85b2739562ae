package io.pontoon.tests.check.serial;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Nodes and the edges between them, each of some kind; finds cycles. Masks have a bit per kind. */
final class DirectedGraph {
  /** After so many looked at in one search, what was found until then is good enough. */
  private static final long EDGES_MAX = 30_000_000;

  private final int nodes;
  private final int[] from;
  private final int[] to;
  private final byte[] kinds;
  private final int size;

  /** Edges by where they begin: those of a node are between its offset and the next one's. */
  private final int[] offsets;

  private final int[] edges;
  private long looked;

  DirectedGraph(int nodes, int[] from, int[] to, byte[] kinds, int size) {
    this.nodes = nodes;
    this.from = from;
    this.to = to;
    this.kinds = kinds;
    this.size = size;
    this.offsets = new int[nodes + 1];
    this.edges = new int[size];
    for (int i = 0; i < size; i++) {
      offsets[from[i] + 1]++;
    }
    for (int i = 0; i < nodes; i++) {
      offsets[i + 1] += offsets[i];
    }
    int[] next = offsets.clone();
    for (int i = 0; i < size; i++) {
      edges[next[from[i]]++] = i;
    }
  }

  private boolean has(int edge, int mask) {
    return (mask >> kinds[edge] & 1) == 1;
  }

  /**
   * The strongly connected component of each node by these edges, found as Tarjan did (1972),
   * without recursion; null when no component has two nodes: there is no cycle.
   */
  int[] knots(int mask) {
    int[] component = new int[nodes];
    int[] order = new int[nodes];
    int[] low = new int[nodes];
    int[] next = Arrays.copyOf(offsets, nodes);
    int[] path = new int[nodes];
    int[] open = new int[nodes];
    int opened = 0;
    int count = 0;
    int components = 0;
    for (int root = 0; root < nodes; root++) {
      int depth = 0;
      if (order[root] == 0) {
        path[depth++] = root;
      }
      while (depth > 0) {
        int node = path[depth - 1];
        if (order[node] == 0) {
          order[node] = ++count;
          low[node] = count;
          open[opened++] = node;
        }
        if (next[node] < offsets[node + 1]) {
          int edge = edges[next[node]++];
          int other = to[edge];
          if (has(edge, mask) && order[other] == 0) {
            path[depth++] = other;
          } else if (has(edge, mask) && component[other] == 0) {
            low[node] = Math.min(low[node], order[other]);
          }
          continue;
        }
        depth--;
        if (depth > 0) {
          low[path[depth - 1]] = Math.min(low[path[depth - 1]], low[node]);
        }
        if (low[node] == order[node]) {
          components++;
          do {
            component[open[--opened]] = components;
          } while (open[opened] != node);
        }
      }
    }
    return components == nodes ? null : component;
  }

  /**
   * For each component the shortest cycle that has an edge of kind {@code first}, the rest by
   * {@code others}; as edges. Components with a node in {@code told} are left out; found ones are
   * put there whole.
   */
  List<int[]> shortest(int[] component, int first, int others, boolean[] told) {
    int[][] best = new int[nodes + 1][];
    boolean[] done = new boolean[nodes + 1];
    for (int node = 0; node < nodes; node++) {
      done[component[node]] |= told[node];
    }
    Search search = new Search(component, others);
    looked = 0;
    for (int edge = 0; edge < size; edge++) {
      int knot = component[from[edge]];
      if (kinds[edge] == first && knot == component[to[edge]] && !done[knot]) {
        int most = best[knot] == null ? Integer.MAX_VALUE : best[knot].length - 1;
        if (most > 1 && looked < EDGES_MAX) {
          int[] cycle = search.back(edge, most);
          best[knot] = cycle == null ? best[knot] : cycle;
        }
      }
    }
    for (int node = 0; node < nodes; node++) {
      told[node] |= best[component[node]] != null;
    }
    List<int[]> found = new ArrayList<>(Arrays.asList(best));
    found.removeIf(cycle -> cycle == null);
    return found;
  }

  /** Looks for the shortest way back, in breadth. */
  private final class Search {
    private final int[] component;
    private final int mask;
    private final int[] by = new int[nodes];
    private final int[] depth = new int[nodes];
    private final int[] seen = new int[nodes];
    private final int[] queue = new int[nodes];
    private int run;

    Search(int[] component, int mask) {
      this.component = component;
      this.mask = mask;
    }

    /** The cycle that this edge begins, of so many edges at most; null when there is none. */
    int[] back(int edge, int most) {
      int goal = from[edge];
      run++;
      int tail = 0;
      queue[tail++] = to[edge];
      seen[to[edge]] = run;
      depth[to[edge]] = 1;
      by[to[edge]] = edge;
      for (int head = 0; head < tail && depth[queue[head]] < most; head++) {
        int node = queue[head];
        for (int i = offsets[node]; i < offsets[node + 1]; i++) {
          looked++;
          int other = to[edges[i]];
          if (has(edges[i], mask) && seen[other] != run && component[other] == component[goal]) {
            seen[other] = run;
            by[other] = edges[i];
            depth[other] = depth[node] + 1;
            if (other == goal) {
              return way(edge, depth[goal]);
            }
            queue[tail++] = other;
          }
        }
      }
      return null;
    }

    private int[] way(int edge, int length) {
      int[] cycle = new int[length];
      int at = from[edge];
      for (int i = length - 1; i >= 0; i--) {
        cycle[i] = by[at];
        at = from[by[at]];
      }
      return cycle;
    }
  }
}
