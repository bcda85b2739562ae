package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;

/** The workload {@code newer-types}. Each family of types has its rows in a class of its own. */
@NullMarked
final class NewerTypes {
  static final Workload WORKLOAD =
      new Workload(
          "newer-types",
          "rows= rounds=5 seconds=1.5 scale=1 redis= postgres=",
          """
          the types that came with Redis 8, with their targets, in about a minute for each row
          --rows names some rows, separated by commas; an unknown name lists them. The two sides of a row
          take turns for --rounds of --seconds each, after a warm-up; rates are medians. --scale multiplies
          the amount of data. --redis and --postgres name the directories in which the peers are installed.
          """,
          NewerTypes::measure);

  static final String RANDOM = "__rand_int__";
  static final String PIPELINED = "-c 50 -P 16";

  private NewerTypes() {}

  private static Map<String, Workload.Body> rows() {
    Map<String, Workload.Body> rows = new TreeMap<>();
    rows.put("array-reads", ArrayRows::reads);
    rows.put("array-writes", ArrayRows::writes);
    rows.put("vsim-bin", run -> VectorSetRows.similar(run, "BIN"));
    rows.put("vsim-f32", run -> VectorSetRows.similar(run, "NOQUANT"));
    rows.put("vsim-q8", run -> VectorSetRows.similar(run, "Q8"));
    rows.put("sketches", SketchRows::updates);
    rows.put("ts-add", TimeSeriesRows::add);
    rows.put("ts-range", TimeSeriesRows::range);
    return rows;
  }

  private static void measure(Run run) throws Exception {
    Map<String, Workload.Body> rows = rows();
    if (!run.text("rows").isEmpty()) {
      List<String> chosen = List.of(run.text("rows").strip().split("[ ,]+", -1));
      if (!rows.keySet().containsAll(chosen)) {
        run.fail("the rows are " + rows.keySet());
        return;
      }
      rows.keySet().retainAll(chosen);
    }
    run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
    for (Workload.Body row : rows.values()) {
      row.run(run);
    }
  }

  /** Three nodes, six groups and a router. */
  static Cluster cluster(Run run) throws Exception {
    return new Cluster(run, "", "--nodes", "3", "--shards", "6");
  }

  /** Measures a rate. Each call runs about {@code --seconds}, judging by the call before. */
  static Callable<Double> side(Run run, RedisBenchmark client, String options, String... command) {
    double[] rate = {100};
    return () -> {
      int requests = (int) Math.max(10, rate[0] * run.decimal("seconds"));
      rate[0] = client.run(requests, options, command).rate();
      return rate[0];
    };
  }

  /** Reports the ratio of two rates, which must reach {@code least}. */
  static void compare(
      Run run, String name, double least, Callable<Double> first, Callable<Double> second)
      throws Exception {
    Documents.Rates rates = Documents.alternate(4, run.number("rounds"), first, second);
    run.report(name, rates.toString(), "at least " + least, rates.ratio() >= least);
  }
}
