package io.pontoon.node.lane;

import io.pontoon.node.replica.Replica;
import io.pontoon.node.store.Tiering;
import io.pontoon.node.store.cold.ColdTier;
import org.jspecify.annotations.NullMarked;

/**
 * What a lane does before it waits for disk space in the middle of an entry. It reads nothing
 * during the wait, so all that others must know is sent beforehand. Owned by the lane.
 */
@NullMarked
final class LaneWait implements ColdTier.Waiter {
  private final LanePause pause;
  private final LeaderHandover handover;
  private final PeerOutbox peers;

  LaneWait(LanePause pause, LeaderHandover handover, PeerOutbox peers) {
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
  }

  @Override
  public void beginsWait() {
    pause.waitForDisk(true);
    handover.abdicateAll();
    peers.flush();
  }

  @Override
  public void endsWait() {
    pause.waitForDisk(false);
  }
}
