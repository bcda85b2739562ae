package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Embeddings;
import io.pontoon.tests.bench.harness.Neighbors;
import io.pontoon.tests.bench.harness.RedisServer;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.VectorServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The rows of {@link NewerTypes} for vector sets: VSIM beside Redis at equal recall. */
@NullMarked
final class VectorSetRows {
  private static final int DIMENSION = 384;

  /**
   * Quantization limits the recall, so both sides must reach this share of a very wide search's.
   */
  private static final double RECALL_SHARE = 0.98;

  private static final int WIDE_EF = 1000;

  private VectorSetRows() {}

  static void similar(Run run, Cluster cluster, String quantization) throws Exception {
    int count = run.scaled(10_000);
    Embeddings embeddings = new Embeddings(DIMENSION);
    Neighbors neighbors = new Neighbors(embeddings, count, embeddings::vector);
    try (RedisServer redis =
        new RedisServer(run, Path.of(run.text("redis"), "bin", "redis-server"))) {
      for (int port : List.of(cluster.port, redis.port)) {
        Search.fill(
            port,
            count,
            10,
            (request, i) ->
                request
                    .begin(6)
                    .add("VADD")
                    .add("set")
                    .add("FP32")
                    .add(Embeddings.blob(embeddings.vector(i)))
                    .add("doc:" + i)
                    .add(quantization));
      }
      Run.pause(1_500); // Nodes refresh their metrics about once a second.
      if (!Run.await(3600, 500, () -> cluster.sum(3, "search_pending_vectors") == 0)) {
        throw new IOException("the graph is not complete");
      }
      VectorServer peer = server(redis.port, neighbors);
      double recall = RECALL_SHARE * neighbors.recall(1, peer.results(WIDE_EF));
      VectorRows.Tuned ours =
          VectorRows.tune(server(cluster.port, neighbors), neighbors, 1, recall);
      VectorRows.Tuned theirs = VectorRows.tune(peer, neighbors, 1, recall);
      double seconds = run.decimal("seconds");
      ours.server().rate(ours.ef(), run.decimal("warm-up")); // The SIMD kernels compile late.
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

  static VectorServer server(int port, Neighbors neighbors) {
    return VectorServer.of(
        port,
        neighbors,
        (ef, blob, begin) ->
            begin
                .apply(9)
                .add("VSIM")
                .add("set")
                .add("FP32")
                .add(blob)
                .add("WITHSCORES")
                .add("COUNT")
                .add("" + Neighbors.K)
                .add("EF")
                .add("" + ef));
  }
}
