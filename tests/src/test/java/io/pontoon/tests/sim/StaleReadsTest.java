package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One reachable replica is enough to serve a read at level {@code ANY}, even the router's first
 * read at that level.
 */
@Tag("integration")
final class StaleReadsTest extends Scenario {
  enum Before {
    NOTHING,
    HIBERNATION,
    SLOT_MOVE,
    RESTART
  }

  @ParameterizedTest
  @EnumSource(Before.class)
  void theFirstReadNeedsNoMajority(Before before) {
    start(1);
    String key = key(1);
    check("SET " + key + " v", "+OK");
    SimNode survivor =
        world.nodes().stream().filter(node -> !node.equals(leader(1))).findFirst().orElseThrow();
    switch (before) {
      case NOTHING -> {}
      case HIBERNATION -> pass(30 * SECOND);
      case SLOT_MOVE -> {
        move(key);
        await("the move", () -> groupOf(key) == 2);
      }
      case RESTART -> {
        survivor.downFor(SECOND);
        survivor.die(SimProcess.End.KILLED);
        pass(3 * SECOND);
      }
    }
    pass(2 * SECOND);
    for (SimNode node : world.nodes()) {
      if (!node.equals(survivor)) {
        node.downFor(3_600 * SECOND);
        node.die(SimProcess.End.KILLED);
      }
    }
    pass(3 * SECOND);

    check("GET " + key + " ANY", "$v");
    assertTrue(call("GET " + key + " QUORUM").startsWith("-CLUSTERDOWN"));
    router(2).die(SimProcess.End.KILLED);
    router(2).start();
    pass(3 * SECOND);
    check("GET " + key + " ANY", "$v");
  }
}
