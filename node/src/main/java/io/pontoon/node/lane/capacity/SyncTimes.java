package io.pontoon.node.lane.capacity;

import io.pontoon.common.env.Clock;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** How long the WAL's last few syncs took. Thread-safe: whichever thread syncs records them. */
@NullMarked
public final class SyncTimes {
  private static final int KEPT = 3;

  /** Measurements expire after this time, so that an idle disk does not count as slow forever. */
  private static final long VALID_NANOS = 10_000_000_000L;

  private static final long MILLI = 1_000_000;

  private final Clock clock;
  private final int[] millis = new int[KEPT];
  private int next;
  private long lastAt;

  /** The shortest and the longest sync, in milliseconds. */
  record Range(int min, int max) {}

  public SyncTimes(Clock clock) {
    this.clock = clock;
  }

  public void record(long nanos) {
    long now = clock.monotonicNanos();
    synchronized (this) {
      expire(now - nanos);
      lastAt = now;
      millis[next] = Math.clamp(nanos / MILLI, 0, Integer.MAX_VALUE);
      next = (next + 1) % KEPT;
    }
  }

  synchronized Range range(long now) {
    expire(now);
    int min = Integer.MAX_VALUE;
    int max = 0;
    for (int each : millis) {
      min = Math.min(min, each);
      max = Math.max(max, each);
    }
    return new Range(min, max);
  }

  private void expire(long now) {
    if (now - lastAt > VALID_NANOS) {
      Arrays.fill(millis, 0);
    }
  }
}
