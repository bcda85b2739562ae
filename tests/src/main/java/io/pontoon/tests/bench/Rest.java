package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Workload;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The workload {@code rest}. */
@NullMarked
final class Rest {
  static final Workload WORKLOAD =
      new Workload(
          "rest",
          "seconds=10 nodes=3 shards=6",
          """
          GET over REST beside GET over RESP; needs wrk
          50 connections read one 64-byte value without pipelining, by redis-benchmark and by
          wrk. Each has one client thread, and a warm-up run of the same length.
          """,
          Rest::measure);

  private static final Pattern METRICS = Pattern.compile("(?m)^metrics: (.*)/metrics$");
  private static final Pattern RATE = Pattern.compile("Requests/sec:\\s*([\\d.]+)");

  private Rest() {}

  private static void measure(Run run) throws Exception {
    int seconds = run.number("seconds");
    try (Cluster cluster =
        new Cluster(run, "", "--nodes", run.text("nodes"), "--shards", run.text("shards"))) {
      cluster.call("SET", "bench", "0".repeat(64));
      RedisBenchmark benchmark = cluster.benchmark();
      double resp = benchmark.run(20_000, "-c 50", "GET", "bench").rate();
      for (int round = 0; round < 2; round++) {
        resp = benchmark.run((int) (resp * seconds), "-c 50", "GET", "bench").rate();
      }
      String url =
          METRICS.matcher(cluster.log("router1")).results().toList().getLast().group(1)
              + "/api/v1/get/bench";
      wrk(url, seconds);
      double rest = wrk(url, seconds);
      run.print("RESP GET: %.0f requests/s".formatted(resp));
      run.print("REST GET: %.0f requests/s (%.0f%% of RESP)".formatted(rest, 100 * rest / resp));
    }
  }

  private static double wrk(String url, int seconds) throws IOException, InterruptedException {
    String output =
        Processes.output("wrk", "-t1", "-c50", "-d" + seconds + "s", "--timeout", "10s", url);
    Matcher rate = RATE.matcher(output);
    if (!rate.find() || output.contains("Non-2xx") || output.contains("Socket errors")) {
      throw new IOException("wrk has seen errors: " + output);
    }
    return Double.parseDouble(rate.group(1));
  }
}
