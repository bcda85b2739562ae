package io.pontoon.node.placement;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * One plan's assessment of the number of groups, and of whether all leaders fit on one node. The
 * controller keeps it in a {@link SizingHistory}, because it merges groups or packs leaders only
 * when the reason has persisted.
 *
 * @param isQuiet whether the load would fit one node with room to spare
 * @param surplus how many groups could be merged now; {@link #UNKNOWN} while a report is missing
 * @param split the splits of busy groups that have not helped yet, including those of this plan
 * @param groups why the cluster has its number of groups
 * @param leaders why its leaders are packed or spread
 */
@NullMarked
public record Sizing(boolean isQuiet, int surplus, Split split, String groups, String leaders) {
  public static final int UNKNOWN = -1;

  /**
   * A summary of the recent plans.
   *
   * @param quietMillis for how long every plan was {@link Sizing#isQuiet}
   * @param surplus the smallest surplus within the merge delay; 0 until that delay has passed
   * @param split the latest plan's split, while it is recent
   */
  public record Past(long quietMillis, int surplus, Split split) {
    public static final Past NONE = new Past(0, 0, Split.NONE);
  }

  /**
   * Busy groups that were split.
   *
   * @param groups their IDs, and those of their parts
   * @param capacity the work per second that they could serve before the split
   */
  public record Split(Set<Integer> groups, long capacity) {
    public static final Split NONE = new Split(Set.of(), 0);
  }
}
