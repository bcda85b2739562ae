package io.pontoon.node.replica;

import io.pontoon.node.raft.Input;
import io.pontoon.node.raft.RaftCore;
import org.jspecify.annotations.NullMarked;

/** The ways in which a replica gives its leadership to another. Owned by the replica's lane. */
@NullMarked
public final class Leadership {
  private final Replica replica;
  private final RaftCore raft;
  private final ReplicaHost host;

  Leadership(Replica replica, RaftCore raft, ReplicaHost host) {
    this.replica = replica;
    this.raft = raft;
    this.host = host;
  }

  /** Transfers it to another voter, if this replica leads, once that has the whole log. */
  public void transfer(int toReplica) {
    replica
        .runs()
        .beforeTransfer(() -> raft.step(replica.now(), new Input.TransferLeadership(toReplica)));
  }

  /**
   * Makes a leader hand it over at once, even from the middle of an entry. The successor may lack
   * entries that are not committed, so their outcome is as unknown as after a crash.
   */
  public void abdicate(int toReplica) {
    host.send(replica, raft.abdicate(toReplica));
  }
}
