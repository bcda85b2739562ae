package io.pontoon.tests.bench;

import static io.pontoon.tests.bench.NewerTypes.RANDOM;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.RedisBenchmark;
import io.pontoon.tests.bench.harness.Run;
import org.jspecify.annotations.NullMarked;

/** The rows of {@link NewerTypes} for sketches. Each side sends random items to one key. */
@NullMarked
final class SketchRows {
  private static final String OPTIONS = NewerTypes.PIPELINED + " -r 1000000";

  private SketchRows() {}

  static void updates(Run run) throws Exception {
    try (Cluster cluster = NewerTypes.cluster(run)) {
      compare(
          run, cluster, "CF.RESERVE {k}f 64000000 BUCKETSIZE 4", "CF.ADD {k}f " + RANDOM + RANDOM);
      compare(run, cluster, "CMS.INITBYPROB {k}c 0.001 0.01", "CMS.INCRBY {k}c " + RANDOM + " 1");
      compare(run, cluster, "TOPK.RESERVE {k}t 50 2000 7 0.925", "TOPK.ADD {k}t " + RANDOM);
      compare(run, cluster, "TDIGEST.CREATE {k}d", "TDIGEST.ADD {k}d " + RANDOM + ".25");
    }
  }

  private static void compare(Run run, Cluster cluster, String create, String update)
      throws Exception {
    cluster.call(create.split(" ", -1));
    RedisBenchmark client = cluster.benchmark();
    String[] words = update.split(" ", -1);
    NewerTypes.compare(
        run,
        words[0] + " and SADD, 50 pipelines of 16",
        0.8,
        NewerTypes.side(run, client, OPTIONS, words),
        NewerTypes.side(run, client, OPTIONS, "SADD", "{k}s", RANDOM));
  }
}
