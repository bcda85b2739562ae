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
  /** The monotonic clock drifts, so an older reading is not trusted. */
  private static final long TRUSTED_NANOS = 60_000_000_000L;

  private final TransactionLoop loop;

  /** 0 before the first reading. */
  private long reading;

  private long readAt;

  ClusterTime(TransactionLoop loop) {
    this.loop = loop;
  }

  /** Takes the time of a transaction that has read the catalog. */
  void read(Planner planner) {
    reading = planner.unixMillis();
    readAt = loop.now();
  }

  /** The present, for a transaction that has been passed to {@link #read}. */
  long now() {
    return reading + (loop.now() - readAt) / 1_000_000;
  }

  /** The present; without a recent reading it is later than every expiry, to cause a new one. */
  long estimate() {
    return reading == 0 || loop.now() - readAt > TRUSTED_NANOS ? Long.MAX_VALUE / 2 : now();
  }
}
