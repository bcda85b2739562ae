package io.pontoon.node.lane;

import io.pontoon.node.replica.Replica;
import java.util.LinkedHashSet;
import org.jspecify.annotations.NullMarked;

/**
 * Wakes a lane's leaders when their batches for followers are due. One timer serves all leaders,
 * because their intervals end together. Owned by the lane.
 */
@NullMarked
final class BatchTimer {
  private final Lane lane;
  private final LinkedHashSet<Replica> waiting = new LinkedHashSet<>();

  BatchTimer(Lane lane) {
    this.lane = lane;
  }

  /** Tracks a replica that has a pending batch. Called after the replica's work. */
  void track(Replica replica) {
    if (replica.hasBatch() && waiting.add(replica) && waiting.size() == 1) {
      long delay = Math.max(0, replica.batchDue() - lane.now());
      lane.loop().schedule(() -> lane.guarded(this::fire), delay);
    }
  }

  private void fire() {
    lane.readClock();
    while (!waiting.isEmpty()) {
      Replica replica = waiting.removeFirst();
      if (replica.hasBatch()) {
        lane.prepare(replica);
        replica.onBatchDue();
      }
    }
    lane.wake();
  }
}
