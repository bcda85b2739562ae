package io.pontoon.node.raft.timing;

import org.jspecify.annotations.NullMarked;

/**
 * The fractions of a voter's promise not to vote that a leader uses as its lease. A voter that has
 * lost contact with its leader's node waits only this long, which shortens a failover. The rest of
 * the promise keeps a slow leader from being replaced.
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
