package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.sim.oracle.CommandCounts;
import io.pontoon.tests.sim.oracle.CommandWork;
import io.pontoon.tests.sim.work.AddressRepair;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Simulations with only the clients of {@link CommandWork}. Their rounds run without pauses, and
 * use {@code FLUSHALL} even during faults.
 */
@NullMarked
public final class CommandSimulation {
  private static final int SHARDS = 3;
  private static final long START_NANOS = 1_500_000_000;

  private CommandSimulation() {}

  /** See {@link Simulation#run(long, String, int)}. */
  public static @Nullable String run(long seed, String faults, int seconds) {
    return failure(plan(seed, SHARDS, faults, seconds), _ -> {});
  }

  /** Like {@link CommandSimulation}, but every round copies large values. */
  public static final class OfPages {
    private OfPages() {}

    /** See {@link Simulation#run(long, String, int)}. */
    public static @Nullable String run(long seed, String faults, int seconds) {
      return failure(plan(seed, SHARDS, faults, seconds), CommandWork::concentrateOnPages);
    }
  }

  private static @Nullable String failure(Plan plan, Consumer<CommandWork> prepare) {
    try {
      run(plan, new Trace(false), prepare);
      return null;
    } catch (SimFailure failure) {
      return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
  }

  /**
   * Plans a simulation. As in {@link PipelineSimulation}, most plans have few of the faults that
   * allow a pipeline to be reordered.
   */
  public static Plan plan(long seed, int shards, String faults, int seconds) {
    return Plan.draw(seed, PipelineSimulation.settings(shards, faults, seconds));
  }

  /** Runs a world, and throws a {@link SimFailure} if a check fails. */
  public static CommandCounts run(Plan plan, Trace trace) {
    return run(plan, trace, _ -> {});
  }

  private static CommandCounts run(Plan plan, Trace trace, Consumer<CommandWork> prepare) {
    SimWorld world = new SimWorld(plan, trace);
    try {
      CommandWork work = new CommandWork(world, true);
      prepare.accept(work);
      world.aimFaultsAt(List::of, () -> CommandWork.KEYS);
      world.start();
      world.after(START_NANOS, work::start);
      world.nemesis().begin(plan.faults());
      world.until(plan.safetyNanos());
      world.nemesis().heal();
      new AddressRepair(world).start();
      work.check();
      world.watch().checkEqual();
      return work.counts();
    } finally {
      world.close();
    }
  }
}
