package io.pontoon.tests.bench;

import static io.pontoon.tests.bench.NewerTypes.RANDOM;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.Run;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link NewerTypes} benchmarks for sketches. Each compared command sends random items to one
 * key.
 */
@NullMarked
final class SketchRows {
  private static final String OPTIONS = NewerTypes.PIPELINED + " -r 1000000";

  private SketchRows() {}

  static void updates(Run run, Cluster cluster) throws Exception {
    cluster.call("CF.RESERVE", "{k}f", "64000000", "BUCKETSIZE", "4");
    cluster.call("CMS.INITBYPROB", "{k}c", "0.001", "0.01");
    cluster.call("TOPK.RESERVE", "{k}t", "50", "2000", "7", "0.925");
    cluster.call("TDIGEST.CREATE", "{k}d");
    String[][] commands = {
      {"CF.ADD", "{k}f", RANDOM + RANDOM},
      {"CMS.INCRBY", "{k}c", RANDOM, "1"},
      {"TOPK.ADD", "{k}t", RANDOM},
      {"TDIGEST.ADD", "{k}d", RANDOM + ".25"},
      {"SADD", "{k}s", RANDOM}
    };
    RedisBenchmark client = cluster.benchmark();
    List<List<Double>> rates =
        NewerTypes.rounds(
            run,
            Stream.of(commands).map(words -> NewerTypes.side(run, client, OPTIONS, words)).toList(),
            List.of());
    for (int i = 0; i < commands.length - 1; i++) {
      NewerTypes.report(
          run,
          commands[i][0] + " and SADD, 50 pipelines of 16",
          0.8,
          List.of(rates.get(i), rates.getLast()));
    }
  }
}
