package io.pontoon.tests.bench.stages;

import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import io.pontoon.tests.bench.stages.OneThreadCluster.Costs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;

/** The options and the table of the workload {@code stages}. */
@NullMarked
public final class StageCosts {
  public static final Workload WORKLOAD =
      new Workload(
          "stages",
          "rows=rate-limiter,redlock,mixed groups=1,6,24 before= runs=1 rounds=21 operations=2000"
              + " warm-up=40 jvm=",
          """
          processor time and allocation of the router, the leader and the followers
          The real router and three real nodes run on one thread, in virtual time, without sockets and with
          their files in /dev/shm. One node leads all groups. In a round, a JVM executes --operations of each
          row with each number of --groups. --warm-up rounds precede the --rounds that are measured.
          --before names a built checkout, whose JVM takes turns with this one, so that both see the same
          noise. The JIT compiler's decisions differ between JVMs, so --runs repeats everything in new ones.
          A figure is the median of the rounds; the table has the median and the range of the runs.
          --jvm gives further options to this checkout's JVM only.
          --rows names some of these, separated by commas. The first four resemble those of apps.sh.
            rate-limiter, redlock, mixed    50 callers on one connection
            multi-brpop, set                50 connections
            set-16, get-16, arset-16, arget-16    50 connections with pipelines of 16
          """,
          StageCosts::measure);

  private record Row(Traffic traffic, int groups) {}

  /** A row's costs in one round. The references are of the first row and of the other build. */
  private record Round(Costs own, Costs fewestGroups, Costs before) {}

  private final Run run;
  private final int operations;

  /** For each row, the rounds of each run. */
  private final Map<Row, List<List<Round>>> results = new LinkedHashMap<>();

  private StageCosts(Run run) {
    this.run = run;
    this.operations = run.number("operations");
    for (String label : run.text("rows").split("[ ,]+", -1)) {
      for (int groups : run.numbers("groups")) {
        results.put(new Row(Traffic.of(label), groups), new ArrayList<>());
      }
    }
  }

  private static void measure(Run run) throws Exception {
    StageCosts costs = new StageCosts(run);
    Path home = Path.of(run.launcher, "../..").normalize();
    for (int i = 0; i < run.number("runs"); i++) {
      try (StageJvm own = new StageJvm(home, home, run.text("jvm"))) {
        if (run.text("before").isEmpty()) {
          costs.measureRun(List.of(own));
        } else {
          try (StageJvm before = new StageJvm(Path.of(run.text("before")), home, "")) {
            costs.measureRun(List.of(own, before));
          }
        }
      }
    }
    costs.print();
  }

  private void measureRun(List<StageJvm> jvms) throws IOException {
    warmUp(jvms);
    results.values().forEach(runs -> runs.add(new ArrayList<>()));
    for (int round = 0; round < run.number("rounds"); round++) {
      Map<Traffic, Costs> fewestGroups = new LinkedHashMap<>();
      for (Map.Entry<Row, List<List<Round>>> result : results.entrySet()) {
        Row row = result.getKey();
        List<Costs> costs = new ArrayList<>();
        for (StageJvm jvm : round % 2 == 0 ? jvms : jvms.reversed()) {
          jvm.start(row.traffic, row.groups, operations);
          costs.add(jvm.await());
        }
        List<Costs> ordered = round % 2 == 0 ? costs : costs.reversed();
        Costs reference = fewestGroups.computeIfAbsent(row.traffic, _ -> ordered.getFirst());
        result
            .getValue()
            .getLast()
            .add(new Round(ordered.getFirst(), reference, ordered.getLast()));
      }
    }
  }

  /** The JVMs execute the same operations at the same time, so their data stays the same. */
  private void warmUp(List<StageJvm> jvms) throws IOException {
    for (int round = 0; round < run.number("warm-up"); round++) {
      for (Row row : results.keySet()) {
        for (StageJvm jvm : jvms) {
          jvm.start(row.traffic, row.groups, operations);
        }
        for (StageJvm jvm : jvms) {
          jvm.await();
        }
      }
    }
  }

  private void print() {
    run.print(
        "| workload | groups | µs/op | router | leader | two followers | bytes/op"
            + " | speed against the first row | against before |");
    run.print("| --- ".repeat(9) + "|");
    results.forEach((row, runs) ->
        run.print(
            "| %s | %d | %.1f | %.1f | %.1f | %.1f | %,.0f | %s | %s |"
                .formatted(
                    row.traffic.label(),
                    row.groups,
                    median(runs, round -> round.own.nanos() / 1e3 / count(row)),
                    median(runs, round -> round.own.routerNanos() / 1e3 / count(row)),
                    median(runs, round -> round.own.leaderNanos() / 1e3 / count(row)),
                    median(runs, round -> round.own.followerNanos() / 1e3 / count(row)),
                    median(runs, round -> (double) round.own.bytes() / count(row)),
                    ratio(runs, round -> speed(round.own, round.fewestGroups)),
                    ratio(runs, round -> speed(round.own, round.before)))));
  }

  private int count(Row row) {
    return operations * row.traffic.weight();
  }

  private static double speed(Costs costs, Costs reference) {
    return (double) reference.nanos() / costs.nanos();
  }

  private static double median(List<List<Round>> runs, ToDoubleFunction<Round> figure) {
    return Run.median(runs, rounds -> Run.median(rounds, figure));
  }

  private static String ratio(List<List<Round>> runs, ToDoubleFunction<Round> figure) {
    DoubleSummaryStatistics range =
        runs.stream().mapToDouble(rounds -> Run.median(rounds, figure)).summaryStatistics();
    String median = "%.3f".formatted(median(runs, figure));
    return runs.size() == 1
        ? median
        : median + " (%.3f–%.3f)".formatted(range.getMin(), range.getMax());
  }
}
