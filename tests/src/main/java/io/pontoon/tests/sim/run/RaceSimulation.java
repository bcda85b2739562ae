package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.together.Races;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Simulations whose pipelining clients use a single {@link Races.Feature} throughout. Other
 * simulations switch between the features.
 */
@NullMarked
public final class RaceSimulation {
  private static final int SHARDS = 3;

  private RaceSimulation() {}

  /**
   * See {@link Simulation#run(long, String, int)}.
   *
   * @param words the name of a {@link Races.Feature}, a space, and the faults
   */
  public static @Nullable String run(long seed, String words, int seconds) {
    String[] parts = words.split(" ", 2);
    Plan plan = Plan.draw(seed, PipelineSimulation.settings(SHARDS, parts[1], seconds));
    return Simulation.run(
            plan, false, clients -> clients.concentrateOn(Races.Feature.valueOf(parts[0])))
        .failure();
  }
}
