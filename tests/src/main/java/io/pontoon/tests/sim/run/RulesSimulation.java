package io.pontoon.tests.sim.run;

import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.together.Spread;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Worlds whose prefix rules change about every second, with transactions, scripts, pipelines,
 * blocked clients and reads at all levels in flight.
 */
@NullMarked
public final class RulesSimulation {
  private static final long PAUSE_NANOS = 700_000_000;

  private RulesSimulation() {}

  /** Runs one world. Returns null if all checks pass, otherwise the first line of the failure. */
  public static @Nullable String run(long seed) {
    return run(seed, "all", 5);
  }

  /** Runs one world with only these faults, for {@code seconds} simulated seconds. */
  public static @Nullable String run(long seed, String faults, int seconds) {
    return Simulation.run(plan(seed, faults, seconds, ConnectionOrder.NONE), false).failure();
  }

  public static Plan plan(long seed, String faults, int seconds, ConnectionOrder pipelines) {
    Settings settings =
        new Settings(3, 2, 3, 4, seconds * 1_000_000_000L, FaultKind.parse(faults))
            .with(seed % 3 == 0 ? Spread.SCRIPTS : Spread.ALL_GROUPS)
            .withLevels()
            .withExpiring()
            .withWorkers(3)
            .withPipelines(pipelines);
    Plan plan = Plan.draw(seed, seed % 4 == 0 ? settings.withClientsOfNodes() : settings);
    SimRandom random = new SimRandom(seed).stream("rule changes");
    List<Fault> all = new ArrayList<>(plan.faults());
    for (long at = PAUSE_NANOS; at < plan.safetyNanos(); at += random.around(PAUSE_NANOS)) {
      all.add(new Fault(FaultKind.RULES, at, 0, random.nextLong()));
    }
    all.sort(Comparator.comparingLong(Fault::at));
    return plan.with(all);
  }
}
