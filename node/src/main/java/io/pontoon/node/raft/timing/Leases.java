package io.pontoon.node.raft.timing;

import org.jspecify.annotations.NullMarked;

/**
 * Computes a leader's lease as a fraction of the time for which a voter has promised not to vote. A
 * voter that has lost contact with its leader's node waits only for the lease, which shortens a
 * failover. Otherwise it waits for the entire promise, which keeps a slow leader from being
 * replaced.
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
