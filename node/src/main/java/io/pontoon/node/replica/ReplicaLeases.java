package io.pontoon.node.replica;

import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.RaftCore;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Connects a replica's Raft core with the {@link NodeLeases}. Owned by the replica's lane. */
@NullMarked
final class ReplicaLeases {
  private final Replica replica;
  private final RaftCore raft;
  private final NodeLeases leases;
  private boolean vouched;

  ReplicaLeases(Replica replica, RaftCore raft, NodeLeases leases) {
    this.replica = replica;
    this.raft = raft;
    this.leases = leases;
    if (!leases.equals(NodeLeases.NONE)) {
      raft.useNodeLeases();
    }
  }

  /** Tells the core what the latest node heartbeats mean for it. */
  void refresh() {
    if (raft.leads()) {
      refreshSupport();
    } else if (leases.isVouchedBy(replica.leaderNode()) != vouched) {
      vouched = !vouched;
      raft.step(replica.now(), new Input.Vouched(vouched));
    }
  }

  private void refreshSupport() {
    List<GroupInfo.ReplicaInfo> members = replica.info().replicas();
    for (int i = 0; i < members.size(); i++) {
      GroupInfo.ReplicaInfo member = members.get(i);
      if (member.id() != replica.replica()) {
        NodeLeases.Support support = leases.supportOf(member.node(), replica.now());
        boolean vouches = leases.vouchesTo(member.node());
        boolean isBusy = leases.isBypassed(member.node()) && leases.isVouchedBy(member.node());
        raft.step(
            replica.now(),
            new Input.Supported(member.id(), support.since(), support.until(), vouches, isBusy));
      }
    }
  }

  /**
   * Once this replica suspects that its leader is dead, withdraws this node's support for the
   * leases of the leader's node, so that the replica can take part in an election.
   */
  void withdrawIfDoubted() {
    int leader = raft.doubtedLeader();
    if (leader != 0) {
      long supportedAt = leases.withdraw(replica.info().nodeOf(leader), replica.now());
      boolean isLost =
          !raft.isHeard(leader) && replica.clusterVersion() >= ClusterVersion.SHORT_LEASES;
      raft.step(
          replica.now(),
          isLost ? new Input.LeaderLost(supportedAt) : new Input.Withdrawn(supportedAt));
    }
  }

  void leaderEnded() {
    leases.leaderEnded(replica.now());
  }

  /**
   * Withdraws this node's lease support when the replica closes, because a reopened replica would
   * not remember its promise not to vote.
   */
  void close() {
    if (raft.leads()) {
      leaderEnded();
    } else if (raft.pledgedLeader() != 0) {
      leases.withdraw(replica.info().nodeOf(raft.pledgedLeader()), replica.now());
    }
  }
}
