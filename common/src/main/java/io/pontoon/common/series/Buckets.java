package io.pontoon.common.series;

import org.jspecify.annotations.NullMarked;

/**
 * Divides time into buckets of one duration. The first is cut off at 0, and the last at the largest
 * timestamp.
 *
 * @param alignment a time at which a bucket begins
 */
@NullMarked
public record Buckets(long duration, long alignment) {
  /** The first millisecond of a time's bucket. */
  public long start(long time) {
    return Math.max(0, time - offset(time));
  }

  /** The last millisecond of a time's bucket. */
  public long last(long time) {
    return plus(time, duration - 1 - offset(time));
  }

  /** The start of the bucket after the one that contains this time. */
  public long end(long time) {
    return plus(last(time), 1);
  }

  private long offset(long time) {
    return Math.floorMod(time - alignment, duration);
  }

  /** Adds two non-negative numbers, and caps the sum at the largest timestamp. */
  static long plus(long time, long more) {
    return time > Long.MAX_VALUE - more ? Long.MAX_VALUE : time + more;
  }
}
