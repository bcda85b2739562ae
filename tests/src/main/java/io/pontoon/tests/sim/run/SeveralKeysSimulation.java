package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.together.Spread;

/**
 * The same as {@link Simulation}, in worlds most of whose clients work on several keys at once, see
 * {@link SeveralKeysWork}.
 */
public final class SeveralKeysSimulation {
  /** Where the keys lie that are used together. */
  private static final Spread KEYS = Spread.ALL_GROUPS;

  private static final int SECONDS = 4;

  private SeveralKeysSimulation() {}

  /** See {@link Simulation#run(long)}. */
  public static String run(long seed) {
    return run(seed, "all", SECONDS);
  }

  /** See {@link Simulation#run(long, String, int)}. */
  public static String run(long seed, String faults, int seconds) {
    return Simulation.run(seed, settings(faults, seconds)).failure();
  }

  static Settings settings(String faults, int seconds) {
    long lasts = seconds * 1_000_000_000L;
    return new Settings(5, 2, 2, 4, lasts, FaultKind.parse(faults)).with(KEYS);
  }

  /** All faults, for some seconds. */
  public static Settings settings() {
    return settings("all", SECONDS);
  }
}
