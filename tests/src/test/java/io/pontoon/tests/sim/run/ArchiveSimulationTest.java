package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.archive.ArchiveWork;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.together.Spread;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Every restored point is one instant of the history, see {@link ArchiveWork}. {@code -Dsim.seed}
 * names the first world, and {@code -Dsim.worlds} how many there are of each kind.
 */
@Tag("integration")
final class ArchiveSimulationTest {
  private static final long FIRST = Long.getLong("sim.seed", TestSeed.FIRST_WORLD);
  private static final int WORLDS = Integer.getInteger("sim.worlds", 6);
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

  @Test
  void pointsAreInstantsWhileSlotsAndLeadersMove() {
    assertTrue(
        simulate(FIRST, ArchiveSimulation.settings(3, "slots,groups,rules,hand-over", 2)) > 1);
  }

  @Tag("long")
  @ParameterizedTest(name = "{0} shards, faults: {1}")
  @CsvSource({
    "1, all",
    "3, none",
    "3, all",
    "3, 'all,packed-leaders'",
    "3, 'slots,groups,rules,hand-over'",
    "3, 'partial,one-way,pause,kill'"
  })
  void pointsAreInstantsUnderFaults(int shards, String faults) {
    for (long seed = FIRST; seed < FIRST + WORLDS; seed++) {
      simulate(seed, ArchiveSimulation.settings(shards, faults, 4));
    }
  }

  /**
   * The archive's replay of other clients' scripts, transactions and blocked commands must give the
   * same state digests as the cluster had.
   */
  @Tag("long")
  @Test
  void everyKindOfEntryIsReplayed() {
    for (long seed = FIRST; seed < FIRST + WORLDS; seed++) {
      Spread spread = seed % 2 == 0 ? Spread.SCRIPTS : Spread.ALL_GROUPS;
      simulate(seed, ArchiveSimulation.settings(3, "all", 4).with(spread).withWorkers(4));
    }
  }

  /** Runs one simulation, and returns how many points were restored. */
  private static int simulate(long seed, Settings settings) {
    List<ArchiveWork> work = new ArrayList<>();
    Simulation.Outcome outcome =
        Simulation.run(Plan.draw(seed, settings), false, clients -> work.add(clients.addArchive()));
    if (outcome.failed()) {
      fail(
          outcome.failure()
              + "\nreplay with: mvn verify -Plong -Dtest=ArchiveSimulationTest -Dsim.seed="
              + seed,
          outcome.cause());
    }
    return work.getFirst().restored();
  }
}
