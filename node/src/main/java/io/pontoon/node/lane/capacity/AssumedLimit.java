package io.pontoon.node.lane.capacity;

import org.jspecify.annotations.NullMarked;

/**
 * The lowest {@code maxmemory} that a peer may still be using. Builds up to 0.7.0 do not send the
 * limit with their demands, and learn of a raise a little later than the leader does. Pure.
 */
@NullMarked
final class AssumedLimit {
  /** A peer that has sent heartbeats for this long after a raise has the new cluster map. */
  private static final long CATCH_UP_NANOS = 2_000_000_000L;

  /** A longer gap between heartbeats counts as this much, because the peer may have been paused. */
  private static final long GAP_NANOS = 250_000_000;

  private long limit;
  private long lastOwn;
  private long heardAt;

  /** How long the peer has been heard since this node's limit last changed. */
  private long heardNanos;

  /** Returns the limit to assume for a heartbeat that arrives while this node has {@code own}. */
  long next(long own, long now) {
    heardNanos = own == lastOwn ? heardNanos + Math.clamp(now - heardAt, 0, GAP_NANOS) : 0;
    heardAt = now;
    lastOwn = own;
    limit = heardNanos >= CATCH_UP_NANOS ? own : Math.min(limit, own);
    return limit;
  }
}
