package io.pontoon.common.env;

import org.jspecify.annotations.NullMarked;

/**
 * Tells when a process is warm: its JIT compilers have nearly rested for a while, or the time for
 * that is over. The time starts with the first question. Not thread-safe.
 */
@NullMarked
public final class WarmUp {
  /** One compilation can take most of a second, and counts only when it ends. */
  private static final long SPAN_NANOS = 2_000_000_000;

  /** The compilers rest if they take less than one part in so many of a span. */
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

  /** Once true, it stays so. */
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
