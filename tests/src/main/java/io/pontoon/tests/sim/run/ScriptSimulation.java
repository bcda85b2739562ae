package io.pontoon.tests.sim.run;

import io.pontoon.tests.together.Spread;

/** The same as {@link SeveralKeysSimulation}, with scripts in the place of most transactions. */
public final class ScriptSimulation {
  private ScriptSimulation() {}

  /** See {@link Simulation#run(long)}. */
  public static String run(long seed) {
    return Simulation.run(seed, SeveralKeysSimulation.settings().with(Spread.SCRIPTS)).failure();
  }

  /** See {@link Simulation#run(long, String, int)}. */
  public static String run(long seed, String faults, int seconds) {
    return Simulation.run(
            seed, SeveralKeysSimulation.settings(faults, seconds).with(Spread.SCRIPTS))
        .failure();
  }
}
