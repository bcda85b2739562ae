package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.meta.MapChange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
final class ReturningReplicaTest extends Scenario {
  /**
   * The group moves back to its first node. The new replica there starts only after the last change
   * of the cluster map. It must still become the leader and complete the move.
   */
  @Test
  void aGroupReturnsToANodeThatStillDeletesItsOldReplica() {
    start(1, 1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    SimNode home = leader(1);
    SimNode meta = leader(0);
    SimNode other =
        world.nodes().stream()
            .filter(node -> node != home && node != meta)
            .findFirst()
            .orElseThrow();
    world.nemesis().request(new MapChange.Move(1, home.id(), other.id()));
    while (world.watch().leaderOf(1) != other) {
      assertTrue(world.time() < 10 * SECOND, "the other node does not lead");
      pass(MILLI / 10);
    }
    slowDownFiles(home, 12);
    awaitRemovalFrom(home);

    world.nemesis().request(new MapChange.Move(1, other.id(), home.id()));
    awaitRemovalFrom(other);

    assertEquals(home, leader(1));
  }

  /**
   * Delays the node's file operations by half a second, {@code stalls} times in a row, so that the
   * node never acts on the cluster map that lacks its replica.
   */
  private void slowDownFiles(SimNode node, int stalls) {
    if (stalls > 0) {
      node.stallFiles(SECOND / 2);
      world.after(SECOND / 2 - MILLI, () -> slowDownFiles(node, stalls - 1));
    }
  }

  private void awaitRemovalFrom(SimNode from) {
    await("the end of the move", () -> world.watch().map().group(1).replicaOn(from.id()) == null);
  }
}
