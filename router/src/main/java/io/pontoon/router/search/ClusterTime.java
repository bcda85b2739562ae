package io.pontoon.router.search;

import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.plan.Planner;
import org.jspecify.annotations.NullMarked;

/**
 * The groups' Unix time in milliseconds, as this loop's transactions on the catalog have seen it.
 * TEMPORARY indexes expire by it, because a router with a wrong wall clock must not delete
 * documents.
 */
@NullMarked
final class ClusterTime {
  /**
   * How long a reading of the groups' time is trusted. The limit is needed because the local
   * monotonic clock drifts.
   */
  private static final long TRUSTED_NANOS = 60_000_000_000L;

  private final TransactionLoop loop;

  /** The last reading of the groups' time; 0 before the first. */
  private long reading;

  private long readAt;

  ClusterTime(TransactionLoop loop) {
    this.loop = loop;
  }

  /** Records the time of a transaction that has read the catalog. */
  void read(Planner planner) {
    reading = planner.unixMillis();
    readAt = loop.now();
  }

  /**
   * The groups' current Unix time in milliseconds. Valid only within a transaction that has been
   * passed to {@link #read}.
   */
  long now() {
    return reading + (loop.now() - readAt) / 1_000_000;
  }

  /**
   * Estimates the groups' current Unix time in milliseconds. Without a recent reading, the result
   * is later than every expiry time. The caller then starts a transaction, which takes a new
   * reading.
   */
  long estimate() {
    return reading == 0 || loop.now() - readAt > TRUSTED_NANOS ? Long.MAX_VALUE / 2 : now();
  }
}
