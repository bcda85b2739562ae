package io.pontoon.node.lane.replicas;

import org.jspecify.annotations.NullMarked;

/**
 * The disk space that the next snapshots of some replicas may take.
 *
 * @param totalBytes the size of all these snapshots
 * @param largestBytes the size of the largest one
 * @param addedBytes how much they exceed the snapshots that are on disk
 */
@NullMarked
public record SnapshotSpace(long totalBytes, long largestBytes, long addedBytes) {
  public static final SnapshotSpace NONE = new SnapshotSpace(0, 0, 0);

  /**
   * The space for one replica. {@code fileBytes} is the size of its snapshot file, and is negative
   * right after a snapshot, until that size has been looked up.
   */
  public static SnapshotSpace of(long storedBytes, long fileBytes) {
    long added = fileBytes < 0 ? 0 : Math.max(0, storedBytes - fileBytes);
    return new SnapshotSpace(storedBytes, Math.max(storedBytes, fileBytes), added);
  }

  public SnapshotSpace plus(SnapshotSpace other) {
    return new SnapshotSpace(
        totalBytes + other.totalBytes,
        Math.max(largestBytes, other.largestBytes),
        addedBytes + other.addedBytes);
  }
}
