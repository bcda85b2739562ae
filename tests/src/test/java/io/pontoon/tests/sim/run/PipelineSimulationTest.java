package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.base.Settings;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Pipelines of commands, scripts and transactions take effect in the order sent, see {@link
 * PipelineWork}. {@code -Dsim.seed} names the first world.
 */
@Tag("integration")
final class PipelineSimulationTest {
  private static final long FIRST = Long.getLong("sim.seed", TestSeed.FIRST_WORLD);
  private static final int SECONDS = 3;
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger("ROOT");

  private static Level level;

  /** Silences the log, because simulated machines log failures all the time. */
  @BeforeAll
  static void quiet() {
    level = ROOT.getLevel();
    ROOT.setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreLogging() {
    ROOT.setLevel(level);
  }

  /**
   * Each build runs two simulations: one with all faults, and one with only faults that never allow
   * reordering.
   */
  static Stream<Arguments> worldsOfThisBuild() {
    return Stream.of(
        Arguments.of(1 << Math.floorMod(TestSeed.VALUE, 3), "all"),
        Arguments.of(4, TestSeed.VALUE % 2 == 0 ? "none" : "slots,hand-over"));
  }

  @ParameterizedTest(name = "{0} shards, faults: {1}")
  @MethodSource("worldsOfThisBuild")
  void eachConnectionKeepsItsOrder(int shards, String faults) {
    simulate(shards, faults, 1);
  }

  @Tag("long")
  @ParameterizedTest(name = "{0} shards, faults: {1}")
  @CsvSource({"1, all", "1, none", "2, all", "4, all", "4, none", "4, 'slots,hand-over'"})
  void eachConnectionKeepsItsOrderInManyWorlds(int shards, String faults) {
    simulate(shards, faults, 10);
  }

  @Tag("long")
  @Test
  void oneSeedIsOneHistory() {
    Settings settings = PipelineSimulation.settings(4, "all", SECONDS);
    assertEquals(Simulation.run(FIRST, settings).hash(), Simulation.run(FIRST, settings).hash());
  }

  private static void simulate(int shards, String faults, int worlds) {
    for (long seed = FIRST; seed < FIRST + worlds; seed++) {
      Simulation.Outcome outcome =
          Simulation.run(seed, PipelineSimulation.settings(shards, faults, SECONDS));
      if (outcome.failed()) {
        String replay = "mvn verify -Plong -Dtest=PipelineSimulationTest -Dsim.seed=" + seed;
        fail(outcome.failure() + "\nreplay with: " + replay, outcome.cause());
      }
      if (faults.equals("none")) {
        assertTrue(outcome.commands() > 300, "too few to show anything: " + outcome.commands());
      }
    }
  }
}
