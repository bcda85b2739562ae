package io.pontoon.node.placement;

import org.jspecify.annotations.NullMarked;

/**
 * What one plan has found about the number of groups and the place of their leaders. The controller
 * keeps it in a {@link SizingHistory}, since both change only for reasons that have lasted.
 *
 * @param isQuiet whether the load would fit one node with room to spare
 * @param surplus how many groups could be merged now; {@link #UNKNOWN} while a report is missing
 * @param splitAt if the plan splits a busy group, the work a second that the cluster could serve
 *     before; else 0
 * @param groups why the cluster has its number of groups
 * @param leaders why its leaders are packed or spread
 */
@NullMarked
public record Sizing(boolean isQuiet, int surplus, long splitAt, String groups, String leaders) {
  public static final int UNKNOWN = -1;

  /**
   * What has held over time.
   *
   * @param quietMillis for how long every plan was {@link Sizing#isQuiet}
   * @param surplus the smallest surplus within the merge delay; 0 until that delay has passed
   * @param splitAt of the latest split of a busy group, if that was recent; else 0
   */
  public record Past(long quietMillis, int surplus, long splitAt) {
    public static final Past NONE = new Past(0, 0, 0);
  }
}
