package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Writer;
import org.jspecify.annotations.NullMarked;

/** The heap that steady overwrites take on a node with many groups. */
@NullMarked
final class Overwrites {
  private static final int KEYS_PER_GB = 50_000;
  private static final int NODES = 3;

  private Overwrites() {}

  static void manyGroups(Run run) throws Exception {
    try (Cluster cluster = new Cluster(run, "-Xmx256m", "--shards", "256")) {
      long count = run.scaled(2 * KEYS_PER_GB);
      Writer writer = Writer.overwrite(cluster.port, 3_000, Writer.LARGE, count, Writer.UNLIMITED);
      writer.join();
      int alive = 0;
      for (int node = 1; node <= NODES; node++) {
        alive += cluster.process(node).isPresent() ? 1 : 0;
      }
      long buffers = alive == NODES ? cluster.metric(1, "memory_buffer_bytes") : 0;
      run.report(
          "256 groups, -Xmx256m, 2 GB of overwrites",
          "%d nodes alive, %d MB of buffers; %s".formatted(alive, buffers / 1_000_000, writer),
          "no error",
          alive == NODES && writer.errors() == 0);
    }
  }
}
