package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.base.LinkShape;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long a leader's links must be slow before it hands over. */
@Tag("integration")
final class SlowLinksTest extends Scenario {
  private static final LinkShape SLOW = LinkShape.IDEAL.withDelay(50_000_000);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aLeaderWithSlowLinksHandsOverWithinFourSeconds(long seed) {
    SimNode leader = slowLeaderFor(seed, 20 * SECOND);
    pass(4 * SECOND);

    assertNotEquals(leader, leader(1));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aQueueOfTwoSecondsMovesNoLeader(long seed) {
    SimNode leader = slowLeaderFor(seed, 2 * SECOND);

    for (int step = 0; step < 24; step++) {
      pass(SECOND / 4);
      assertEquals(leader, leader(1));
    }
  }

  private SimNode slowLeaderFor(long seed, long nanos) {
    start(seed, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 3));
    pass(10 * SECOND);
    SimNode leader = leader(1);
    world.nodes().stream()
        .filter(node -> node != leader)
        .forEach(node -> world.network().shapes().impairBoth(leader, node, SLOW, nanos));
    return leader;
  }
}
