package io.pontoon.node.transaction;

import org.jspecify.annotations.NullMarked;

/**
 * The keys that have recently expired on this replica, or whose fields have. A script over several
 * groups sees all keys as of the time of its first call. If a key has expired since that time, the
 * script must restart. False positives are possible, but no false negatives. Not replicated; owned
 * by the group's lane.
 */
@NullMarked
public final class RecentExpiries {
  private static final int CAPACITY = 1024;

  private int[] hashes = {};
  private long[] deadlines = {};
  private int next;
  private long latest = Long.MIN_VALUE;

  /** The latest deadline among the keys that were dropped from this record for lack of room. */
  private long forgotten = Long.MIN_VALUE;

  /** {@code deadline} is the last millisecond in which the key or field may have existed. */
  public void add(byte[] key, int offset, int length, long deadline) {
    if (hashes.length == 0) {
      hashes = new int[CAPACITY];
      deadlines = new long[CAPACITY];
    }
    forgotten = Math.max(forgotten, deadlines[next]);
    hashes[next] = LockName.ofKey(key, offset, length).hashCode();
    deadlines[next] = deadline;
    latest = Math.max(latest, deadline);
    next = (next + 1) % CAPACITY;
  }

  public boolean hasAnySince(long time) {
    return latest >= time;
  }

  public boolean mayHaveExpiredSince(byte[] key, int offset, int length, long time) {
    int hash = LockName.ofKey(key, offset, length).hashCode();
    for (int i = 0; i < hashes.length; i++) {
      if (hashes[i] == hash && deadlines[i] >= time) {
        return true;
      }
    }
    return forgotten >= time;
  }
}
