package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.work.WorldClients;

/**
 * The same as {@link Simulation}, in worlds whose clients publish, subscribe and cache, see {@link
 * MessageWork}.
 */
public final class MessageSimulation {
  private MessageSimulation() {}

  /** See {@link Simulation#run(long, String, int)}. */
  public static String run(long seed, String faults, int seconds) {
    return run(seed, faults, seconds, false).failure();
  }

  public static Simulation.Outcome run(long seed, String faults, int seconds, boolean traced) {
    Settings settings =
        new Settings(5, 2, 2, 4, seconds * 1_000_000_000L, FaultKind.parse(faults))
            .withClientsOfNodes();
    return Simulation.run(Plan.draw(seed, settings), traced, WorldClients::addMessages);
  }
}
