package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.together.Spread;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The same as {@link Simulation}, in worlds whose clients write documents, also in transactions,
 * and search.
 */
@NullMarked
public final class SearchSimulation {
  private static final int SHARDS = 3;

  private SearchSimulation() {}

  /** See {@link Simulation#run(long, String, int)}. */
  public static @Nullable String run(long seed, String faults, int seconds) {
    return Simulation.run(seed, settings(SHARDS, faults, seconds)).failure();
  }

  static Settings settings(int shards, String faults, int seconds) {
    return new Settings(
            3, 2, 2, 1 + shards, seconds * 1_000_000_000L, FaultKind.parse(faults + ",search"))
        .withExpiring()
        .with(Spread.ALL_GROUPS);
  }
}
