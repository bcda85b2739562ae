package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Worlds with a {@link ScanWork}, in which placement changes several times during each scan. */
@NullMarked
public final class ScanSimulation {
  private static final long PAUSE_NANOS = 300_000_000;
  private static final List<FaultKind> OF_PLACEMENT =
      List.of(FaultKind.SLOTS, FaultKind.GROUPS, FaultKind.RULES, FaultKind.HAND_OVER);

  private ScanSimulation() {}

  /** See {@link Simulation#run(long, String, int)}. */
  public static @Nullable String run(long seed, String faults, int seconds) {
    return Simulation.run(plan(seed, faults, seconds), false).failure();
  }

  public static Plan plan(long seed, String faults, int seconds) {
    Settings settings =
        new Settings(3, 2, 2, 4, seconds * 1_000_000_000L, FaultKind.parse(faults)).withExpiring();
    Plan plan = Plan.draw(seed, settings);
    List<FaultKind> kinds = OF_PLACEMENT.stream().filter(settings.faults()::contains).toList();
    SimRandom random = new SimRandom(seed).stream("placement changes");
    List<Fault> all = new ArrayList<>(plan.faults());
    for (long at = 2 * PAUSE_NANOS;
        at < plan.safetyNanos() && !kinds.isEmpty();
        at += random.around(PAUSE_NANOS)) {
      all.add(new Fault(random.pick(kinds), at, 0, random.nextLong()));
    }
    all.sort(Comparator.comparingLong(Fault::at));
    return plan.with(all);
  }
}
