package io.pontoon.tests.sim.oracle;

import io.pontoon.tests.sim.SimWorld;
import org.jspecify.annotations.NullMarked;

/**
 * The TTLs that the clients use. The reference store's clock does not advance, so there are two
 * kinds. A long TTL is a multiple of a unit that is far longer than any simulation or clock error,
 * and is compared after rounding to that unit. A short TTL lets its key expire at any point of the
 * serial order.
 */
@NullMarked
final class Lifetimes {
  /** The reference store's time, in milliseconds since 1970. */
  static final long NOW = SimWorld.EPOCH_NANOS / 1_000_000;

  private static final long DAY_MILLIS = 86_400_000;
  private static final long STEP_MILLIS = 100 * DAY_MILLIS;

  /** A prime above the number of lifetimes in a round. */
  private static final int STEPS_MAX = 251;

  private static final int STRIDE = 97;

  private int steps;

  /**
   * Draws a long lifetime. No two in a round are equal, because {@code GT} and {@code LT} would
   * then depend on the clock.
   */
  long nextLongMillis() {
    steps = (steps + STRIDE) % STEPS_MAX;
    return (1 + steps) * STEP_MILLIS;
  }

  static long pastUnixMillis() {
    return NOW - STEP_MILLIS;
  }

  static long steps(long millis) {
    return Math.round((double) millis / STEP_MILLIS);
  }

  static boolean isShort(long millis) {
    return millis >= 0 && millis < DAY_MILLIS;
  }
}
