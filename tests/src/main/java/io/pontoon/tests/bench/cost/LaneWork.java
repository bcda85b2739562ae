package io.pontoon.tests.bench.cost;

import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.command.Work;
import io.pontoon.tests.bench.cost.CountingStore.Cost;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The workload {@code lane-work}. */
@NullMarked
public final class LaneWork {
  public static final Workload WORKLOAD =
      new Workload(
          "lane-work",
          "elements=1000000 only=.* cluster-version=" + ClusterVersion.CURRENT,
          """
          the processor time for each step of counted work, with each command's most expensive input
          One thread executes the cases of expensive-inputs.txt on a store, without a server, after
          a warm-up with smaller inputs. Each row has the processor time, the longest part of it
          without a report of progress, the counted steps, the time for one step, and its ratio to
          the median. A case above ten times the median is repeated twice, and fails the run if its
          best time still is. --only takes a regular expression that selects cases.
          """,
          LaneWork::measure);

  private static final int RATIO_MAX = 10;
  private static final int REPEATS = 2;
  private static final int WARM_UP_DIVISOR = 20;
  private static final int SHOWN_MAX = 110;

  private record Row(ExpensiveInput input, Cost cost) {
    double nanosOfStep() {
      return (double) cost.nanos() / (cost.steps() + Work.STEPS_OF_COMMAND);
    }
  }

  private LaneWork() {}

  private static void measure(Run run) {
    Pattern only = Pattern.compile(run.text("only"));
    List<ExpensiveInput> inputs =
        ExpensiveInput.ALL.stream()
            .filter(each -> !each.needsCluster() && only.matcher(each.toString()).find())
            .toList();
    int version = run.number("cluster-version");
    try (CountingStore store = new CountingStore(1, version)) {
      Stage stage = new Stage(store, run.number("elements") / WARM_UP_DIVISOR);
      inputs.forEach(input -> store.measure(stage, input));
    }
    List<Row> rows = new ArrayList<>();
    try (CountingStore store = new CountingStore(1, version)) {
      Stage stage = new Stage(store, run.number("elements"));
      for (ExpensiveInput input : inputs) {
        try {
          rows.add(new Row(input, store.measure(stage, input)));
        } catch (IllegalStateException refused) {
          run.fail(input + ": " + refused.getMessage());
          stage.cleanUp(input, true);
        }
      }
      double median = Run.median(rows, Row::nanosOfStep);
      for (int i = 0; i < REPEATS; i++) {
        rows.replaceAll(
            row -> row.nanosOfStep() > RATIO_MAX * median ? repeated(store, stage, row) : row);
      }
      print(run, rows, median);
    }
  }

  private static Row repeated(CountingStore store, Stage stage, Row first) {
    Row second = new Row(first.input, store.measure(stage, first.input));
    return second.nanosOfStep() < first.nanosOfStep() ? second : first;
  }

  private static void print(Run run, List<Row> rows, double median) {
    rows.sort(Comparator.comparingDouble(Row::nanosOfStep).reversed());
    run.print("%8s %8s %11s %8s %6s".formatted("ms", "silent", "steps", "ns/step", "ratio"));
    for (Row row : rows) {
      String name = row.input.toString();
      run.print(
          "%8.1f %8.1f %11d %8.2f %6.1f  %s"
              .formatted(
                  row.cost.nanos() / 1e6,
                  row.cost.silentNanos() / 1e6,
                  row.cost.steps(),
                  row.nanosOfStep(),
                  row.nanosOfStep() / median,
                  name.substring(0, Math.min(name.length(), SHOWN_MAX))));
    }
    run.print("%d cases; the median is %.2f ns for a step".formatted(rows.size(), median));
    long above = rows.stream().filter(row -> row.nanosOfStep() > RATIO_MAX * median).count();
    if (above > 0) {
      run.fail(above + " cases exceed " + RATIO_MAX + " times the median");
    }
  }
}
