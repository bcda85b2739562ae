package io.pontoon.tests.sim.run;

import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The same as {@link Simulation}, in worlds whose clients send pipelines: {@link PipelineWork}. */
@NullMarked
public final class PipelineSimulation {
  private static final int SHARDS = 3;

  private PipelineSimulation() {}

  /** See {@link Simulation#run(long, String, int)}. */
  public static @Nullable String run(long seed, String faults, int seconds) {
    return Simulation.run(seed, settings(SHARDS, faults, seconds)).failure();
  }

  public static Settings settings(int shards, String faults, int seconds) {
    return new Settings(3, 2, 1, 1 + shards, seconds * 1_000_000_000L, FaultKind.parse(faults))
        .withPipelines(ConnectionOrder.ACKNOWLEDGED);
  }
}
