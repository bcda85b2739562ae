package io.pontoon.router.cluster;

import org.jspecify.annotations.NullMarked;

/** The smallest batch size that leaders have recently requested from one loop. */
@NullMarked
public final class BatchSize {
  public static final int ANY = Integer.MAX_VALUE;

  /**
   * How long the smallest requested batch size is kept before a request for a larger size may
   * replace it. Different leaders may request different sizes.
   */
  private static final long HELD_NANOS = 100_000_000;

  /**
   * How long a requested size stays valid. This covers the pauses of a bulk loader, whose next
   * batches would otherwise be large again.
   */
  private static final long VALID_NANOS = 2_000_000_000;

  private int bytes = ANY;
  private long askedAt;

  void asked(int preferred, long now) {
    if (preferred > 0 && (preferred <= bytes || now - askedAt > HELD_NANOS)) {
      bytes = preferred;
      askedAt = now;
    }
  }

  public int bytes(long now) {
    return now - askedAt < VALID_NANOS ? bytes : ANY;
  }
}
