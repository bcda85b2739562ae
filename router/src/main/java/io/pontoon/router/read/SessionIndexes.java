package io.pontoon.router.read;

import java.util.Arrays;

/**
 * What one connection has seen in replies to its reads and writes: the highest log index of each
 * group, and the newest epoch of the slots' map. SESSION reads need a replica that has applied at
 * least as much. Used on the connection's loop; allocates only when a group is seen for the first
 * time.
 */
public final class SessionIndexes {
  private static final int[] NO_GROUPS = {};
  private static final long[] NO_INDEXES = {};

  private int[] groups = NO_GROUPS;
  private long[] indexes = NO_INDEXES;
  private int size;
  private long epoch;

  /** A reply showed {@code group} at this log index; a lower one changes nothing. */
  public void saw(int group, long index) {
    int at = find(group);
    if (at >= 0) {
      indexes[at] = Math.max(indexes[at], index);
    } else {
      insert(~at, group, index);
    }
  }

  /** A reply came by the map of this epoch; a lower one changes nothing. */
  public void sawEpoch(long epoch) {
    this.epoch = Math.max(this.epoch, epoch);
  }

  /** The highest index seen of {@code group}; 0 when none was. */
  public long of(int group) {
    int at = find(group);
    return at < 0 ? 0 : indexes[at];
  }

  /** The newest epoch of the map; 0 when none was seen. */
  public long epoch() {
    return epoch;
  }

  /** Adds what {@code other} has seen. */
  public void merge(SessionIndexes other) {
    sawEpoch(other.epoch);
    for (int i = 0; i < other.size; i++) {
      saw(other.groups[i], other.indexes[i]);
    }
  }

  /** Removes everything; keeps its arrays. */
  public void clear() {
    size = 0;
    epoch = 0;
  }

  /** Number of groups seen; they are in ascending order. */
  public int size() {
    return size;
  }

  public int group(int i) {
    assert i < size;
    return groups[i];
  }

  public long index(int i) {
    assert i < size;
    return indexes[i];
  }

  private int find(int group) {
    // Groups are numbered from 1, and a busy connection has seen all of them.
    return group > 0 && group <= size && groups[group - 1] == group
        ? group - 1
        : Arrays.binarySearch(groups, 0, size, group);
  }

  private void insert(int at, int group, long index) {
    if (size == groups.length) {
      groups = Arrays.copyOf(groups, Math.max(4, size * 2));
      indexes = Arrays.copyOf(indexes, groups.length);
    }
    System.arraycopy(groups, at, groups, at + 1, size - at);
    System.arraycopy(indexes, at, indexes, at + 1, size - at);
    groups[at] = group;
    indexes[at] = index;
    size++;
  }
}
