package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Writer;
import org.jspecify.annotations.NullMarked;

/** What steady overwrites cost a node: bytes on its disk, and heap when it has many groups. */
@NullMarked
final class Overwrites {
  private static final int KEYS_PER_GB = 50_000;
  private static final int NODES = 3;

  private Overwrites() {}

  /** Overwrites twice the data, so that every group goes through its cycle of snapshots. */
  static void diskWrites(Run run, int gigabytes) throws Exception {
    int keys = run.scaled(gigabytes * KEYS_PER_GB);
    try (Cluster cluster = new Cluster(run, "", "--shards", "6")) {
      long empty = cluster.writtenBytes(1);
      Writer load = Writer.fill(run, cluster.port, keys, Writer.LARGE);
      long loaded = cluster.writtenBytes(1);
      Writer writer =
          Writer.overwrite(cluster.port, keys, Writer.LARGE, 2L * keys, Writer.UNLIMITED).join();
      Run.pause(5_000);
      double loading = (double) (loaded - empty) / load.bytes();
      double overwriting = (double) (cluster.writtenBytes(1) - loaded) / writer.bytes();
      run.report(
          "bytes written for each byte, %d GB a node".formatted(gigabytes),
          "%.2f while loading, %.2f while overwriting; %s".formatted(loading, overwriting, writer),
          "2.5",
          Math.max(loading, overwriting) <= 2.5 && load.errors() + writer.errors() == 0);
    }
  }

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
