package io.pontoon.router.cluster.group;

/**
 * Decides when a request is late, and how many may be hedged. A request that takes longer than 95
 * percent of the others is sent to a second replica too (Dean and Barroso, The Tail at Scale,
 * 2013), but only up to a share of all requests: when all are late, more requests would not help.
 */
final class HedgePolicy {
  private static final long FIRST_NANOS = 5_000_000;
  private static final long LEAST_NANOS = 500_000;
  private static final long MOST_NANOS = 1_000_000_000;
  private static final double SAVED_MAX = 10;

  private final double share;
  private double saved = 1;
  private double late = FIRST_NANOS;

  /** {@code percent}: share of requests that may be hedged, 0 to 100. */
  HedgePolicy(int percent) {
    this.share = percent / 100.0;
  }

  /**
   * Updates the estimate of the 95th percentile with a response time: nineteen steps up for a
   * longer one, one step down for a shorter one.
   */
  void took(long nanos) {
    double step = late / 100;
    late += nanos > late ? 19 * step : -step;
    late = Math.clamp(late, LEAST_NANOS, MOST_NANOS);
  }

  /** Nanoseconds after which a reply is late. */
  long nanos() {
    return (long) late;
  }

  /** A request is sent for the first time. */
  void sent() {
    saved = Math.min(SAVED_MAX, saved + share);
  }

  /** Whether one more may be hedged. */
  boolean mayHedge() {
    return share > 0 && saved >= 1;
  }

  /** A request was hedged. */
  void hedged() {
    saved--;
  }
}
