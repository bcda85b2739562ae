package io.pontoon.tests.sim.run;

import io.pontoon.tests.harness.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every build runs one simulation. Its seed, and so its options and faults, is derived from the
 * source files.
 */
@Tag("integration")
@Tag("smoke")
final class SimulationSmokeTest {
  @Test
  void promisesHoldInAMixedWorld() {
    MixedWorldsTest.simulate(Long.getLong("sim.seed", TestSeed.FIRST_WORLD));
  }
}
