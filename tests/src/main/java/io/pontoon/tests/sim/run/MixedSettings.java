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
  private static final List<Spread> SPREADS =
      List.of(
          Spread.NONE,
          Spread.ONE_SLOT,
          Spread.ALL_GROUPS,
          Spread.ALL_GROUPS,
          Spread.SCRIPTS,
          Spread.SCRIPTS);

  /** The share of worlds that check availability, if their duration is not given. */
  private static final double OUTAGES_SHARE = 0.12;

  private MixedSettings() {}

  /**
   * Returns the options of a seed.
   *
   * @param safetyNanos how long faults happen; 0 for a random duration
   */
  public static Settings draw(long seed, long safetyNanos) {
    SimRandom random = new SimRandom(seed).stream("options");
    boolean isDefaultCluster = random.chance(1 / 3.0);
    Set<FaultKind> faults = faults(random);
    if (isDefaultCluster || random.chance(0.1)) {
      faults.add(FaultKind.AUTO_SHARDS);
    }
    if (isDefaultCluster || random.chance(0.4)) {
      faults.add(FaultKind.PACKED_LEADERS);
    }
    addTiering(faults, new SimRandom(seed).stream("tiering"));
    if (safetyNanos == 0 && new SimRandom(seed).stream("outages").chance(OUTAGES_SHARE)) {
      faults.retainAll(Settings.OUTAGES_ALLOW);
      faults.add(FaultKind.OUTAGES);
    }
    boolean keepsKeys = !faults.contains(FaultKind.ALLKEYS_EVICTION);
    return new Settings(
        isDefaultCluster ? 3 : random.pick(List.of(3, 4, 5, 5)),
        2,
        (int) random.between(4, 12),
        isDefaultCluster ? 2 : random.pick(List.of(2, 3, 3, 4, 4, 4, 4, 6, 6)),
        safetyNanos,
        faults,
        random.chance(0.5),
        random.chance(0.35),
        true,
        keepsKeys ? random.pick(SPREADS) : Spread.NONE,
        keepsKeys ? random.pick(List.of(0, 4, 8, 8)) : 0,
        keepsKeys && random.chance(0.45) ? ConnectionOrder.ACKNOWLEDGED : ConnectionOrder.NONE);
  }

  private static Set<FaultKind> faults(SimRandom random) {
    boolean isPlacementOnly = random.chance(0.15);
    Set<FaultKind> faults = isPlacementOnly ? FaultKind.placement() : FaultKind.borne();
    if (!isPlacementOnly) {
      faults.addAll(memory(random));
      add(faults, FaultKind.UPGRADE, 0.2, random);
    }
    add(faults, FaultKind.USERS, 0.2, random);
    if (!faults.contains(FaultKind.ALLKEYS_EVICTION)) {
      add(faults, FaultKind.SEARCH, 0.35, random);
      add(faults, FaultKind.MESSAGES, 0.25, random);
      // The archive's clients isolate leaders, which a placement-only world must not do.
      add(faults, FaultKind.ARCHIVE, isPlacementOnly ? 0 : 0.18, random);
    }
    return faults;
  }

  private static void addTiering(Set<FaultKind> faults, SimRandom random) {
    add(faults, FaultKind.TIERING, 0.6, random);
    if (faults.contains(FaultKind.TIERING) && faults.containsAll(FaultKind.borne())) {
      FaultKind.ofColdFiles().forEach(kind -> add(faults, kind, 0.35, random));
      add(faults, FaultKind.SMALL_DISKS, 0.4, random);
    }
  }

  private static List<FaultKind> memory(SimRandom random) {
    return switch (random.below(20)) {
      case 0, 1 -> List.of(FaultKind.MAXMEMORY);
      case 2, 3 -> List.of(FaultKind.VOLATILE_EVICTION);
      case 4, 5 -> List.of(FaultKind.OUT_OF_MEMORY);
      case 6 -> List.of(FaultKind.VOLATILE_EVICTION, FaultKind.OUT_OF_MEMORY);
      case 7 -> List.of(FaultKind.ALLKEYS_EVICTION);
      default -> List.of();
    };
  }

  private static void add(Set<FaultKind> faults, FaultKind kind, double share, SimRandom random) {
    if (random.chance(share)) {
      faults.add(kind);
    }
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
