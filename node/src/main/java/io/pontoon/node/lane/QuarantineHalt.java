package io.pontoon.node.lane;

import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.replica.Replica;
import org.jspecify.annotations.NullMarked;

/** Halts a lane's replicas that are in {@link Quarantine}. */
@NullMarked
public final class QuarantineHalt {
  private QuarantineHalt() {}

  /**
   * Halts the quarantined replicas of a lane, also those that get no frames. May be called on any
   * thread.
   */
  public static void enforce(Quarantine quarantine, Lane lane) {
    lane.call(() -> {
      for (int i = 0; i < lane.replicas().size(); i++) {
        halts(quarantine, lane, lane.replicas().at(i));
      }
    });
  }

  /**
   * Halts a replica if it is quarantined, and returns whether it is halted. Called on the replica's
   * lane.
   */
  static boolean halts(Quarantine quarantine, Lane lane, Replica replica) {
    Quarantine.State now = quarantine.state();
    if (!now.isEmpty() && !replica.isHalted() && now.holds(replica.info(), replica.replica())) {
      lane.prepare(replica);
      replica.halt();
      lane.wake();
    }
    return replica.isHalted();
  }
}
