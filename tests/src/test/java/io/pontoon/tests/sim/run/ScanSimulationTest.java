package io.pontoon.tests.sim.run;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.work.ScanWork;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Scans while placement changes. {@code -Dsim.seed} sets the first world, {@code -Dsim.worlds} how
 * many there are.
 */
@Tag("integration")
final class ScanSimulationTest {
  private static final long FIRST = Long.getLong("sim.seed", 1);

  @Test
  void noKeyIsMissedWhilePlacementChanges() {
    simulate("slots,rules,hand-over", Integer.getInteger("sim.worlds", 1));
  }

  @Test
  @Tag("long")
  void noKeyIsMissedUnderEveryFault() {
    simulate("all", Integer.getInteger("sim.worlds", 30));
  }

  private static void simulate(String faults, int worlds) {
    List<ScanWork> scans = new ArrayList<>();
    for (long seed = FIRST; seed < FIRST + worlds; seed++) {
      Simulation.Outcome outcome =
          Simulation.run(
              ScanSimulation.plan(seed, faults, 5), false, clients -> scans.add(clients.scans()));
      assertFalse(outcome.failed(), "-Dsim.seed=" + seed + ": " + outcome.failure());
    }
    int passes = scans.stream().mapToInt(ScanWork::passes).sum();
    assertTrue(2 * passes >= worlds, "only " + passes + " scans were completed");
  }
}
