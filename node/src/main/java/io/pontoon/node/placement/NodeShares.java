package io.pontoon.node.placement;

import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.GroupInfo;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * How large each node is, and how its replicas are spread over its lanes. Replicas are shared by
 * memory, or by lanes among nodes of equal memory; leaders are shared by lanes. A tiered node
 * counts with its {@code tiering.data-max}, because replicas would follow every change of its
 * capacity.
 *
 * <p>The balancers even out counts. A smaller node's count therefore starts with an offset, its
 * head start: the number of replicas or leaders that it should have fewer than the largest node.
 */
@NullMarked
final class NodeShares {
  /** Memory limits that differ by less than this factor count as equal. */
  private static final double EQUAL_MEMORY = 1.1;

  private final ClusterLayout layout;
  private final double[] sizes;

  /** The number of replicas of data groups on each lane of each node. */
  private final int[][] replicas;

  private final boolean known;
  private final boolean awaited;

  /**
   * Computes each node's share, and adds an offset for smaller nodes to their replica counts in
   * {@link ClusterLayout#load}.
   */
  NodeShares(ClusterLayout layout, NodeSpace space) {
    this.layout = layout;
    int nodes = layout.nodeIds.length;
    double[] memory = new double[nodes];
    double[] lanes = new double[nodes];
    for (int node = 0; node < nodes; node++) {
      LoadReport report = space.report(node);
      if (report != null && report.lanes() > 0 && layout.takes[node]) {
        memory[node] =
            report.configuredMax() > 0 ? report.configuredMax() : Double.POSITIVE_INFINITY;
        lanes[node] = report.lanes();
      }
    }
    known = takers().findAny().isPresent() && takers().allMatch(node -> lanes[node] > 0);
    awaited = takers().anyMatch(space::isAwaited);
    double most = Arrays.stream(memory).max().orElse(0);
    double least = Arrays.stream(memory).filter(bytes -> bytes > 0).min().orElse(0);
    sizes = orAverage(Double.isFinite(most) && most > EQUAL_MEMORY * least ? memory : lanes);
    replicas =
        Arrays.stream(orAverage(lanes))
            .mapToObj(count -> new int[(int) Math.round(count)])
            .toArray(int[][]::new);
    for (int g = 0; g < layout.holders.length; g++) {
      for (int node : layout.holders[g]) {
        move(g, -1, node);
      }
    }
    long copies = Math.min(layout.map.ring().replication(), takers().count());
    int[] headStarts = headStarts(sizes, copies * layout.holders.length);
    Arrays.setAll(layout.load, node -> layout.load[node] + headStarts[node]);
  }

  private IntStream takers() {
    return IntStream.range(0, layout.takes.length).filter(node -> layout.takes[node]);
  }

  /** Replaces the values of nodes that have not reported with the average. */
  private static double[] orAverage(double[] values) {
    double average = Arrays.stream(values).filter(value -> value > 0).average().orElse(1);
    return Arrays.stream(values).map(value -> value > 0 ? value : average).toArray();
  }

  private int[] headStarts(double[] weights, long total) {
    double sum = takers().mapToDouble(node -> weights[node]).sum();
    double most = takers().mapToDouble(node -> weights[node]).max().orElse(0);
    int[] starts = new int[weights.length];
    takers().forEach(node -> starts[node] = (int) Math.round((most - weights[node]) * total / sum));
    return starts;
  }

  /**
   * For each node, the target difference between the number of leaders on the node with the most
   * lanes and the number on this node.
   */
  int[] leaderHeadStarts(PlanBuilder plan) {
    double[] lanes = new double[sizes.length];
    Arrays.setAll(lanes, node -> plan.mayLead(node) ? lanes(node) : 0);
    return headStarts(lanes, layout.holders.length - 1);
  }

  /** Whether every node that takes replicas has reported its size. */
  boolean areKnown() {
    return known;
  }

  /** Whether a node's first load report is about to arrive, which may change the nodes' shares. */
  boolean areAwaited() {
    return awaited;
  }

  /** A node's size, relative to that of the others. */
  double size(int node) {
    return sizes[node];
  }

  int lanes(int node) {
    return replicas[node].length;
  }

  /** The lane that owns a group on a node. */
  int lane(int g, int node) {
    return ClientPorts.lane(layout.groupId(g), lanes(node));
  }

  /** The number of replicas on the lane that owns, or would own, a group on a node. */
  int crowding(int g, int node) {
    return replicas[node][lane(g, node)];
  }

  /** Whether a node's lanes are unbalanced enough to justify moving replicas. */
  boolean hasUnevenLanes(int node) {
    int most = Arrays.stream(replicas[node]).max().orElse(0);
    return most - Arrays.stream(replicas[node]).min().orElse(0) >= Math.max(2, most / 4);
  }

  /**
   * How much more even a node's lanes become if the replica of one group leaves and that of another
   * arrives: the decrease in the sum of the squared numbers of replicas per lane.
   */
  int laneGain(int node, int leaves, int arrives) {
    int gain = isData(leaves) ? 2 * crowding(leaves, node) - 1 : 0;
    if (!isData(arrives)) {
      return gain;
    }
    boolean sameLane = isData(leaves) && lane(leaves, node) == lane(arrives, node);
    return sameLane ? 0 : gain - 2 * crowding(arrives, node) - 1;
  }

  private boolean isData(int g) {
    return g >= 0 && layout.groupId(g) != GroupInfo.META;
  }

  /** Counts a replica that the plan moves; -1 stands for no node. */
  void move(int g, int from, int to) {
    if (isData(g) && from >= 0) {
      replicas[from][lane(g, from)]--;
    }
    if (isData(g) && to >= 0) {
      replicas[to][lane(g, to)]++;
    }
  }

  /** The number of replicas on the lane that would own a new group on a node. */
  int crowdingOfNew(int id, int node) {
    return replicas[node][ClientPorts.lane(id, lanes(node))];
  }

  /** Counts a replica of a group that the plan adds. */
  void addNew(int id, int node) {
    replicas[node][ClientPorts.lane(id, lanes(node))]++;
  }
}
