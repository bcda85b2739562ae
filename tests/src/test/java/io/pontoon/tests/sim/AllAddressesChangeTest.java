package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.sim.work.WorldClients;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Every node of a cluster gets a new address, including a node that no other node's settings name.
 */
@Tag("integration")
final class AllAddressesChangeTest {
  private static final long SECOND = 1_000_000_000;
  private static final int FOUNDERS = 3;

  private final SimWorld world =
      new SimWorld(
          Plan.draw(1, new Settings(FOUNDERS, 1, 1, 2, 8 * SECOND, Set.of())), new Trace(false));

  @AfterEach
  void close() {
    world.close();
  }

  /**
   * If {@code foundersMoveLast} is true, the founding nodes get new addresses after the node that
   * joined later has restarted with its own new address. Then that node and the founders cannot
   * find each other, until an operator restarts one with current seed addresses.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theClusterBecomesSteady(boolean foundersMoveLast) {
    world.at(SECOND, world::joins);
    world.at(
        4 * SECOND,
        () -> {
          SimNode joined = world.nodes().get(FOUNDERS);
          assertTrue(joined.core().isInMap());
          founders().forEach(founder -> stop(founder, 2 * SECOND));
          stop(joined, SECOND / 2);
          joined.moves();
        });
    world.at((foundersMoveLast ? 5 : 4) * SECOND + 1, () -> founders().forEach(SimNode::moves));
    new WorldClients(world).run();
  }

  private List<SimNode> founders() {
    return world.nodes().subList(0, FOUNDERS);
  }

  private static void stop(SimNode node, long nanos) {
    node.downFor(nanos);
    node.die(SimProcess.End.KILLED);
  }
}
