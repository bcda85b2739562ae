package io.pontoon.tests.sim.tier;

import io.pontoon.tests.sim.base.SimFailure;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs tests of this package by name, for {@code TierVariants}. */
@NullMarked
public final class TierScenarios {
  private TierScenarios() {}

  /**
   * Returns null if the scenario has passed, else the first line of the failure.
   *
   * @param seconds unused: a scenario determines its own duration
   */
  public static @Nullable String run(long seed, String name, int seconds) {
    return switch (name) {
      case "pipeline" ->
          run(seed, new ColdDataTest(), ColdDataTest::hotAndColdReplicasExecuteAPipelineAlike);
      case "killed-script" ->
          run(seed, new ColdScriptsTest(), ColdScriptsTest::aKilledScriptLeavesTheColdValues);
      case "rot" -> run(seed, new ColdFaultsTest(), test -> test.noClientGetsADamagedValue(true));
      default -> throw new IllegalArgumentException("no scenario " + name);
    };
  }

  private static <T extends TierScenario> @Nullable String run(long seed, T test, Consumer<T> run) {
    test.seed = seed;
    try {
      run.accept(test);
      return null;
    } catch (AssertionError | SimFailure failed) {
      return String.valueOf(failed.getMessage()).lines().findFirst().orElse("");
    } finally {
      test.world.close();
    }
  }
}
