package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.archive.ArchiveWork;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.work.WorldClients;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The same as {@link Simulation}, in worlds that are archived and restored: {@link ArchiveWork}.
 */
@NullMarked
public final class ArchiveSimulation {
  private static final int SHARDS = 3;

  private ArchiveSimulation() {}

  /** See {@link Simulation#run(long, String, int)}. */
  public static @Nullable String run(long seed, String faults, int seconds) {
    return run(seed, settings(SHARDS, faults, seconds)).failure();
  }

  public static Simulation.Outcome run(long seed, Settings settings) {
    return Simulation.run(Plan.draw(seed, settings), false, WorldClients::addArchive);
  }

  public static Settings settings(int shards, String faults, int seconds) {
    return new Settings(3, 2, 2, 1 + shards, seconds * 1_000_000_000L, FaultKind.parse(faults));
  }
}
