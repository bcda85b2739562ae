package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.search.SearchWork;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every query agrees with a scan of all documents, see {@link SearchWork}. {@code -Dsim.seed} names
 * the first world, and {@code -Dsim.worlds} how many there are of each kind.
 */
@Tag("integration")
final class SearchSimulationTest {
  private static final long FIRST = Long.getLong("sim.seed", TestSeed.FIRST_WORLD);
  private static final int WORLDS = Integer.getInteger("sim.worlds", 8);

  @Test
  void queriesAreCompleteWhileSlotsAndLeadersMove() {
    assertTrue(simulate(FIRST, SearchSimulation.settings(3, "slots,groups,hand-over", 3)) > 0);
  }

  @Tag("long")
  @ParameterizedTest(name = "{0} shards, faults: {1}")
  @CsvSource({"1, all", "3, all", "12, 'slots,rules,kill'", "3, 'all,auto-shards,maxmemory'"})
  void queriesAreCompleteUnderFaults(int shards, String faults) {
    for (long seed = FIRST; seed < FIRST + WORLDS; seed++) {
      simulate(seed, SearchSimulation.settings(shards, faults, 10));
    }
  }

  /** Runs one simulation, and returns how many query results were checked. */
  private static int simulate(long seed, Settings settings) {
    List<SearchWork> work = new ArrayList<>();
    Simulation.Outcome outcome =
        Simulation.run(Plan.draw(seed, settings), false, clients -> work.add(clients.search()));
    assertFalse(outcome.failed(), "-Dsim.seed=" + seed + ": " + outcome.failure());
    return work.getFirst().queries();
  }
}
