package io.pontoon.tests.bench;

import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Writer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A nearly full cluster that loses a zone. */
@NullMarked
final class Faults {
  private static final int ZONE_NODES = 6;
  private static final int ZONE_GROUPS = 12;
  private static final double FILL = 0.75;

  private Faults() {}

  static void zone(Run run) throws Exception {
    String[] options = {"--nodes", "2", "--shards", "" + ZONE_GROUPS, "--set", "memory.max=128mb"};
    try (Cluster cluster = new Cluster(run, "", options)) {
      for (String zone : List.of("b", "b", "c", "c")) {
        cluster.command("add", "--zone", zone);
      }
      if (!Run.await(300, 1_000, () -> isBalanced(cluster))) {
        throw new IllegalStateException("the replicas were not spread over the zones");
      }
      int keys = fill(cluster);
      double before = fullest(cluster, ZONE_NODES);
      Writer writer = Writer.overwrite(cluster.port, keys, Writer.LARGE, Long.MAX_VALUE, 1e6);
      cluster.kill(5);
      cluster.kill(6);
      double most = 0;
      for (double end = Run.seconds() + run.scaled(300); Run.seconds() < end; Run.pause(2_000)) {
        most = Math.max(most, fullest(cluster, 4));
      }
      double returned = Run.seconds();
      cluster.restart(5);
      cluster.restart(6);
      boolean healed = Run.await(300, 500, () -> isBalanced(cluster) && isRedundant(cluster));
      run.report(
          "six nodes at %.0f %% of memory lose a zone for %d s"
              .formatted(100 * before, run.scaled(300)),
          "fullest node %.0f %%; %s %.0f s after the zone's start; %s"
              .formatted(
                  100 * most,
                  healed ? "redundant" : "not redundant",
                  Run.seconds() - returned,
                  writer.stop()),
          "no error; redundancy returns",
          healed && writer.errors() == 0);
    }
  }

  /** Returns the number of keys that fill the fullest node to {@link #FILL}. */
  private static int fill(Cluster cluster) throws Exception {
    int keys = 6_000;
    Writer.fill(cluster.run, cluster.port, keys, Writer.LARGE);
    Run.pause(2_000);
    keys = (int) (keys * FILL / fullest(cluster, ZONE_NODES));
    Writer.fill(cluster.run, cluster.port, keys, Writer.LARGE);
    Run.pause(2_000);
    return keys;
  }

  private static double fullest(Cluster cluster, int nodes) throws IOException {
    double most = 0;
    for (int node = 1; node <= nodes; node++) {
      double used = (double) cluster.metric(node, "memory_data_bytes");
      most = Math.max(most, used / (double) cluster.metric(node, "memory_limit_bytes"));
    }
    return most;
  }

  private static boolean isBalanced(Cluster cluster) throws IOException {
    return cluster.sum(ZONE_NODES, "raft_groups") == 3 * (ZONE_GROUPS + 1)
        && cluster.sum(ZONE_NODES, "raft_replicas_joining") == 0
        && cluster.sum(ZONE_NODES, "placement_pending") == 0;
  }

  private static boolean isRedundant(Cluster cluster) throws IOException {
    return cluster.sum(ZONE_NODES, "raft_groups_degraded") == 0
        && cluster.sum(ZONE_NODES, "node_member") == ZONE_NODES;
  }
}
