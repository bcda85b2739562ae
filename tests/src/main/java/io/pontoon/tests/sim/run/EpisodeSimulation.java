package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.sim.oracle.CommandCounts;
import io.pontoon.tests.sim.search.EpisodeWork;
import io.pontoon.tests.sim.work.AddressRepair;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Worlds with only the clients of {@link EpisodeWork}, which hardly pause. */
@NullMarked
public final class EpisodeSimulation {
  private static final int SHARDS = 3;
  private static final long START_NANOS = 1_000_000_000;
  private static final long PAUSE_NANOS = 10_000_000;

  /** The keys of the first episodes, whose slots the faults target. */
  private static final List<String> KEYS =
      IntStream.range(1, 30).mapToObj(i -> "episode" + i + "/d:1").toList();

  private EpisodeSimulation() {}

  /** See {@link Simulation#run(long, String, int)}. */
  public static @Nullable String run(long seed, String faults, int seconds) {
    try {
      run(CommandSimulation.plan(seed, SHARDS, faults, seconds));
      return null;
    } catch (SimFailure failure) {
      return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
  }

  /** Runs a world, and throws a {@link SimFailure} if a check fails. */
  public static CommandCounts run(Plan plan) {
    SimWorld world = new SimWorld(plan, new Trace(false));
    try {
      CommandCounts counts = new CommandCounts();
      EpisodeWork work = new EpisodeWork(world, counts, PAUSE_NANOS);
      world.aimFaultsAt(List::of, () -> KEYS);
      world.start();
      world.after(START_NANOS, work::start);
      world.nemesis().begin(plan.faults());
      world.until(plan.safetyNanos());
      world.nemesis().heal();
      new AddressRepair(world).start();
      work.finish();
      return counts;
    } finally {
      world.close();
    }
  }
}
