package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Writer;
import org.jspecify.annotations.NullMarked;

/** A node returns to a cluster of three that holds 2 GB a node and takes writes all the time. */
@NullMarked
final class CatchUp {
  private static final int KEYS = 100_000;
  private static final int GROUPS = 7; // including the meta group
  private static final int VICTIM = 3;
  private static final double RATE = 10e6;
  private static final int LIMIT_SECONDS = 300;

  private record Result(double seconds, boolean caughtUp, long snapshots, Writer writer) {
    boolean isClean(long snapshotsMax) {
      return caughtUp && snapshots <= snapshotsMax && writer.errors() == 0;
    }

    @Override
    public String toString() {
      return "%s %.0f s, %d snapshots; %s"
          .formatted(caughtUp ? "caught up in" : "behind after", seconds, snapshots, writer);
    }
  }

  private CatchUp() {}

  static void outageThenRebuild(Run run) throws Exception {
    try (Cluster cluster = new Cluster(run, "", "--shards", "6")) {
      Writer.fill(run, cluster.port, run.scaled(KEYS), Writer.LARGE);
      Result outage = measure(run, cluster, RATE, false);
      run.report(
          "2 GB, 10 MB/s, a node down for 30 s",
          outage.toString(),
          "60 s, no snapshot",
          outage.isClean(0) && outage.seconds <= 60);
      Result rebuild = measure(run, cluster, RATE, true);
      run.report(
          "the same with a wiped disk",
          rebuild.toString(),
          "90 s, one snapshot a group, no error",
          rebuild.isClean(GROUPS) && rebuild.seconds <= 90);
    }
  }

  private static Result measure(Run run, Cluster cluster, double rate, boolean wipe)
      throws Exception {
    Writer writer =
        Writer.overwrite(cluster.port, run.scaled(KEYS), Writer.LARGE, Long.MAX_VALUE, rate);
    Run.pause(3_000);
    cluster.kill(VICTIM);
    Run.pause(run.scaled(30_000));
    if (wipe) {
      Run.delete(cluster.data(VICTIM));
    }
    double began = Run.seconds();
    cluster.restart(VICTIM);
    boolean caughtUp = Run.await(LIMIT_SECONDS, 0, () -> cluster.isCaughtUp(VICTIM));
    double seconds = Run.seconds() - began;
    long snapshots = cluster.metric(VICTIM, "snapshots_installed_total");
    return new Result(seconds, caughtUp, snapshots, writer.stop());
  }
}
