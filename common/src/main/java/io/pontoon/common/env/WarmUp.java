package io.pontoon.common.env;

import org.jspecify.annotations.NullMarked;

/**
 * Decides when a process is warm: its JIT compilers have been nearly idle for a while, or the time
 * limit has passed. The time limit counts from the first call of {@link #isWarm}. Not thread-safe.
 */
@NullMarked
public final class WarmUp {
  /**
   * The span over which compilation time is measured. One compilation can take most of a second,
   * and counts only when it ends.
   */
  private static final long SPAN_NANOS = 2_000_000_000;

  /**
   * The compilers count as idle if their working time is less than the measured span divided by
   * this number.
   */
  private static final int RESTING_PART = 10;

  private static final long MILLI = 1_000_000;

  private final Clock clock;
  private final long maxNanos;
  private boolean isBegun;
  private boolean isWarm;
  private long begunAt;
  private long spanAt;
  private long compiledMillis;

  public WarmUp(Clock clock, long maxMillis) {
    this.clock = clock;
    this.maxNanos = maxMillis * MILLI;
  }

  /** Whether the process is warm. Once true, it stays true. */
  public boolean isWarm() {
    if (isWarm) {
      return true;
    }
    long now = clock.monotonicNanos();
    if (!isBegun) {
      isBegun = true;
      begunAt = now;
      spanAt = now;
      compiledMillis = maxNanos == 0 ? 0 : clock.compilerMillis();
      isWarm = compiledMillis == 0;
    } else if (now - spanAt >= SPAN_NANOS) {
      long compiled = clock.compilerMillis();
      isWarm = (compiled - compiledMillis) * MILLI * RESTING_PART < now - spanAt;
      compiledMillis = compiled;
      spanAt = now;
    }
    isWarm |= now - begunAt >= maxNanos;
    return isWarm;
  }
}
