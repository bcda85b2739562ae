package io.pontoon.tests.sim.run;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.ops.cli.Verb;
import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.scale.ScaleCluster;
import io.pontoon.tests.scale.ScaleModel;
import io.pontoon.tests.scale.ScaleReport;
import io.pontoon.tests.scale.ScaleRun;
import io.pontoon.tests.sim.Plan;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.together.Spread;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code pontoon simulate}: as many worlds as wished, each from a seed. */
@Command(
    name = "simulate",
    description =
        "Run simulated clusters, each in one thread, with random faults from a seed, and check"
            + " Pontoon's guarantees. Each seed draws its own faults, cluster and clients, unless"
            + " an option for one of these is given; then the others have their defaults.",
    mixinStandardHelpOptions = true)
public final class SimulateCommand implements Verb, Callable<Integer> {
  private static final int SHRINKING_RUNS = 300;
  private static final int STACK_FRAMES = 12;
  private static final int SCALE_NODES_MIN = 6;
  private static final int SCALE_NODES_MAX = 1_000;
  private static final long PROGRESS_MILLIS = 2_000;

  /** A mixed run with so many simulated minutes must reach every rare event. */
  private static final int LONG_RUN_MINUTES = 500;

  /** The options that describe a world. Without any of them each seed draws its own. */
  private static final List<String> WORLD_OPTIONS =
      List.of(
          "--faults",
          "--nodes",
          "--routers",
          "--clients",
          "--groups",
          "--levels",
          "--clients-of-nodes",
          "--several-keys",
          "--workers",
          "--pipelines",
          "--pipeline-order");

  @Option(
      names = "--seeds",
      defaultValue = "100",
      description = "simulations to run, one per seed; default 100")
  private long seeds;

  @Option(
      names = "--minutes",
      defaultValue = "0",
      description = "simulated minutes of faults in each; 0, the default: random, below one")
  private double minutes;

  @Option(names = "--seed", description = "the first seed; default: from the clock")
  private Long seed;

  @Option(
      names = "--faults",
      defaultValue = "all",
      description = "comma-separated fault names, all, or none; default all")
  private String faults;

  @Option(names = "--nodes", defaultValue = "5", description = "nodes in each cluster; default 5")
  private int nodes;

  @Option(
      names = "--routers",
      defaultValue = "2",
      description = "routers in each cluster; default 2")
  private int routers;

  @Option(
      names = "--clients",
      defaultValue = "12",
      description = "clients in each cluster; default 12")
  private int clients;

  @Option(
      names = "--groups",
      defaultValue = "4",
      description = "groups, including the meta group; default 4")
  private int groups;

  @Option(names = "--levels", description = "some clients choose their read consistency")
  private boolean levels;

  @Option(names = "--clients-of-nodes", description = "nodes also accept clients directly")
  private boolean clientsOfNodes;

  @Option(
      names = "--several-keys",
      paramLabel = "WHERE",
      defaultValue = "none",
      description =
          "additional clients use multi-key commands and transactions: one-slot, all-groups or"
              + " scripts; default none")
  private String severalKeys;

  @Option(
      names = "--workers",
      defaultValue = "8",
      description = "additional clients that send blocking commands and give up; default 8")
  private int workers;

  @Option(
      names = "--pipelines",
      description = "additional clients send pipelines of commands, scripts and transactions")
  private boolean pipelines;

  @Option(
      names = "--pipeline-order",
      paramLabel = "ORDER",
      arity = "0..1",
      fallbackValue = "acknowledged",
      description =
          "like --pipelines, and which commands of a connection must keep their order: per-key,"
              + " acknowledged or executed; default acknowledged")
  private String pipelineOrder;

  @Option(
      names = "--keep-going",
      description =
          "run all seeds, print every failure and count each kind; do not shrink, and write"
              + " traces only with --trace")
  private boolean keepGoing;

  @Option(names = "--no-shrink", description = "write a failed run's trace with all its faults")
  private boolean noShrink;

  @Option(
      names = "--shrink-minutes",
      defaultValue = "10",
      description = "time limit for minimizing a failed run's faults; default 10")
  private double shrinkMinutes;

  @Option(
      names = "--threads",
      defaultValue = "0",
      description = "simulations that run in parallel; default: one for each processor")
  private int threads;

  @Option(
      names = "--trace",
      defaultValue = ".",
      description = "directory for the trace of a failed run; default: the current one")
  private Path traces;

  @Option(
      names = "--scale",
      paramLabel = "NODES",
      arity = "0..1",
      split = ",",
      fallbackValue = "30,100,1000",
      description =
          "instead of faults: count messages, bytes, sockets and rounds in clusters of these sizes,"
              + " with ten groups a node. Replicas are modelled; up to 30 nodes the full code runs"
              + " too; default 30,100,1000")
  private List<Integer> scale;

  @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

  private final Clock clock = Clock.system();
  private PrintWriter out;
  private final RunTotals totals = new RunTotals();
  private LongFunction<Settings> settingsOf;

  /** Progress names these seeds, so that an interrupted run shows which have ended. */
  private final SortedSet<Long> running = new TreeSet<>();

  @Override
  public Integer call() throws Exception {
    out = spec.commandLine().getOut();
    if (scale != null) {
      return runScale();
    }
    Settings given = settings();
    boolean mixed =
        WORLD_OPTIONS.stream().noneMatch(spec.commandLine().getParseResult()::hasMatchedOption);
    settingsOf = each -> mixed ? MixedSettings.draw(each, given.safetyNanos()) : given;
    quiet();
    long first = seed != null ? seed : clock.wallMillis() * 1_000;
    out.printf(
        "%d worlds from seed %d: %s%n",
        seeds, first, mixed ? "each with its own options" : MixedSettings.arguments(given));
    long began = clock.monotonicNanos();
    Simulation.Outcome failed = runAll(first, began);
    progress(began);
    if (failed == null) {
      boolean isLong = mixed && totals.simulatedMinutes() >= LONG_RUN_MINUTES;
      return totals.report(out, isLong) ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }
    totals.reportOracle(out);
    tell(failed, settingsOf.apply(failed.seed()));
    return CommandLine.ExitCode.SOFTWARE;
  }

  private int runScale() {
    if (scale.stream().anyMatch(size -> size < SCALE_NODES_MIN || size > SCALE_NODES_MAX)) {
      throw new ParameterException(
          spec.commandLine(),
          "--scale takes " + SCALE_NODES_MIN + " to " + SCALE_NODES_MAX + " nodes");
    }
    quiet();
    long used = seed != null ? seed : 1;
    ScaleReport report = new ScaleReport();
    for (int size : scale) {
      out.printf("%d nodes, %d groups, seed %d%n", size, size * ScaleCluster.GROUPS_PER_NODE, used);
      out.flush();
      if (size <= FullCluster.NODES_MAX) {
        report.add("full " + size, ScaleRun.of(new FullCluster(size, used)));
      }
      report.add("model " + size, ScaleRun.of(new ScaleModel(size, used)));
    }
    report.print(out);
    return CommandLine.ExitCode.OK;
  }

  private Settings settings() {
    if (nodes < 1
        || nodes > FullCluster.NODES_MAX
        || routers < 1
        || clients < 1
        || groups < 2
        || seeds < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "there must be 1 to "
              + FullCluster.NODES_MAX
              + " nodes, at least 2 groups, and at least 1 of the others");
    }
    if (workers < 0 || workers > 1_000) {
      throw new ParameterException(spec.commandLine(), "there must be 0 to 1000 workers");
    }
    try {
      long nanos = (long) (minutes * 60e9);
      return new Settings(
          nodes,
          routers,
          clients,
          groups,
          nanos,
          FaultKind.parse(faults),
          levels,
          clientsOfNodes,
          true,
          Spread.parse(severalKeys),
          workers,
          order());
    } catch (IllegalArgumentException unknown) {
      throw new ParameterException(spec.commandLine(), unknown.getMessage());
    }
  }

  private ConnectionOrder order() {
    if (pipelineOrder != null) {
      return ConnectionOrder.parse(pipelineOrder);
    }
    return pipelines ? ConnectionOrder.ACKNOWLEDGED : ConnectionOrder.NONE;
  }

  /** What nodes and routers log speaks of simulated machines; the trace holds what matters. */
  private static void quiet() {
    if (LoggerFactory.getLogger("ROOT") instanceof ch.qos.logback.classic.Logger root) {
      root.setLevel(ch.qos.logback.classic.Level.OFF);
    }
  }

  /** Returns the first world that failed; null when none did. */
  private Simulation.Outcome runAll(long first, long began)
      throws InterruptedException, ExecutionException, StartupException {
    int parallel = threads > 0 ? threads : Runtime.getRuntime().availableProcessors();
    ExecutorService pool = Executors.newFixedThreadPool(parallel);
    CompletionService<Simulation.Outcome> worlds = new ExecutorCompletionService<>(pool);
    try {
      long next = first;
      long last = first + seeds;
      for (int i = 0; i < parallel && next < last; i++) {
        submit(worlds, next++);
      }
      long told = began;
      while (totals.worlds() < seeds) {
        Future<Simulation.Outcome> ended = worlds.poll(PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
        if (ended != null) {
          Simulation.Outcome outcome = ended.get();
          totals.add(outcome);
          running.remove(outcome.seed());
          if (outcome.failed()) {
            report(outcome);
            if (!keepGoing) {
              return outcome;
            }
            if (spec.commandLine().getParseResult().hasMatchedOption("--trace")) {
              writeUnshrunk(outcome);
            }
          }
          if (next < last) {
            submit(worlds, next++);
          }
        }
        if (clock.monotonicNanos() - told > PROGRESS_MILLIS * 1_000_000) {
          told = clock.monotonicNanos();
          progress(began);
        }
      }
      return null;
    } finally {
      pool.shutdownNow();
    }
  }

  private void submit(CompletionService<Simulation.Outcome> worlds, long each) {
    running.add(each);
    worlds.submit(() -> Simulation.run(each, settingsOf.apply(each)));
  }

  private void progress(long began) {
    String sums = totals.progress(seeds, (clock.monotonicNanos() - began) / 1e9);
    out.println(running.isEmpty() ? sums : sums + "; running " + running);
    out.flush();
  }

  private void report(Simulation.Outcome failed) {

    out.println("seed " + failed.seed() + " failed: " + failed.cause().getMessage());
    if (failed.cause().kind().equals("broken")) {
      Arrays.stream(failed.cause().getCause().getStackTrace())
          .limit(STACK_FRAMES)
          .forEach(frame -> out.println("    at " + frame));
    }
    out.println("again: " + again(failed.seed()));
    out.flush();
    Plan plan = Plan.draw(failed.seed(), settingsOf.apply(failed.seed()));
    out.println("data: " + Simulation.dataAfterFailure(plan, _ -> {}));
    out.flush();
  }

  private void writeUnshrunk(Simulation.Outcome failed) throws StartupException {
    Simulation.Outcome shown =
        Simulation.run(failed.seed(), settingsOf.apply(failed.seed()), failed.faults(), true);
    out.println("trace: " + write(failed, failed.faults(), shown));
    out.flush();
  }

  private void tell(Simulation.Outcome failed, Settings settings) throws StartupException {
    if (noShrink) {
      writeUnshrunk(failed);
      return;
    }
    out.println("shrinking its " + failed.faults().size() + " faults");
    out.flush();
    Shrinker<Fault> shrinker = Shrinker.of(failed, settings, SHRINKING_RUNS);
    long deadline = clock.monotonicNanos() + (long) (shrinkMinutes * 60e9);
    List<Fault> minimal =
        shrinker.shrink(
            failed.faults(),
            left -> {
              out.println("  " + left + " faults left after " + shrinker.runs() + " worlds");
              out.flush();
              return clock.monotonicNanos() - deadline < 0;
            });
    Simulation.Outcome shown = Simulation.run(failed.seed(), settings, minimal, true);
    out.println(minimal.size() + " faults are enough, found in " + shrinker.runs() + " worlds:");
    minimal.forEach(fault -> out.println("  " + fault));
    out.println("with them: " + shown.failure());
    out.println("trace: " + write(failed, minimal, shown));
    out.flush();
  }

  private String again(long failed) {
    return String.format(
        Locale.ROOT,
        "pontoon simulate --seeds 1 --seed %d --minutes %s %s",
        failed,
        minutes,
        MixedSettings.arguments(settingsOf.apply(failed)));
  }

  private Path write(Simulation.Outcome failed, List<Fault> minimal, Simulation.Outcome shown)
      throws StartupException {
    List<String> lines = new ArrayList<>();
    lines.add("# " + again(failed.seed()));
    lines.add("# " + failed.failure().lines().findFirst().orElse(""));
    minimal.forEach(fault -> lines.add("# " + fault));
    lines.addAll(shown.trace());
    Path file = traces.resolve("simulate-" + failed.seed() + ".trace");
    try {
      Files.createDirectories(traces.toAbsolutePath());
      return Files.write(file, lines);
    } catch (IOException e) {
      throw new StartupException("cannot write " + file + ": " + e.getMessage(), e);
    }
  }
}
