package io.pontoon.router.status;

import io.pontoon.common.env.Clock;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * The replies of a router's TIME. No two are equal, whichever loops ask, because scripts use them
 * as unique names. They go back only when the wall clock is set back. Thread-safe.
 */
@NullMarked
public final class IncreasingTime {
  /**
   * If the wall clock is further than this behind the last reply, it has been set back, and replies
   * follow it.
   */
  private static final long SET_BACK_MICROS = 1_000_000;

  private final Clock clock;
  private final AtomicLong last = new AtomicLong();

  public IncreasingTime(Clock clock) {
    this.clock = clock;
  }

  /** Microseconds of Unix time. */
  public long next() {
    // The clock is read after the last value, so a stalled thread cannot conclude that it was set
    // back.
    return last.updateAndGet(
        before -> {
          long now = clock.wallMicros();
          return before - now > SET_BACK_MICROS ? now : Math.max(now, before + 1);
        });
  }
}
