package io.pontoon.tests.sim.run;

import io.pontoon.tests.harness.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every build simulates one world, whose options and faults follow from the sources. */
@Tag("integration")
@Tag("smoke")
final class SimulationSmokeTest {
  @Test
  void promisesHoldInAMixedWorld() {
    MixedWorldsTest.simulate(Long.getLong("sim.seed", TestSeed.FIRST_WORLD));
  }
}
