package io.pontoon.tests.bench;

import io.pontoon.ops.client.CommandBytes;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Embeddings;
import io.pontoon.tests.bench.harness.Neighbors;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.VectorServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/** The {@link NewerTypes} benchmarks for vector sets: VSIM compared with Redis at equal recall. */
@NullMarked
final class VectorSetRows {
  private static final int DIMENSION = 384;

  /**
   * Both servers must reach this share of the recall of a search with {@code WIDE_EF} candidates. A
   * fixed target would not work, because quantization limits the recall.
   */
  static final double RECALL_SHARE = 0.98;

  private static final int WIDE_EF = 1000;

  private VectorSetRows() {}

  static void similar(Run run, Cluster cluster, String quantization) throws Exception {
    int count = run.scaled(10_000);
    Embeddings embeddings = new Embeddings(DIMENSION);
    Neighbors neighbors = new Neighbors(embeddings, count, embeddings::vector);
    try (RedisServer redis =
        new RedisServer(run, Path.of(run.text("redis"), "bin", "redis-server"))) {
      fill(cluster, redis, count, embeddings, _ -> List.of(quantization));
      VectorServer peer = server(redis.port, neighbors);
      double recall = RECALL_SHARE * neighbors.recall(1, peer.results(WIDE_EF));
      VectorRows.Tuned ours =
          VectorRows.tune(server(cluster.port, neighbors), neighbors, 1, recall);
      VectorRows.Tuned theirs = VectorRows.tune(peer, neighbors, 1, recall);
      double seconds = run.decimal("seconds");
      ours.server().rate(ours.ef(), run.decimal("warm-up")); // the JIT compiles SIMD code late
      NewerTypes.report(
          run,
          "VSIM over %,d vectors with %s (recall %s), and Redis's (%s)"
              .formatted(count, quantization, ours, theirs),
          0.8,
          NewerTypes.rounds(
              run,
              List.of(() -> ours.server().rate(ours.ef(), seconds)),
              List.of(() -> peer.rate(theirs.ef(), seconds))));
    }
  }

  /**
   * Writes the same vector set to the cluster and to Redis, and waits until all three nodes have
   * built their graphs.
   */
  static void fill(
      Cluster cluster,
      RedisServer redis,
      int count,
      Embeddings embeddings,
      IntFunction<List<String>> options)
      throws Exception {
    for (int port : List.of(cluster.port, redis.port)) {
      Search.fill(
          port,
          count,
          10,
          (request, i) -> {
            List<String> more = options.apply(i);
            CommandBytes command = request.begin(5 + more.size()).add("VADD").add("set");
            command.add("FP32").add(Embeddings.blob(embeddings.vector(i))).add("doc:" + i);
            more.forEach(command::add);
          });
    }
    Run.pause(1_500); // Nodes refresh their metrics about once a second.
    if (!Run.await(3600, 500, () -> cluster.sum(3, "search_pending_vectors") == 0)) {
      throw new IOException("the graph is not complete");
    }
  }

  static VectorServer server(int port, Neighbors neighbors, String... options) {
    return VectorServer.of(
        port,
        neighbors,
        (ef, blob, begin) -> {
          CommandBytes command = begin.apply(9 + options.length).add("VSIM").add("set");
          command.add("FP32").add(blob).add("WITHSCORES");
          command.add("COUNT").add("" + Neighbors.K).add("EF").add("" + ef);
          List.of(options).forEach(command::add);
        });
  }
}
