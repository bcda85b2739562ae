package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The workload {@code newer-types}. Each family of data types has its benchmarks in a separate
 * class.
 */
@NullMarked
final class NewerTypes {
  static final Workload WORKLOAD =
      new Workload(
          "newer-types",
          "rows= rounds=5 seconds=1 warm-up=6 scale=1 redis= postgres=",
          """
          the types that came with Redis 8, with their targets, in about seven minutes
          --rows names some rows, separated by commas; an unknown name lists them. All rows share three
          nodes with six groups and a router. The sides of a row take turns, first for --warm-up seconds
          each, then for --rounds of --seconds each; rates are medians. --scale multiplies the amount of
          data. --redis and --postgres name the directories in which the peers are installed.
          """,
          NewerTypes::measure);

  static final String RANDOM = "__rand_int__";
  static final String PIPELINED = "-c 50 -P 16";

  /** The warm-up of a new cluster before its first benchmark, in multiples of {@code --warm-up}. */
  private static final int FIRST_WARM_UPS = 4;

  /**
   * The maximum factor by which the number of requests grows from one run to the next. That number
   * is estimated from the previous run's rate, which is unreliable if the run was short.
   */
  private static final int GROWTH_MAX = 30;

  private interface Row {
    void measure(Run run, Cluster cluster) throws Exception;
  }

  private NewerTypes() {}

  private static Map<String, Row> rows() {
    Map<String, Row> rows = new TreeMap<>();
    rows.put("array-reads", ArrayRows::reads);
    rows.put("array-writes", ArrayRows::writes);
    rows.put("vsim-bin", (run, cluster) -> VectorSetRows.similar(run, cluster, "BIN"));
    rows.put("vsim-f32", (run, cluster) -> VectorSetRows.similar(run, cluster, "NOQUANT"));
    rows.put("vsim-q8", (run, cluster) -> VectorSetRows.similar(run, cluster, "Q8"));
    rows.put("sketches", SketchRows::updates);
    rows.put("ts-add", TimeSeriesRows::add);
    rows.put("ts-range", TimeSeriesRows::range);
    return rows;
  }

  private static void measure(Run run) throws Exception {
    Map<String, Row> rows = rows();
    if (!run.keepNamedRows(rows.keySet())) {
      return;
    }
    run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
    try (Cluster cluster = new Cluster(run, "", "--nodes", "3", "--shards", "6")) {
      String options = PIPELINED + " -r 100000";
      repeat(
          FIRST_WARM_UPS * run.decimal("warm-up"),
          List.of(
              side(run, cluster.benchmark(), options, "SET", RANDOM, "value"),
              side(run, cluster.benchmark(), options, "GET", RANDOM)));
      for (Row row : rows.values()) {
        cluster.call("FLUSHALL");
        row.measure(run, cluster);
      }
    }
  }

  /**
   * Returns a function that measures a command's rate. Each call runs for about {@code --seconds},
   * estimated from the previous call.
   */
  static Callable<Double> side(Run run, RedisBenchmark client, String options, String... command) {
    double[] requests = {100};
    return () -> {
      double rate = client.run((int) requests[0], options, command).rate();
      requests[0] = Math.clamp(rate * run.decimal("seconds"), 10, GROWTH_MAX * requests[0]);
      return rate;
    };
  }

  private static void repeat(double seconds, List<Callable<Double>> sides) throws Exception {
    for (double end = Run.seconds() + seconds; Run.seconds() < end; ) {
      for (Callable<Double> side : sides) {
        side.call();
      }
    }
  }

  /**
   * Measures all rates in several rounds, and returns one list for each entry of {@code ours} and
   * then of {@code peers}. Pontoon's commands warm up together, because a new command makes the JIT
   * compilers discard shared code. The other servers run briefly first, only to calibrate the
   * number of requests.
   */
  static List<List<Double>> rounds(
      Run run, List<Callable<Double>> ours, List<Callable<Double>> peers) throws Exception {
    repeat(ours.size() * run.decimal("warm-up"), ours);
    for (Callable<Double> peer : peers) {
      repeat(run.decimal("seconds"), List.of(peer));
    }
    List<Callable<Double>> sides = Stream.concat(ours.stream(), peers.stream()).toList();
    List<List<Double>> rates = new ArrayList<>();
    sides.forEach(_ -> rates.add(new ArrayList<>()));
    for (int round = 0; round < run.number("rounds"); round++) {
      for (int i = 0; i < sides.size(); i++) {
        rates.get(i).add(sides.get(i).call());
      }
    }
    return rates;
  }

  /**
   * Reports the rate of the first of {@code sides} divided by that of the last. The target is a
   * ratio of at least {@code least}.
   */
  static void report(Run run, String name, double least, List<List<Double>> sides) {
    Documents.Rates rates = new Documents.Rates(sides.getFirst(), sides.getLast());
    run.report(name, rates.toString(), "at least " + least, rates.ratio() >= least);
  }
}
