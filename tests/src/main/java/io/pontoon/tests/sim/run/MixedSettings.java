package io.pontoon.tests.sim.run;

import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.together.Spread;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Draws the options of a world from its seed, so that a run of many worlds combines them all. */
@NullMarked
public final class MixedSettings {
  private MixedSettings() {}

  /**
   * Returns the options of a seed.
   *
   * @param safetyNanos how long faults happen; 0: random
   */
  public static Settings draw(long seed, long safetyNanos) {
    SimRandom random = new SimRandom(seed).stream("options");
    Set<FaultKind> faults = faults(random);
    if (random.stream("search").chance(0.35)) {
      faults.add(FaultKind.SEARCH);
    }
    if (random.stream("archive").chance(0.15)) {
      faults.add(FaultKind.ARCHIVE);
    }
    return new Settings(
        random.pick(List.of(3, 4, 5, 5)),
        2,
        (int) random.between(4, 12),
        random.pick(List.of(2, 3, 4, 4, 4, 6)),
        safetyNanos,
        faults,
        random.chance(0.5),
        random.chance(0.35),
        true,
        random.pick(
            List.of(
                Spread.NONE,
                Spread.ONE_SLOT,
                Spread.ALL_GROUPS,
                Spread.ALL_GROUPS,
                Spread.SCRIPTS,
                Spread.SCRIPTS)),
        random.pick(List.of(0, 4, 8, 8)),
        random.chance(0.25) ? ConnectionOrder.ACKNOWLEDGED : ConnectionOrder.NONE);
  }

  private static Set<FaultKind> faults(SimRandom random) {
    boolean isPlacementOnly = random.chance(0.05);
    Set<FaultKind> faults = isPlacementOnly ? FaultKind.placement() : FaultKind.borne();
    if (random.chance(0.2)) {
      faults.add(FaultKind.AUTO_SHARDS);
    }
    if (random.chance(0.1)) {
      faults.add(FaultKind.MAXMEMORY);
    }
    if (random.stream("leaders").chance(0.5)) {
      faults.add(FaultKind.PACKED_LEADERS);
    }
    return faults;
  }

  /** Returns the arguments of {@code pontoon simulate} that select these settings. */
  static String arguments(Settings settings) {
    return "--faults "
        + FaultKind.words(settings.faults())
        + " --nodes "
        + settings.nodes()
        + " --routers "
        + settings.routers()
        + " --clients "
        + settings.clients()
        + " --groups "
        + settings.groups()
        + " --workers "
        + settings.workers()
        + " --several-keys "
        + settings.spread().word()
        + (settings.levels() ? " --levels" : "")
        + (settings.nodesServe() ? " --clients-of-nodes" : "")
        + (settings.pipelines() == ConnectionOrder.NONE
            ? ""
            : " --pipeline-order " + settings.pipelines().word());
  }
}
