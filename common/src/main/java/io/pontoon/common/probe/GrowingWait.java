package io.pontoon.common.probe;

import org.jspecify.annotations.NullMarked;

/** A wait that doubles with each failure, and starts anew after a long time without one. */
@NullMarked
public final class GrowingWait {
  /** Failures this close together are one, for example one failure seen by many groups. */
  private static final long SAME_NANOS = 2_000_000_000L;

  private static final long MEMORY_NANOS = 60_000_000_000L;

  /** A long wait is remembered for several times its length. */
  private static final int MEMORY_FACTOR = 4;

  private final long first;
  private final long max;
  private long wait;
  private long failedAt;
  private long activeAt;

  public GrowingWait(long firstNanos, long maxNanos) {
    this.first = firstNanos;
    this.max = maxNanos;
    this.wait = firstNanos;
  }

  /** The current wait in nanoseconds. */
  public long nanos(long now) {
    if (now - activeAt > Math.max(MEMORY_NANOS, MEMORY_FACTOR * wait)) {
      wait = first;
    }
    return wait;
  }

  public void failed(long now) {
    if (nanos(now) == first || now - failedAt >= SAME_NANOS) {
      wait = Math.min(max, 2 * wait);
      failedAt = now;
    }
    activeAt = now;
  }

  /** Records that the trouble continues, which keeps the wait at its length. */
  public void keep(long now) {
    wait = nanos(now);
    activeAt = now;
  }
}
