package io.pontoon.node.raft.timing;

import org.jspecify.annotations.NullMarked;

/**
 * The parts of a voter's promise on which a leader builds its lease. A voter that has lost its
 * leader's node waits only for these, which shortens a failover. The rest of the promise keeps a
 * slow leader in office.
 */
@NullMarked
public final class Leases {
  private Leases() {}

  /** After a round of Appends, which a busy leader repeats every few milliseconds. */
  public static long ofRound(long promiseNanos) {
    return promiseNanos / 2;
  }

  /** After a node heartbeat. It must outlast their interval, which is half of the promise. */
  public static long ofSupport(long promiseNanos) {
    return promiseNanos / 6 * 5;
  }
}
