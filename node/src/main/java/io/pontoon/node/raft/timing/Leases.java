package io.pontoon.node.raft.timing;

import org.jspecify.annotations.NullMarked;

/**
 * Computes the duration of a leader's lease. A voter promises not to vote for some time, and the
 * lease is a fraction of that time.
 *
 * <p>A voter that has lost contact with its leader's node waits only for the lease before it votes,
 * which shortens a failover. Any other voter waits for the entire promise, so that a slow leader is
 * not replaced.
 */
@NullMarked
public final class Leases {
  private Leases() {}

  /** The lease after a round of Appends, which a busy leader repeats every few milliseconds. */
  public static long ofRound(long promiseNanos) {
    return promiseNanos / 2;
  }

  /**
   * The lease after a node heartbeat. It must outlast the heartbeat interval, which is half of the
   * promise.
   */
  public static long ofSupport(long promiseNanos) {
    return promiseNanos / 6 * 5;
  }
}
