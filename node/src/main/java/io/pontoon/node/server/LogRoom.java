package io.pontoon.node.server;

import io.pontoon.node.lane.capacity.SnapshotSpace;
import org.jspecify.annotations.NullMarked;

/**
 * How large a node's WAL may grow, given its data and its disk.
 *
 * @param dataBytes the data of all replicas
 * @param roomBytes the disk space that snapshots of all the data would leave to the WAL
 */
@NullMarked
record LogRoom(long dataBytes, long roomBytes) {
  static final LogRoom EMPTY = new LogRoom(0, 0);

  private static final long BOUND_MIN = 1L << 30;

  /** {@code availableBytes} is the free disk space plus the space that the WAL uses. */
  static LogRoom measure(SnapshotSpace snapshots, long availableBytes) {
    return new LogRoom(snapshots.totalBytes(), availableBytes - snapshots.addedBytes());
  }

  /**
   * The WAL's size limit, given the setting {@code wal.bytes-max}. Reaching it makes every group
   * take a snapshot, so a fixed default would make write amplification grow with the data.
   */
  long bound(long setting) {
    return setting > 0 ? setting : Math.max(BOUND_MIN, Math.min(2 * dataBytes, roomBytes / 2));
  }

  /**
   * The WAL's size limit while a follower is catching up. The WAL must keep the writes that arrive
   * during a snapshot transfer, and the transfer takes longer with more data. So this limit grows
   * with the data, even if {@code bound} is low.
   */
  long boundDuringCatchUp(long bound) {
    return Math.max(bound + bound / 2, Math.min(2 * Math.max(bound, dataBytes), roomBytes / 2));
  }
}
