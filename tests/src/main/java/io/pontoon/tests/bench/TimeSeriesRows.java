package io.pontoon.tests.bench;

import static io.pontoon.tests.bench.NewerTypes.RANDOM;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Postgres;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The {@link NewerTypes} benchmarks for time series. */
@NullMarked
final class TimeSeriesRows {
  private static final int BUCKETS = 1_000;
  private static final int BATCH = 500;
  private static final long INTERVAL_MILLIS = 1_000;

  private TimeSeriesRows() {}

  /**
   * Compares TS.ADD with XADD. Both take their timestamp from the server, and are spread over
   * 10,000 keys.
   */
  static void add(Run run, Cluster cluster) throws Exception {

    RedisBenchmark client = cluster.benchmark();
    String options = NewerTypes.PIPELINED + " -r 10000";
    String[] sample = {"TS.ADD", "t" + RANDOM, "*", "21.5", "DUPLICATE_POLICY", "LAST"};
    NewerTypes.report(
        run,
        "TS.ADD and XADD, 50 pipelines of 16",
        0.8,
        NewerTypes.rounds(
            run,
            List.of(
                NewerTypes.side(run, client, options, sample),
                NewerTypes.side(run, client, options, "XADD", "x" + RANDOM, "*", "value", "21.5")),
            List.of()));
  }

  /**
   * Measures range queries on a series with one sample per second. The values form a wave, rounded
   * to two decimals.
   */
  static void range(Run run, Cluster cluster) throws Exception {
    int count = run.scaled(1_000) * BUCKETS;
    long bucket = count / BUCKETS * INTERVAL_MILLIS;
    try (Postgres postgres = Search.postgres(run)) {
      fill(cluster, count);
      double bytes =
          Double.parseDouble(cluster.call("MEMORY", "USAGE", "t", "SAMPLES", "0").getFirst())
              / count;
      run.report("bytes of a sample", "%.2f".formatted(bytes), "at most 3", bytes <= 3);
      if (postgres == null) {
        run.log("without --postgres, the averages are not measured");
        return;
      }
      postgres.execute(
          """
          CREATE TABLE samples (time bigint PRIMARY KEY, value float8);
          INSERT INTO samples SELECT i::bigint * %d, round(2000 + 500 * sin(i / 500.0)) / 100
            FROM generate_series(0, %d) i;
          VACUUM ANALYZE;
          """
              .formatted(INTERVAL_MILLIS, count - 1));
      String query =
          "SELECT time / %d, avg(value) FROM samples WHERE time >= 0 GROUP BY 1 ORDER BY 1;"
              .formatted(bucket);
      String[] range = {"TS.RANGE", "t", "-", "+", "AGGREGATION", "avg", "" + bucket};
      NewerTypes.report(
          run,
          "%,d samples into %,d averages, and PostgreSQL".formatted(count, BUCKETS),
          1,
          NewerTypes.rounds(
              run,
              List.of(NewerTypes.side(run, cluster.benchmark(), "-c 1", range)),
              List.of(() -> postgres.rate(query, 1, run.decimal("seconds")))));
    }
  }

  private static void fill(Cluster cluster, int count) throws IOException {
    cluster.call("TS.CREATE", "t");
    Load.Source batch =
        request -> {
          List<String> words = new ArrayList<>(List.of("TS.MADD"));
          for (long i = request.number() * BATCH; i < (request.number() + 1) * BATCH; i++) {
            double value = Math.rint(2000 + 500 * Math.sin(i / 500.0)) / 100;
            words.addAll(List.of("t", "" + i * INTERVAL_MILLIS, "" + value));
          }
          request.add(words.toArray(String[]::new));
        };
    Load load = Load.to(cluster.port).requests(count / BATCH).start(batch).join();
    if (load.errors() > 0) {
      throw new IOException("a command has failed" + load.firstError());
    }
  }
}
