package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Sample;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The {@link Search} benchmarks for bulk loads, rebuilds, restarts and the memory limit. */
@NullMarked
final class SearchOutages {
  private static final int QUERIES_OF_SECOND = 50;
  private static final int INDEXES = 1000;
  private static final long MEMORY_OF_REPLICA = 6 << 20;

  interface Action {
    void run() throws Exception;
  }

  private final Run run;
  private final List<String> words;
  private final List<String> texts;

  SearchOutages(Run run) {
    this.run = run;
    SplittableRandom random = new SplittableRandom(1);
    words = random.longs(20_000, 1L << 32, 1L << 36).mapToObj(n -> Long.toString(n, 36)).toList();
    texts =
        Stream.generate(() ->
                random
                    .ints(1000, 0, words.size())
                    .mapToObj(words::get)
                    .collect(Collectors.joining(" ")))
            .limit(200)
            .toList();
  }

  void measure() throws Exception {
    if (Search.wants(run, "texts")) {
      texts();
    }
    if (Search.wants(run, "indexes")) {
      indexes();
    }
    if (Search.wants(run, "memory")) {
      memory();
    }
    if (Search.wants(run, "rolling")) {
      rollingRestart();
    }
  }

  /**
   * Sends queries at a fixed rate while the action runs, and reports their latency, counted from
   * each query's scheduled time.
   */
  static void during(Cluster cluster, String what, Load.Source query, Action action)
      throws Exception {
    Sample sample = queries(cluster, query, action);
    cluster.run.report(
        "queries during " + what,
        describe(sample),
        "p99 below 250 ms, no error",
        sample.errors() == 0 && sample.millis(0.99) < 250);
  }

  private static Sample queries(Cluster cluster, Load.Source query, Action action)
      throws Exception {
    try (Load load =
        Load.to(cluster.port)
            .connections(16)
            .rate(QUERIES_OF_SECOND, 60)
            .timedFromDue()
            .start(query)) {
      action.run();
      return load.stop().take();
    }
  }

  private static String describe(Sample sample) {
    return "%.0f s: p50 %.0f ms, p99 %.0f ms, %d errors in %d%s"
        .formatted(
            sample.seconds(),
            sample.millis(0.5),
            sample.millis(0.99),
            sample.errors(),
            sample.count(),
            sample.firstError());
  }

  private Cluster cluster() throws Exception {
    return Search.cluster(run, run.numbers("groups").getFirst());
  }

  private void writeTexts(Cluster cluster, int from, int count) throws IOException {
    Search.fill(
        cluster.port,
        count,
        100,
        (request, i) ->
            request.add("HSET", "doc:" + (from + i), "text", texts.get(i % texts.size())));
  }

  private void texts() throws Exception {
    int count = run.scaled(20_000);
    Load.Source query =
        request ->
            request.add(
                "FT.SEARCH", "idx", words.get(request.random.nextInt(words.size())), "NOCONTENT");
    try (Cluster cluster = cluster()) {
      Search.create(cluster, "text TEXT");
      queries(cluster, query, () -> writeTexts(cluster, count, 4000));
      during(
          cluster,
          "a load of %,d texts of 1,000 words".formatted(count),
          query,
          () -> writeTexts(cluster, 0, count));
      during(
          cluster,
          "FT.ALTER",
          query,
          () -> {
            cluster.call("FT.ALTER", "idx", "SCHEMA", "ADD", "tag", "TAG");
            Run.require("the new index", 200, () -> Search.reports(cluster, "indexing", 0));
          });
    }
  }

  private void indexes() throws Exception {
    String options =
        "--nodes 1 --shards "
            + run.numbers("groups").getFirst()
            + " --set lanes="
            + run.text("lanes");
    try (Cluster many =
            new Cluster(run, Path.of(run.launcher), "many", "", options.split(" ", -1));
        Cluster one = new Cluster(run, "", options.split(" ", -1))) {
      for (int i = 0; i < INDEXES; i++) {
        many.call(
            "FT.CREATE",
            i == 0 ? "idx" : "idx" + i,
            "PREFIX",
            "1",
            "doc:" + i + ":",
            "SCHEMA",
            "n",
            "NUMERIC");
      }
      Search.create(one, "n NUMERIC");
      for (Cluster cluster : List.of(many, one)) {
        Search.fill(
            cluster.port,
            run.scaled(250_000),
            100,
            (request, i) -> request.add("HSET", "doc:" + i % INDEXES + ":" + i, "n", "" + i));
      }
      Rates times =
          Rates.alternate(0, run.number("rounds"), () -> startMillis(many), () -> startMillis(one));
      run.report(
          "processor time of a start with 1,000 indexes, and with one",
          times.toString().replace("a second", "ms"),
          "at most 1.3",
          times.ratio() <= 1.3);
    }
  }

  private static double startMillis(Cluster cluster) throws Exception {
    cluster.kill(1);
    cluster.restart(1);
    Run.require(
        "the rebuild",
        100,
        () ->
            Search.reports(cluster, "indexing", 0)
                && cluster.metric(1, "search_backfill_slots") == 0);
    return 1000 * Processes.processorSeconds(cluster.pid(1));
  }

  private void memory() throws Exception {
    long limit =
        Math.round(run.decimal("scale") * MEMORY_OF_REPLICA * Math.min(3, run.number("nodes")));
    int count = run.scaled(10_000);
    Search.Writes writes =
        (request, i) ->
            request.add(
                "HSET",
                "doc:" + request.random.nextLong(),
                "text",
                texts.get(i % texts.size()).substring(0, 400));
    try (Cluster cluster = cluster()) {
      Search.create(cluster, "text TEXT");
      cluster.call("CONFIG", "SET", "maxmemory", "" + limit);
      Load.to(cluster.port)
          .requests(count / 100)
          .start(request -> IntStream.range(0, 100).forEach(i -> writes.add(request, i)))
          .join();
      reportMemory(cluster, "at OOM", limit);
      cluster.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
      Run.pause(1_000);
      Search.fill(cluster.port, count, 100, writes);
      reportMemory(cluster, "after a burst with eviction", limit);
    }
  }

  private void reportMemory(Cluster cluster, String when, long limit) throws IOException {
    Run.pause(3_000);
    Matcher used =
        Pattern.compile("used_memory:(\\d+)").matcher(cluster.call("INFO", "memory").toString());
    if (!used.find()) {
      throw new IOException("INFO lacks used_memory");
    }
    double percent = 100.0 * Long.parseLong(used.group(1)) / limit;
    run.report(
        "memory " + when,
        "%.0f %% of maxmemory".formatted(percent),
        "90 to 110 %",
        Math.abs(percent - 100) <= 10);
  }

  /**
   * Measures queries during a rolling restart, with the default command deadline. Each node
   * restarts when the previous one is ready.
   */
  private void rollingRestart() throws Exception {
    try (Cluster cluster =
        new Cluster(
            run,
            "",
            "--shards",
            "" + run.numbers("groups").getFirst(),
            "--set",
            "lanes=" + run.text("lanes"))) {
      Search.create(cluster, "tag TAG price NUMERIC SORTABLE");
      Search.fillTagged(cluster, run.scaled(1_000_000));
      Sample sample =
          queries(
              cluster,
              Search.tagAndRange("WITHCOUNT"),
              () -> {
                for (int node = 1; node <= 3; node++) {
                  cluster.restart(node);
                  int port = cluster.configuredPort("node" + node, "metrics.port");
                  Run.require("a ready node", 200, () -> isReady(port));
                }
              });
      run.report(
          "queries during a rolling restart", describe(sample), "no error", sample.errors() == 0);
    }
  }

  private static boolean isReady(int port) {
    try (InputStream _ = URI.create("http://127.0.0.1:" + port + "/ready").toURL().openStream()) {
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }
}
