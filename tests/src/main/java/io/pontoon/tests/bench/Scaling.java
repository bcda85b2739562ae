package io.pontoon.tests.bench;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.bench.harness.Cluster;
import io.pontoon.tests.bench.harness.Run;
import io.pontoon.tests.bench.harness.Traffic;
import io.pontoon.tests.bench.harness.Writer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Clusters that grow, shrink and balance their load. Every node has one lane. */
@NullMarked
final class Scaling {
  private static final int RATE = 1_000;
  private static final int SETTLE_SECONDS = 600;
  private static final List<String> KEYS =
      IntStream.range(0, 20_000).mapToObj(i -> "k" + i).toList();

  private Scaling() {}

  private static Cluster start(Run run, int nodes, int groups) throws Exception {
    return new Cluster(
        run,
        "",
        "--nodes",
        "" + nodes,
        "--shards",
        "" + groups,
        "--set",
        "lanes=1",
        "--set",
        "placement.leaders=spread");
  }

  /**
   * Sets {@code min-shards} to two groups for each node. The controller would add no group by
   * itself, because the nodes share the processors and so no lane is ever saturated.
   */
  private static void keepTwoGroupsForEach(Cluster cluster, int nodes) {
    cluster.call("CONFIG", "SET", "auto-shards", "yes", "min-shards", "" + 2 * nodes);
  }

  private static String status(Cluster cluster, String field) {
    try (RespConnection connection = RespConnection.open(cluster.port)) {
      List<String> fields = connection.call("REBALANCE", "STATUS").texts();
      return fields.contains(field) ? fields.get(fields.indexOf(field) + 1) : "";
    }
  }

  private static String progress(Cluster cluster) {
    return "%s slots left, %s moving; %s"
        .formatted(
            status(cluster, "slots_left"),
            status(cluster, "slots_in_motion"),
            status(cluster, "decision_1"));
  }

  /** Waits until nothing moves, and the controller has decided nothing for some seconds. */
  private static void settle(Cluster cluster) throws Exception {
    int[] quiet = {0};
    String[] last = {""};
    boolean settled =
        Run.await(
            SETTLE_SECONDS,
            1_000,
            () -> {
              String decision = status(cluster, "decision_1").replaceFirst("\\d+ s ago", "");
              boolean rests =
                  decision.equals(last[0])
                      && status(cluster, "state").equals("balanced")
                      && cluster.metric(1, "placement_pending") == 0;
              last[0] = decision;
              quiet[0] = rests ? quiet[0] + 1 : 0;
              return quiet[0] > 10;
            });
    if (!settled) {
      throw new IllegalStateException("placement does not come to rest: " + last[0]);
    }
  }

  private static double[] byNode(Cluster cluster, int nodes, String metric) throws IOException {
    double[] values = new double[nodes];
    for (int node = 1; node <= nodes; node++) {
      values[node - 1] = (double) cluster.metric(node, metric);
    }
    return values;
  }

  private static double most(double[] values) {
    return Arrays.stream(values).max().orElseThrow();
  }

  private static double mean(double[] values) {
    return Arrays.stream(values).average().orElseThrow();
  }

  /** The largest deviation of a node from the mean, in percent. */
  private static double deviation(Cluster cluster, int nodes, String metric) throws Exception {
    double[] values = average(cluster, nodes, metric);
    cluster.run.log("%s by node: %s".formatted(metric, Arrays.toString(values)));
    return 100
        * most(Arrays.stream(values).map(value -> Math.abs(value / mean(values) - 1)).toArray());
  }

  /**
   * Returns each node's load metric as the mean of three readings. Each reading is itself an
   * average over four seconds.
   */
  private static double[] average(Cluster cluster, int nodes, String metric) throws Exception {
    double[] sums = new double[nodes];
    for (int i = 0; i < 3; i++) {
      Run.pause(i == 0 ? 0 : 4_000);
      double[] values = byNode(cluster, nodes, metric);
      Arrays.setAll(sums, node -> sums[node] + values[node] / 3);
    }
    return sums;
  }

  /**
   * Measures the cluster while nodes are added and removed. All nodes share one machine's
   * processors, so the baseline is the same load on a steady cluster of nine nodes.
   */
  static void nodes(Run run) throws Exception {
    try (Cluster cluster = start(run, 3, 6)) {
      Writer.fill(run, cluster.port, run.scaled(50_000), 1_000);
      try (Traffic traffic = new Traffic(cluster.port, KEYS, RATE)) {
        Run.pause(20_000);
        traffic.takeP99();
        Run.pause(20_000);
        double before = traffic.takeP99();
        traffic.report(run, () -> progress(cluster));
        for (int node = 4; node <= 9; node++) {
          cluster.command("add");
        }
        keepTwoGroupsForEach(cluster, 9);
        settle(cluster);
        double growing = traffic.takeP99();
        double leads = deviation(cluster, 9, "lane_load");
        double holds = deviation(cluster, 9, "keys");
        double steady = traffic.takeP99();
        keepTwoGroupsForEach(cluster, 3);
        for (int node = 9; node > 3; node--) {
          cluster.command("decommission", "node" + node);
        }
        settle(cluster);
        double shrinking = traffic.takeP99();
        Run.await(60, 1_000, () -> cluster.metric(1, "map_groups") == 7);
        settle(cluster);
        leads = Math.max(leads, deviation(cluster, 3, "lane_load"));
        holds = Math.max(holds, deviation(cluster, 3, "keys"));
        run.report(
            "3 → 9 → 3 nodes under %d commands a second".formatted(RATE),
            "load within %.0f %% and keys within %.0f %% of the share; %s; p99 %.0f ms growing, %.0f ms shrinking; steady %.0f ms with 3 nodes, %.0f ms with 9"
                .formatted(leads, holds, traffic.errors(), growing, shrinking, before, steady),
            "within 20 %; no error; p99 at most 2 × steady",
            Math.max(leads, holds) <= 20
                && !traffic.hasErrors()
                && Math.max(growing, shrinking) <= 2 * Math.max(before, steady));
      }
    }
  }
}
