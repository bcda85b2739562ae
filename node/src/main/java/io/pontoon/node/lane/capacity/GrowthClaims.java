package io.pontoon.node.lane.capacity;

import org.jspecify.annotations.NullMarked;

/**
 * What the copies and paddings that a node has lately admitted will add. No measurement shows them
 * before they are applied, so each group would otherwise be given the same room. Claims expire by
 * themselves, because an admitted entry may never be applied. Thread-safe.
 */
@NullMarked
public final class GrowthClaims {
  /** A claim lasts at least this long, which covers the commit and the next measurement. */
  private static final long PERIOD_NANOS = 1_000_000_000;

  private long current;
  private long previous;
  private long since;
  private int groups = 1;

  /** Sets the number of data groups that have a replica on this node. */
  public synchronized void groups(int count) {
    groups = Math.max(1, count);
  }

  /** The part of the room that each group may take at once without a claim. */
  public synchronized long shareOfGroup(long room) {
    return Math.max(1, room / groups);
  }

  /**
   * Claims so many bytes, or returns false if the write must wait for earlier claims to expire. A
   * write that exceeds the room by itself waits too, and apply then decides on it.
   */
  public synchronized boolean claim(long bytes, long room, long nanos) {
    if (current + previous == 0 || nanos - since >= PERIOD_NANOS) {
      // Only one period passes at a time: a lane that was busy may still have entries to apply.
      previous = current;
      current = 0;
      since = nanos;
    }
    if (current + previous > 0 && current + previous + bytes > room) {
      return false;
    }
    current += Math.min(bytes, room);
    return true;
  }
}
