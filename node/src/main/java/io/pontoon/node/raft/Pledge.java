package io.pontoon.node.raft;

import org.jspecify.annotations.NullMarked;

/**
 * The follower's side of node leases. While its node's heartbeats support the leader's node, the
 * leader may hold a lease without hearing from this replica. So a replica that has heard from a
 * leader neither votes nor campaigns until the host has withdrawn that support, or the leader is
 * known to have lost its lease. A crash also ends the support.
 */
@NullMarked
final class Pledge {
  /** A leader sends an Append at least once in this many election timeouts, or hibernates. */
  static final int SILENT_TIMEOUTS_MAX = 10;

  private final int patience;
  private boolean enabled;
  private int leader = HardState.NOBODY;
  private long term;

  /** Whether the heartbeats of the leader's node replace the leader's own heartbeats. */
  private boolean vouched;

  /** The number of ticks for which node heartbeats may still replace the leader's. */
  private int ticksLeft;

  Pledge(RaftConfig config) {
    patience = (SILENT_TIMEOUTS_MAX + 2) * config.electionTicks();
  }

  void enable() {
    enabled = true;
  }

  /** The leader to which this replica is pledged, or {@code NOBODY}. */
  int leader() {
    return leader;
  }

  /**
   * Records a message from a leader, and pledges this replica to that leader. Any pledge to an
   * earlier leader ends, because the new leader's election proves that the earlier lease is over.
   */
  void heardLeader(int replica, long itsTerm) {
    leader = enabled ? replica : HardState.NOBODY;
    term = itsTerm;
    ticksLeft = patience;
  }

  /** Ends the pledge if this message proves that the leader holds no lease any more. */
  void notice(Message message) {
    boolean ended =
        switch (message) {
          case Message.PreVote asked -> asked.from() == leader && asked.term() > term;
          case Message.Vote asked ->
              (asked.from() == leader || asked.leadershipTransfer()) && asked.term() > term;
          case Message.TimeoutNow handed -> handed.term() >= term;
          default -> false;
        };
    if (ended) {
      end();
    }
  }

  void end() {
    leader = HardState.NOBODY;
  }

  void vouched(boolean now) {
    if (vouched && !now) {
      awaitLeader();
    }
    vouched = now;
  }

  /** Stops trusting node heartbeats until the leader itself sends a message. */
  void awaitLeader() {
    ticksLeft = 0;
  }

  void tick() {
    ticksLeft = Math.max(0, ticksLeft - 1);
  }

  /**
   * Whether this leader counts as alive because of its node's heartbeats, although it sends nothing
   * itself.
   */
  boolean trusts(int replica) {
    return replica == leader && vouched && ticksLeft > 0;
  }
}
