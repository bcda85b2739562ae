package io.pontoon.node.lane;

import io.pontoon.node.lane.replicas.LaneReplicas;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Tiering;
import io.pontoon.node.store.cold.ColdTier;
import org.jspecify.annotations.NullMarked;

/**
 * What a lane does before it waits for disk space or memory in the middle of an entry. It reads
 * nothing during the wait, so all that others must know is sent beforehand. Owned by the lane.
 */
@NullMarked
final class LaneWait implements ColdTier.Waiter {
  private final LanePause pause;
  private final LeaderHandover handover;
  private final PeerOutbox peers;
  private final LaneReplicas replicas;

  LaneWait(LanePause pause, LeaderHandover handover, PeerOutbox peers, LaneReplicas replicas) {
    this.replicas = replicas;
    this.pause = pause;
    this.handover = handover;
    this.peers = peers;
  }

  /** Called before a replica works, because a snapshot or a flush replaces its tiering. */
  void attach(Replica replica) {
    Tiering tiering = replica.isClosed() ? null : replica.machine().tiering();
    if (tiering != null) {
      tiering.runOn(this);
    }
    if (replica.machine() instanceof KeyspaceStateMachine machine) {
      machine.keyspace().memory().runOn(this);
    }
  }

  @Override
  public void beginsWait(ColdTier.Shortage shortage) {
    boolean isMemory = shortage == ColdTier.Shortage.MEMORY;
    pause.waitFor(!isMemory, isMemory);
    handover.abdicateAll();
    peers.flush();
    for (int i = 0; isMemory && i < replicas.size(); i++) {
      if (replicas.at(i).machine() instanceof KeyspaceStateMachine machine) {
        machine.keyspace().memory().releaseRetired();
      }
    }
  }

  @Override
  public void endsWait() {
    pause.waitFor(false, false);
  }
}
