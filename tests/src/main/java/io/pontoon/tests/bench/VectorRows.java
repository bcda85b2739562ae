package io.pontoon.tests.bench;

import io.pontoon.ops.client.CommandBytes;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Embeddings;
import io.pontoon.tests.bench.harness.Neighbors;
import io.pontoon.tests.bench.harness.Pgvector;
import io.pontoon.tests.bench.harness.Postgres;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.VectorServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Search} benchmarks for vectors. Each graph is built once; the other servers build
 * theirs in the background.
 */
@NullMarked
final class VectorRows {
  private static final double RECALL = 0.95;
  private static final int EF_MAX = 1000;
  private static final int BATCH = 10;

  /**
   * A server, and the lowest ef (the number of search candidates) at which it reaches {@link
   * #RECALL}.
   */
  record Tuned(VectorServer server, int ef, double recall) {
    @Override
    public String toString() {
      return "%.3f at ef %d".formatted(recall, ef);
    }
  }

  /**
   * A server to compare with. {@code least} maps the number of groups to the minimum ratio of
   * Pontoon's rate to that server's.
   */
  private record Peer(String name, IntToDoubleFunction least, Future<Tuned> built) {}

  private final Run run;
  private final int count;
  private final Embeddings embeddings;
  private final Neighbors neighbors;
  private final List<Peer> peers = new ArrayList<>();
  private @Nullable Neighbors afterReplacement;

  VectorRows(Run run) {
    this.run = run;
    count = run.scaled(100_000);
    embeddings = new Embeddings(run.number("dimension"));
    neighbors = new Neighbors(embeddings, count, embeddings::vector);
  }

  void measure() throws Exception {
    String redisHome = run.text("redis");
    ExecutorService builders = Executors.newCachedThreadPool();
    try (RedisServer redis =
            redisHome.isEmpty()
                ? null
                : new RedisServer(run, Path.of(redisHome, "bin", "redis-server"));
        Postgres postgres = Search.postgres(run)) {
      if (redis != null) {
        IntToDoubleFunction least = groups -> groups == 1 ? 1.2 : groups <= 6 ? 1 : 0.9;
        peers.add(new Peer("Redis's vector sets", least, builders.submit(() -> vectorSet(redis))));
      }
      if (postgres != null) {
        peers.add(new Peer("pgvector", _ -> 1, builders.submit(() -> pgvector(postgres))));
      }
      int groups = run.numbers("groups").getFirst();
      try (Cluster cluster = Search.cluster(run, groups)) {
        measure(cluster, groups);
      }
    } finally {
      builders.shutdownNow();
    }
  }

  private Tuned vectorSet(RedisServer redis) throws Exception {
    String construction = run.text("construction");
    Search.fill(
        redis.port,
        count,
        BATCH,
        (request, i) -> {
          byte[] blob = Embeddings.blob(embeddings.vector(i));
          request
              .begin(10)
              .add("VADD")
              .add("set")
              .add("FP32")
              .add(blob)
              .add("doc:" + i)
              .add("NOQUANT")
              .add("M")
              .add("16")
              .add("EF")
              .add(construction);
        });
    return tune(vectorSet(redis.port, neighbors), neighbors, 1);
  }

  private Tuned pgvector(Postgres postgres) throws Exception {
    Pgvector server = new Pgvector(postgres);
    server.build(run, neighbors, count, embeddings::vector);
    return tune(server, neighbors, 1);
  }

  private static Tuned tune(VectorServer server, Neighbors expected, int oneIn) throws Exception {
    return tune(server, expected, oneIn, RECALL);
  }

  /**
   * Finds the lowest ef (the number of search candidates) that reaches {@code recall}, by doubling
   * and then bisecting.
   */
  static Tuned tune(VectorServer server, Neighbors expected, int oneIn, double recall)
      throws Exception {
    int tooLow = Neighbors.K - 1;
    Tuned enough = probe(server, expected, oneIn, Neighbors.K);
    while (enough.recall < recall && enough.ef < EF_MAX) {
      tooLow = enough.ef;
      enough = probe(server, expected, oneIn, Math.min(EF_MAX, 2 * tooLow));
    }
    while (enough.recall >= recall && enough.ef - tooLow > 1) {
      Tuned middle = probe(server, expected, oneIn, (tooLow + enough.ef) / 2);
      if (middle.recall >= recall) {
        enough = middle;
      } else {
        tooLow = middle.ef;
      }
    }
    return enough;
  }

  private static Tuned probe(VectorServer server, Neighbors expected, int oneIn, int ef)
      throws Exception {
    return new Tuned(server, ef, expected.recall(oneIn, server.results(ef)));
  }

  private VectorServer ours(Cluster cluster, int oneIn) {
    return VectorServer.of(cluster.port, neighbors, query(oneIn));
  }

  private static VectorServer.Query query(int oneIn) {
    String knn =
        "%s=>[KNN %d @v $q EF_RUNTIME $ef AS d]"
            .formatted(oneIn == 1 ? "*" : "(@in:{of" + oneIn + "})", Neighbors.K);
    return (ef, blob, begin) ->
        begin
            .apply(14)
            .add("FT.SEARCH")
            .add("idx")
            .add(knn)
            .add("RETURN")
            .add("1")
            .add("d")
            .add("PARAMS")
            .add("4")
            .add("q")
            .add(blob)
            .add("ef")
            .add("" + ef)
            .add("DIALECT")
            .add("2");
  }

  private void measure(Cluster cluster, int first) throws Exception {
    Search.create(
        cluster,
        "in TAG v VECTOR HNSW 10 TYPE FLOAT32 DIM %s DISTANCE_METRIC COSINE M 16 EF_CONSTRUCTION %s"
            .formatted(run.text("dimension"), run.text("construction")));
    double began = Run.seconds();
    write(cluster, 1, embeddings::vector);
    run.log("%,d vectors are linked after %.0f s".formatted(count, Run.seconds() - began));
    Run.pause(3_000);
    memory(cluster, first);
    int groups = first;
    Tuned tuned = queries(cluster, groups);
    for (int next : run.numbers("groups").stream().skip(1).toList()) {
      int ef = tuned.ef;
      Search.grow(
          cluster,
          groups,
          next,
          request ->
              query(1)
                  .write(
                      ef,
                      Embeddings.blob(neighbors.query(request.random.nextInt(Neighbors.QUERIES))),
                      request::begin));
      awaitGraphs(cluster);
      groups = next;
      tuned = queries(cluster, groups);
    }
    if (Search.wants(run, "restart")) {
      restart(cluster, groups, tuned);
    }
    if (Search.wants(run, "replaced")) {
      replace(cluster, groups, tuned);
    }
  }

  private Tuned queries(Cluster cluster, int groups) throws Exception {
    Tuned tuned = tune(ours(cluster, 1), neighbors, 1);
    run.report(
        Search.name("recall@10 of %,d vectors".formatted(count), groups),
        tuned.toString(),
        "at least " + RECALL,
        tuned.recall >= RECALL);
    compareWithPeers(tuned, groups);
    for (int oneIn : Neighbors.ONE_IN.subList(1, Neighbors.ONE_IN.size())) {
      String row = "recall with a filter that keeps %d %%".formatted(100 / oneIn);
      recall(Search.name(row, groups), ours(cluster, oneIn), neighbors, oneIn, tuned.ef);
    }
    return tuned;
  }

  private void memory(Cluster cluster, int groups) throws IOException {
    List<String> info = cluster.call("FT.INFO", "idx");
    double mebibytes = Double.parseDouble(info.get(info.indexOf("vector_index_sz_mb") + 1));
    long raw = (long) Float.BYTES * run.number("dimension");
    long extra = (long) (mebibytes * (1 << 20)) / count - raw;
    long whole = cluster.metric(1, "search_index_bytes") / count - raw;
    run.report(
        Search.name("memory for a vector", groups),
        "its raw size and %d bytes; %d with its document's key and tags".formatted(extra, whole),
        "at most 250 more",
        extra <= 250);
  }

  private void compareWithPeers(Tuned tuned, int groups) throws Exception {
    for (Peer peer : peers) {
      peer.built.get();
    }
    double seconds = run.decimal("seconds");
    Callable<Double> rate = () -> tuned.server.rate(tuned.ef, seconds);
    tuned.server.rate(tuned.ef, run.decimal("warm-up"));
    for (Peer peer : peers) {
      Tuned other = peer.built.get();
      Rates rates =
          Rates.alternate(
              1, run.number("rounds"), rate, () -> other.server.rate(other.ef, seconds));
      run.report(
          Search.name("queries, and those of %s (%s)".formatted(peer.name, other), groups),
          rates.toString(),
          "at least " + peer.least.applyAsDouble(groups),
          rates.ratio() >= peer.least.applyAsDouble(groups));
    }
  }

  /** Writes every {@code step}-th document, and waits until the graphs have them. */
  private void write(Cluster cluster, int step, IntFunction<float[]> vectorOf) throws Exception {
    Search.fill(
        cluster.port,
        Math.ceilDiv(count, step),
        BATCH,
        (request, number) -> {
          int i = number * step;
          String tags = "of1" + (i % 2 == 0 ? ",of2" : "") + (i % 100 == 0 ? ",of100" : "");
          request
              .begin(6)
              .add("HSET")
              .add("doc:" + i)
              .add("in")
              .add(tags)
              .add("v")
              .add(Embeddings.blob(vectorOf.apply(i)));
        });
    awaitGraphs(cluster);
  }

  private void awaitGraphs(Cluster cluster) throws Exception {
    Callable<Boolean> linked =
        () ->
            Search.reports(cluster, "num_docs", count)
                && Search.reports(cluster, "pending_vectors", 0)
                && cluster.sum(run.number("nodes"), "search_pending_vectors") == 0;
    if (!Run.await(3600, 500, linked)) {
      throw new IOException("the graphs are not complete: " + cluster.call("FT.INFO", "idx"));
    }
  }

  /**
   * Reports the recall and rate at the given ef. If the recall is too low, also reports the ef that
   * would be needed.
   */
  private void recall(String row, VectorServer server, Neighbors expected, int oneIn, int ef)
      throws Exception {
    Tuned same = probe(server, expected, oneIn, ef);
    boolean met = same.recall >= RECALL;
    String rate = "%.0f queries a second".formatted(server.rate(ef, run.decimal("seconds")));
    String needed = met ? "" : "; " + tune(server, expected, oneIn);
    run.report(row, same + ", " + rate + needed, "at least " + RECALL, met);
  }

  private void restart(Cluster cluster, int groups, Tuned tuned) throws Exception {
    cluster.kill(1);
    double began = Run.seconds();
    cluster.restart(1);
    awaitGraphs(cluster);
    String row = "recall after a restart, with all graphs after %.0f s";
    row = Search.name(row.formatted(Run.seconds() - began), groups);
    recall(row, tuned.server, neighbors, 1, tuned.ef);
  }

  private void replace(Cluster cluster, int groups, Tuned tuned) throws Exception {
    IntFunction<float[]> replaced = i -> embeddings.vector(i % 2 == 0 ? (long) count + i : i);
    write(cluster, 2, replaced);
    if (afterReplacement == null) {
      afterReplacement = new Neighbors(embeddings, count, replaced);
    }
    String row = Search.name("recall after half of the vectors were replaced", groups);
    recall(row, tuned.server, afterReplacement, 1, tuned.ef);
  }

  private static VectorServer vectorSet(int port, Neighbors neighbors) {
    return VectorServer.of(
        port,
        neighbors,
        (ef, blob, begin) -> {
          CommandBytes command = begin.apply(9).add("VSIM").add("set");
          command.add("FP32").add(blob).add("WITHSCORES");
          command.add("COUNT").add("" + Neighbors.K).add("EF").add("" + ef);
        });
  }
}
