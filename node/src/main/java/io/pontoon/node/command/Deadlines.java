package io.pontoon.node.command;

/**
 * From a number and a unit to the time at which a key expires, in ms since 1970, with Redis's
 * checks against overflow.
 */
public final class Deadlines {
  /** No time: the number is out of range. */
  public static final long INVALID = Long.MIN_VALUE;

  /** Redis takes no later time for a field, ms since 1970. */
  public static final long FIELD_LATEST = (1L << 46) - 1;

  private Deadlines() {}

  /**
   * For SET, SETEX, GETEX and their like: the number must be positive. {@code base} is 0 when the
   * number is a time and no span.
   */
  public static long positive(long number, int unit, long base) {
    return number <= 0 ? INVALID : any(number, unit, base);
  }

  /** For EXPIRE and its like: the past is allowed. */
  public static long any(long number, int unit, long base) {
    if (number > Long.MAX_VALUE / unit || number < Long.MIN_VALUE / unit) {
      return INVALID;
    }
    long span = number * unit;
    // The smallest number is our word for "invalid", -1 for "never": both lie as far in the past as
    // 0 does.
    return span > Long.MAX_VALUE - base ? INVALID : Math.max(0, span + base);
  }
}
