package io.pontoon.node.lane.capacity;

import io.pontoon.common.protocol.ReplicaStatus;
import java.util.function.LongUnaryOperator;

/** How many of the groups that a lane leads lack a voter, and how far followers are behind. */
public final class FollowerHealth {
  private final PeerHealth peers;
  private int degraded;
  private int critical;
  private long lagMillis;

  public FollowerHealth(PeerHealth peers) {
    this.peers = peers;
  }

  /**
   * Adds one replica, which counts when it leads.
   *
   * @param ageBehind how long ago the first entry behind an index was proposed, ms
   */
  public void add(ReplicaStatus replica, LongUnaryOperator ageBehind) {
    if (replica.role() != ReplicaStatus.Role.LEADER) {
      return;
    }
    int voters = 1;
    int away = 0;
    for (ReplicaStatus.Follower follower : replica.followers()) {
      boolean there = isThere(follower);
      voters += follower.votes() ? 1 : 0;
      away += follower.votes() && !there ? 1 : 0;
      if (there && follower.votes() && follower.match() < replica.last()) {
        lagMillis = Math.max(lagMillis, ageBehind.applyAsLong(follower.match()));
      }
    }
    degraded += away > 0 ? 1 : 0;
    critical += away > 0 && voters - away - 1 <= voters / 2 ? 1 : 0;
  }

  /** While a group hibernates only its node's heartbeats tell. */
  private boolean isThere(ReplicaStatus.Follower follower) {
    return follower.node() != 0 && follower.answering() && peers.isHeard(follower.node());
  }

  public int degraded() {
    return degraded;
  }

  public int critical() {
    return critical;
  }

  /** Age of the oldest entry that a voter lacks though it answers. */
  public long lagMillis() {
    return lagMillis;
  }
}
