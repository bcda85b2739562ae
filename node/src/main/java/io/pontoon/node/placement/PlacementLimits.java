package io.pontoon.node.placement;

/**
 * How patient placement is, and how much it has going on at the same time.
 *
 * @param deadAfterMillis a node that has been dead for longer than this is given up
 * @param replicaMoves groups of the cluster whose replicas change at the same time
 * @param replicaMovesPerNode replicas that one node receives at the same time
 * @param leadMoves leaders that are handed over at the same time, for every eight nodes
 * @param slotMoves slots of the cluster that are in motion at the same time
 * @param slotMovesPerGroup of them, those that leave the same group
 * @param removeAfterMillis a leaving group is forgotten when it has been empty for as long as this
 * @param slotMovesPerNode slots that leave the groups of one leader at the same time, and those
 *     that arrive there
 */
public record PlacementLimits(
    long deadAfterMillis,
    int replicaMoves,
    int replicaMovesPerNode,
    int leadMoves,
    int slotMoves,
    int slotMovesPerGroup,
    long removeAfterMillis,
    int slotMovesPerNode,
    Thresholds thresholds) {
  /**
   * When size and load make placement act.
   *
   * @param groupBytesMax a larger group is split; 0: the limit follows the nodes' memory
   * @param workMin a node with less work, in plain commands a second, is never overloaded; 0: no
   *     node is
   * @param afterMillis how long an overload lasts before leaders move
   * @param laneBusy the share of its time from which a lane is saturated
   * @param mergeAfterMillis how long groups are small and quiet before they merge
   * @param packsLeaders whether one node leads all groups while their load fits
   */
  public record Thresholds(
      long groupBytesMax,
      int workMin,
      long afterMillis,
      double laneBusy,
      long mergeAfterMillis,
      boolean packsLeaders) {
    public static final Thresholds DEFAULT =
        new Thresholds(0, 200, 4_000, 0.7, 36 * 3_600_000, true);

    /**
     * The share of a lane's time below which load is brought together. A lane also counts its
     * followers' work, so packing three nodes' leaders can triple the share that they report.
     */
    double laneQuiet() {
      return laneBusy / 3;
    }
  }

  /** Stands for no limit. */
  public static final int UNLIMITED = Integer.MAX_VALUE;

  public static final PlacementLimits DEFAULT =
      new PlacementLimits(60_000, UNLIMITED, 2, 8, UNLIMITED, 100, 10_000, 256, Thresholds.DEFAULT);

  public PlacementLimits {
    if (deadAfterMillis < 1
        || removeAfterMillis < 0
        || replicaMoves < 1
        || replicaMovesPerNode < 1
        || leadMoves < 1
        || slotMoves < 1
        || slotMovesPerNode < 1
        || slotMovesPerGroup < 1) {
      throw new IllegalArgumentException("limits that allow nothing");
    }
  }

  /** These limits, with no more than {@code most} concurrent slot moves in the cluster. */
  public PlacementLimits withSlotMovesAtMost(int most) {
    return new PlacementLimits(
        deadAfterMillis,
        replicaMoves,
        replicaMovesPerNode,
        leadMoves,
        Math.min(slotMoves, most),
        slotMovesPerGroup,
        removeAfterMillis,
        slotMovesPerNode,
        thresholds);
  }
}
