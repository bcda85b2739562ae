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
   * If the wall clock is more than this many microseconds behind the last reply, it is assumed to
   * have been set back, and replies go back with it.
   */
  private static final long SET_BACK_MICROS = 1_000_000;

  private final Clock clock;
  private final AtomicLong last = new AtomicLong();

  public IncreasingTime(Clock clock) {
    this.clock = clock;
  }

  /** Microseconds of Unix time. */
  public long next() {
    // Read the clock only after reading the previous value. Otherwise a thread that stalls between
    // the two could wrongly conclude that the clock was set back.
    return last.updateAndGet(before -> {
      long now = clock.wallMicros();
      return before - now > SET_BACK_MICROS ? now : Math.max(now, before + 1);
    });
  }
}
