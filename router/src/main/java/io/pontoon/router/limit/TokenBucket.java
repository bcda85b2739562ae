package io.pontoon.router.limit;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket, kept as the one moment at which it is full again (the generic cell rate
 * algorithm), so that all loops share it without a lock. It can be overdrawn: the size of a reply
 * is known only afterwards, and a value larger than the bucket must pass at some time. Any thread;
 * times are monotonic nanoseconds.
 */
final class TokenBucket {
  private static final double NANOS_OF_SECOND = 1e9;

  /** No debt takes longer to pay. */
  private static final long DEBT_MAX_NANOS = TimeUnit.HOURS.toNanos(1);

  private final double nanosOfToken;
  private final long capacity;
  private final long capacityNanos;
  private final AtomicLong fullAt;

  /**
   * The latest time at which tokens were taken. A loop that has stalled comes with an older one.
   */
  private final AtomicLong takenAt;

  /**
   * A full bucket.
   *
   * @param rate tokens a second, at least 1
   * @param burstMillis it holds the tokens of so long a time, and one at least
   */
  TokenBucket(long rate, long burstMillis, long now) {
    this.nanosOfToken = NANOS_OF_SECOND / rate;
    this.capacity = Math.max(1, rate * burstMillis / 1_000);
    this.capacityNanos = nanosOf(capacity);
    this.fullAt = new AtomicLong(now);
    this.takenAt = new AtomicLong(now);
  }

  /** Nanoseconds until it has a token; 0 when it has one. */
  long nanosUntilToken(long now) {
    return Math.max(0, fullAt.get() - latest(now) + nanosOf(1) - capacityNanos);
  }

  /** Takes tokens, whether they are there or not. */
  void take(long tokens, long loopNow) {
    long now = takenAt.accumulateAndGet(loopNow, TokenBucket::later);
    long cost = Math.min(nanosOf(tokens), capacityNanos + DEBT_MAX_NANOS);
    long before;
    long missing;
    do {
      before = fullAt.get();
      missing = Math.min(Math.max(0, before - now) + cost, capacityNanos + DEBT_MAX_NANOS);
    } while (!fullAt.compareAndSet(before, now + missing));
  }

  private long latest(long now) {
    return later(takenAt.get(), now);
  }

  private static long later(long one, long other) {
    return one - other >= 0 ? one : other;
  }

  long capacity() {
    return capacity;
  }

  /** Tokens that it has; negative when it is overdrawn. */
  long tokens(long now) {
    return capacity - Math.round(Math.max(0, fullAt.get() - latest(now)) / nanosOfToken);
  }

  /** Rounded down, so that a full bucket gives all its tokens one by one. */
  private long nanosOf(long tokens) {
    return (long) (tokens * nanosOfToken);
  }
}
