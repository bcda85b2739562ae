package io.pontoon.tests.bench;

import io.pontoon.tests.bench.VectorRows.Tuned;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Embeddings;
import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Neighbors;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.VectorServer;
import io.pontoon.tests.bench.harness.Workload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The workload {@code vector-filters}: VSIM with filters compared with Redis. */
@NullMarked
final class VectorFilters {
  static final Workload WORKLOAD =
      new Workload(
          "vector-filters",
          "rounds=3 seconds=1 warm-up=3 scale=1 dimension=128 redis=",
          """
          VSIM with filters against Redis 8.8 at equal recall, in about two minutes
          Three nodes and Redis get 30,000 vectors times --scale, and eight connections search them.
          Without a filter and with one that passes 10 %, each side gets the least EF for the same
          recall. With filters that pass 0.1 % and nothing, both have their default effort, and ours
          must find at least as much. Another client reads a key of the same group meanwhile, also
          during TRUTH. --redis names the directory in which Redis is installed.
          """,
          VectorFilters::measure);

  private static final int DEFAULT_EF = 100;
  private static final double LEAST_RATIO = 0.7;
  private static final int WAIT_MILLIS_MAX = 100;

  private final Run run;
  private final Cluster cluster;
  private final RedisServer redis;
  private final Neighbors neighbors;

  private VectorFilters(Run run, Cluster cluster, RedisServer redis, Neighbors neighbors) {
    this.run = run;
    this.cluster = cluster;
    this.redis = redis;
    this.neighbors = neighbors;
  }

  private static void measure(Run run) throws Exception {
    int count = run.scaled(30_000);
    Embeddings embeddings = new Embeddings(run.number("dimension"));
    Neighbors neighbors =
        new Neighbors(embeddings, count, embeddings::vector, List.of(1, 10, 1000));
    run.print("| Measure | result | target | |\n| --- | --- | --- | --- |");
    try (Cluster cluster = new Cluster(run, "", "--nodes", "3", "--shards", "1");
        RedisServer redis =
            new RedisServer(run, Path.of(run.text("redis"), "bin", "redis-server"))) {
      VectorSetRows.fill(cluster, redis, count, embeddings, i -> List.of("SETATTR", attributes(i)));
      VectorFilters rows = new VectorFilters(run, cluster, redis, neighbors);
      String name = "VSIM over %,d vectors".formatted(count);
      rows.atEqualRecall(name, 1);
      rows.atEqualRecall(name + ", 10 % pass", 10, "FILTER", ".genre == \"g0\"");
      rows.withDefaults(name + ", 0.1 % pass", 1000, "FILTER", ".price < 1 and .year > 1900");
      rows.withDefaults(name + ", none pass", 0, "FILTER", ".year > 2030");
      VectorServer exact = VectorSetRows.server(cluster.port, neighbors, "TRUTH");
      rows.reportWait(name + " with TRUTH", exact, DEFAULT_EF);
    }
  }

  private static String attributes(int number) {
    return "{\"title\":\"film %d\",\"genre\":\"g%d\",\"year\":%d,\"price\":%d.5}"
        .formatted(number, number % 10, 1950 + number % 70, number % 1000);
  }

  private void atEqualRecall(String name, int oneIn, String... options) throws Exception {
    VectorServer ours = VectorSetRows.server(cluster.port, neighbors, options);
    VectorServer peer = VectorSetRows.server(redis.port, neighbors, options);
    double recall = VectorSetRows.RECALL_SHARE * neighbors.recall(oneIn, peer.results(DEFAULT_EF));
    compare(
        name,
        VectorRows.tune(ours, neighbors, oneIn, recall),
        VectorRows.tune(peer, neighbors, oneIn, recall),
        recall);
  }

  /** Measures a filter that passes one in {@code oneIn} documents, or none if that is 0. */
  private void withDefaults(String name, int oneIn, String... options) throws Exception {
    List<Tuned> sides = new ArrayList<>();
    for (int port : List.of(cluster.port, redis.port)) {
      VectorServer server = VectorSetRows.server(port, neighbors, options);
      double recall = oneIn == 0 ? 1 : neighbors.recall(oneIn, server.results(DEFAULT_EF));
      sides.add(new Tuned(server, DEFAULT_EF, recall));
    }
    double recall = VectorSetRows.RECALL_SHARE * sides.getLast().recall();
    compare(name, sides.getFirst(), sides.getLast(), recall);
  }

  private void compare(String name, Tuned ours, Tuned theirs, double recall) throws Exception {
    if (ours.recall() < recall) {
      run.fail(name + ": the recall is only " + ours);
    }
    double seconds = run.decimal("seconds");
    NewerTypes.report(
        run,
        "%s (recall %s), and Redis's (%s)".formatted(name, ours, theirs),
        LEAST_RATIO,
        NewerTypes.rounds(
            run,
            List.of(() -> ours.server().rate(ours.ef(), seconds)),
            List.of(() -> theirs.server().rate(theirs.ef(), seconds))));
    reportWait(name, ours.server(), ours.ef());
  }

  private void reportWait(String name, VectorServer server, int ef) throws Exception {
    try (Load reader =
        Load.to(cluster.port).connections(1).rate(200, 1).start(get -> get.add("GET", "other"))) {
      reader.take();
      server.rate(ef, 2 * run.decimal("seconds"));
      double millis = reader.take().millis(1);
      run.report(
          name + ": the longest wait of another client",
          "%.0f ms".formatted(millis),
          "at most " + WAIT_MILLIS_MAX + " ms",
          millis <= WAIT_MILLIS_MAX && reader.errors() == 0);
    }
  }
}
