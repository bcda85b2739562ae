package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimWorld;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Changes of the prefix rules under every fault. {@code -Dsim.seed} sets the first world, {@code
 * -Dsim.worlds} how many there are.
 */
@Tag("integration")
final class RulesSimulationTest {
  private static final long FIRST = Long.getLong("sim.seed", 1);
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger("ROOT");
  private static final long LOOK_NANOS = 20_000_000;
  private static Level level;

  @BeforeAll
  static void quiet() {
    level = ROOT.getLevel();
    ROOT.setLevel(Level.OFF);
  }

  @AfterAll
  static void loud() {
    ROOT.setLevel(level);
  }

  @Test
  void rulesChangeWhileSlotsMoveAndRoutersDie() {
    simulate("slots,router-kill", Integer.getInteger("sim.worlds", 1));
  }

  /**
   * Neither locks nor reservations may delay a group's freeze for a rule change until that change
   * times out.
   */
  @Test
  @Tag("long")
  void withoutFaultsNoChangeIsRefused() {
    assertEquals(Set.of(), simulate("none", Integer.getInteger("sim.worlds", 8)));
  }

  @Test
  @Tag("long")
  void underEveryFault() {
    simulate("all", Integer.getInteger("sim.worlds", 30));
  }

  /** Runs the simulations, and returns the reasons for which rule changes were refused. */
  private static Set<String> simulate(String faults, int worlds) {
    int committed = 0;
    Set<String> refusals = new TreeSet<>();
    for (long seed = FIRST; seed < FIRST + worlds; seed++) {
      ConnectionOrder pipelines = seed % 2 == 0 ? ConnectionOrder.PER_KEY : ConnectionOrder.NONE;
      Set<Long> revisions = new TreeSet<>();
      Simulation.Outcome outcome =
          Simulation.run(
              RulesSimulation.plan(seed, faults, 5, pipelines),
              false,
              clients -> follow(clients.world(), revisions, refusals));
      assertFalse(outcome.failed(), "-Dsim.seed=" + seed + ": " + outcome.failure());
      committed += revisions.size();
    }
    assertTrue(2 * committed >= worlds, "only " + committed + " changes were committed");
    return refusals;
  }

  private static void follow(SimWorld world, Set<Long> revisions, Set<String> refusals) {
    for (SimNode node : world.nodes()) {
      ClusterRules rules = node.core() == null ? ClusterRules.NONE : node.core().map().rules();
      if (rules.revision() > 1) {
        revisions.add(rules.revision());
      }
      if (!rules.change().refusal().isEmpty()) {
        refusals.add("world " + world.plan().seed() + ": " + rules.change().refusal());
      }
    }
    world.after(LOOK_NANOS, () -> follow(world, revisions, refusals));
  }
}
