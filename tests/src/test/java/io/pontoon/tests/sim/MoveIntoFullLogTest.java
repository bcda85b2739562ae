package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slots move to a group whose log is often full, because its snapshots cannot keep up. */
@Tag("integration")
final class MoveIntoFullLogTest extends Scenario {
  private static final String VALUE = "v".repeat(20 << 10);

  /**
   * If the destination dropped a piece of the slot's data, the slot would stay frozen for three
   * simulated seconds.
   */
  @Test
  void aPieceWaitsForRoomInsteadOfBeingDropped() {
    start(1, config -> config.with(NodeConfig.RAFT_LOG_BYTES_MAX, 16L << 10));
    String hot = key(2);
    for (int round = 0; round < 20; round++) {
      String moved = key(1);
      check("SET " + moved + " v", "+OK");
      long began = world.time();
      move(moved);
      while (groupOf(moved) == 1) {
        assertTrue(world.time() - began < 2 * SECOND, "the move of round " + round + " is stuck");
        check("SET " + hot + " " + VALUE, "+OK");
      }
      check("GET " + moved, "$v");
    }
  }
}
