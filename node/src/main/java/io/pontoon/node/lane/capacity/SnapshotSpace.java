package io.pontoon.node.lane.capacity;

import org.jspecify.annotations.NullMarked;

/**
 * The disk space that the next snapshots of some replicas may take.
 *
 * @param totalBytes the size of all these snapshots
 * @param largestBytes the size of the largest one
 * @param addedBytes how much they exceed the snapshots that are on disk
 * @param overlapBytes the most that one of them takes of the size of the file that it replaces
 * @param freedBytes how much smaller they are than the snapshots that are on disk
 */
@NullMarked
public record SnapshotSpace(
    long totalBytes, long largestBytes, long addedBytes, long overlapBytes, long freedBytes) {
  public static final SnapshotSpace NONE = new SnapshotSpace(0, 0, 0, 0, 0);

  /** A snapshot's file that exceeds its data by less than this is not worth replacing. */
  private static final long SHRUNK_BYTES = 16 << 10;

  /**
   * The space for one replica. {@code fileBytes} is the size of its snapshot file, and is negative
   * right after a snapshot, until that size has been looked up.
   */
  public static SnapshotSpace of(long storedBytes, long fileBytes) {
    long file = fileBytes < 0 ? storedBytes : fileBytes;
    long overlap = Math.min(storedBytes, file);
    return new SnapshotSpace(
        storedBytes, storedBytes, storedBytes - overlap, overlap, file - overlap);
  }

  public SnapshotSpace plus(SnapshotSpace other) {
    return new SnapshotSpace(
        totalBytes + other.totalBytes,
        Math.max(largestBytes, other.largestBytes),
        addedBytes + other.addedBytes,
        Math.max(overlapBytes, other.overlapBytes),
        freedBytes + other.freedBytes);
  }

  /** The space after the data has grown, which may all have happened in the largest replica. */
  public SnapshotSpace grownBy(long bytes) {
    return new SnapshotSpace(
        totalBytes + bytes, largestBytes + bytes, addedBytes + bytes, overlapBytes, freedBytes);
  }

  /** Whether these snapshots are worth writing only for the space that they free. */
  public boolean hasShrunk() {
    return freedBytes > totalBytes / 4 + SHRUNK_BYTES;
  }

  /** The free space with which all these snapshots can be written, one after the other. */
  public long neededBytes() {
    return addedBytes + overlapBytes;
  }
}
