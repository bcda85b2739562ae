package io.pontoon.node.placement;

import org.jspecify.annotations.NullMarked;

/** The size above which a group is split. */
@NullMarked
public final class GroupSize {
  /**
   * The number of groups of the maximum size that fit in a node's memory. With this many, placement
   * can fill all nodes about evenly.
   */
  private static final int GROUPS_PER_NODE = 8;

  /**
   * The highest size limit of a group. A replica is rebuilt from one snapshot, which takes minutes
   * at this size.
   */
  private static final long BYTES_MAX = 4L << 30;

  /** The size below which a group is split only to use more nodes or to fit their memory. */
  private static final long BYTES_OF_RECOVERY = 1L << 30;

  private static final long BYTES_MIN = 1L << 20;

  /**
   * The size at which groups are split depends on the memory of the smallest node, which a leader
   * does not know. The leader assumes that its own node has at most this many times as much memory
   * as the smallest node.
   */
  private static final int SMALLER_NODE = 4;

  private GroupSize() {}

  /**
   * The size from which a leader reports how a group's bytes are distributed over its slots. An
   * argument of 0 means that the setting is unset.
   */
  public static long describedFrom(long configured, long memoryMax) {
    return configured > 0 ? configured : ofMemory(memoryMax) / SMALLER_NODE;
  }

  private static long ofMemory(long memoryMax) {
    return memoryMax == 0
        ? BYTES_OF_RECOVERY
        : Math.clamp(memoryMax / GROUPS_PER_NODE, BYTES_MIN, BYTES_MAX);
  }

  static long limit(PlanBuilder plan) {
    long configured = plan.placementLimits.thresholds().groupBytesMax();
    if (configured > 0) {
      return configured;
    }
    ClusterLayout layout = plan.clusterLayout;
    long limit = BYTES_MAX;
    int takers = 0;
    for (int node = 0; node < layout.takes.length; node++) {
      LoadReport report = plan.space.report(node);
      if (layout.takes[node] && report != null) {
        // A full disk lowers a tiered node's capacity only for a while, which must split no group.
        boolean isLowered = report.tiering().fullDisks() > 0;
        limit = Math.min(limit, ofMemory(isLowered ? report.configuredMax() : report.memoryMax()));
        takers++;
      }
    }
    return takers > layout.map.ring().replication() ? limit : Math.max(limit, BYTES_OF_RECOVERY);
  }
}
