package io.pontoon.tests.sim.run;

import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.sim.oracle.CommandCounts;
import io.pontoon.tests.sim.work.WorldClients;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs worlds. Any thread; each world on the thread that runs it. */
public final class Simulation {
  private Simulation() {}

  /**
   * Runs one standard world.
   *
   * @return null when all promises held, else the first line of what was seen
   */
  public static String run(long seed) {
    return run(seed, Settings.STANDARD).failure();
  }

  /**
   * Runs one world in which these faults alone may happen: what they find, they find soon.
   *
   * @param faults by their names with commas between, see {@link FaultKind#parse}
   * @param seconds of simulated time in which they may
   * @return null when all promises held, else the first line of what was seen
   */
  public static String run(long seed, String faults, int seconds) {
    return run(seed, Settings.narrow(faults, seconds)).failure();
  }

  /**
   * What became of a world.
   *
   * @param failure null when all promises held, else one line
   * @param cause of the failure; null when there is none
   * @param faults that were drawn
   * @param struck how many of them came about
   * @param hash of everything that happened: the same for the same seed
   * @param rareEvents how often each has happened, if at all
   * @param commandCounts what the oracle has compared
   * @param trace what happened, line by line; empty unless asked for
   */
  public record Outcome(
      long seed,
      String failure,
      SimFailure cause,
      List<Fault> faults,
      int struck,
      long hash,
      long simulatedNanos,
      long commands,
      long events,
      Map<RareEvent, Long> rareEvents,
      CommandCounts commandCounts,
      List<String> trace) {
    public boolean failed() {
      return failure != null;
    }
  }

  public static Outcome run(long seed, Settings settings) {
    return run(Plan.draw(seed, settings), false);
  }

  /** The same world with these faults only. */
  public static Outcome run(long seed, Settings settings, List<Fault> faults, boolean traced) {
    return run(Plan.draw(seed, settings).with(faults), traced);
  }

  /**
   * Runs a failed world again, and says whether it has lost data. Most failures end a world before
   * its final checks.
   */
  static String dataAfterFailure(Plan plan, Consumer<WorldClients> prepare) {
    SimWorld world = new SimWorld(plan, new Trace(false));
    WorldClients clients = new WorldClients(world);
    prepare.accept(clients);
    try {
      try {
        clients.run();
      } catch (SimFailure first) {
        clients.checkDataAfter(first);
      }
      return "the final reads agree with all acknowledged writes";
    } catch (RuntimeException | AssertionError second) {
      boolean isUnknown =
          !(second instanceof SimFailure failure) || failure.kind().matches("no answer|broken");
      return (isUnknown
              ? "unknown, because the final checks cannot run: "
              : "a final check fails: ")
          + String.valueOf(second.getMessage()).lines().findFirst().orElse("");
    } finally {
      world.close();
    }
  }

  static Outcome run(Plan plan, boolean traced) {
    return run(plan, traced, clients -> {});
  }

  public static Outcome run(Plan plan, boolean traced, Consumer<WorldClients> prepare) {
    Trace trace = new Trace(traced);
    SimWorld world = new SimWorld(plan, trace);
    WorldClients clients = new WorldClients(world);
    prepare.accept(clients);
    SimFailure failure = null;
    try {
      clients.run();
    } catch (SimFailure failed) {
      failure = failed;
      trace.say(world.time(), failed::getMessage);
    } catch (RuntimeException | AssertionError broken) {
      // The archiver, restores and checkers run outside the simulated threads.
      failure = new SimFailure("broken", broken.toString(), broken);
      trace.say(world.time(), failure::getMessage);
    } finally {
      world.close();
    }
    String line = failure == null ? null : failure.getMessage().lines().findFirst().orElse("");
    return new Outcome(
        plan.seed(),
        line,
        failure,
        plan.faults(),
        world.nemesis().struck(),
        trace.hash(),
        world.time(),
        clients.commands(),
        world.turned(),
        world.coverage().counts(),
        clients.commandCounts(),
        trace.lines());
  }
}
