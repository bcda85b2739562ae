package io.pontoon.router.status;

import io.pontoon.common.protocol.GroupTotals;
import io.pontoon.common.protocol.NodeData;
import io.pontoon.router.cluster.ClusterStatus;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;

/**
 * What the nodes have last reported to this router, so that counters never decrease. A sum over
 * only the nodes that reply would fall whenever a node is paused, dead, restarted or removed.
 * Exporters would treat that fall as a counter reset.
 *
 * <p>The history has one entry for each node and group that has ever reported. Thread-safe: the
 * loops' reports arrive in any order.
 */
@NullMarked
public final class NodeHistory {
  private final Map<Integer, Reports> nodes = new ConcurrentHashMap<>();
  private final Map<Integer, Long> lastIndexes = new ConcurrentHashMap<>();

  private final AtomicReference<Offset> offset = new AtomicReference<>(new Offset(0, 0, 0));

  /**
   * The replication offset that the router reports. {@code sum} is the last sum of log indexes in
   * the nodes' totals, and {@code groups} is a signature of the groups that it covered.
   */
  private record Offset(long value, long groups, long sum) {
    /**
     * Advances the offset by the growth of the sum of log indexes. The growth can be computed only
     * if both sums cover the same groups.
     */
    Offset with(long nextGroups, long nextSum) {
      return nextGroups == groups
          ? new Offset(value + Math.max(0, nextSum - sum), groups, Math.max(sum, nextSum))
          : new Offset(Math.max(value, nextSum), nextGroups, nextSum);
    }

    Offset atLeast(long least) {
      return least > value ? new Offset(least, 0, 0) : this;
    }
  }

  /** The reports of one node. */
  private record Reports(NodeData earlierRuns, long previousRun, NodeData thisRun) {
    static final Reports NONE = new Reports(NodeData.NONE, -1, NodeData.NONE);

    Reports with(NodeData data) {
      if (data.run() == previousRun) {
        return this; // a late report from before the node's restart
      }
      if (data.run() != thisRun.run()) {
        long ended = thisRun.run() == 0 ? previousRun : thisRun.run();
        return new Reports(earlierRuns.and(thisRun), ended, data);
      }
      return new Reports(
          earlierRuns,
          previousRun,
          new NodeData(
              Math.max(thisRun.hits(), data.hits()),
              Math.max(thisRun.misses(), data.misses()),
              Math.max(thisRun.expired(), data.expired()),
              Math.max(thisRun.evicted(), data.evicted()),
              data.usedBytes(),
              data.maxBytes(),
              data.run(),
              data.machineBytes(),
              Math.max(thisRun.expiredFields(), data.expiredFields()),
              data.memory()));
    }
  }

  /**
   * Records this status, and returns the counters summed over all nodes, including their values
   * from before restarts. The byte sizes in the result have no meaning.
   */
  NodeData counters(ClusterStatus cluster) {
    cluster.nodes().forEach(this::latest);
    NodeData sum = NodeData.NONE;
    for (Reports node : nodes.values()) {
      sum = sum.and(node.earlierRuns()).and(node.thisRun());
    }
    return sum;
  }

  boolean hasReports() {
    return nodes.values().stream().anyMatch(node -> !node.equals(Reports.NONE));
  }

  /** Records a node's answer; returns its latest data, {@link NodeData#NONE} when it has none. */
  public NodeData latest(ClusterStatus.Answer answer) {
    return nodes
        .compute(
            answer.node().id(),
            (id, known) -> {
              Reports before = known == null ? Reports.NONE : known;
              return answer.status() == null ? before : before.with(answer.status().data());
            })
        .thisRun();
  }

  /** The replication offset: the sum of the highest log index that was seen of each group. */
  public long offset(ClusterStatus cluster) {
    if (cluster.hasTotals()) {
      long groups = cluster.totals().stream().mapToLong(GroupTotals::signature).sum();
      long sum = cluster.totals().stream().mapToLong(GroupTotals::lastIndexes).sum();
      return offset.updateAndGet(known -> known.with(groups, sum)).value();
    }
    for (GroupView group : GroupView.of(cluster)) {
      lastIndexes.merge(group.info().id(), group.last(), Math::max);
    }
    long sum = lastIndexes.values().stream().mapToLong(Long::longValue).sum();
    return offset.updateAndGet(known -> known.atLeast(sum)).value();
  }
}
