package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricsServer;
import io.pontoon.common.protocol.NodeStatus;
import io.pontoon.common.protocol.ReplicaStatus;
import io.pontoon.node.wal.WalStatus;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What real nodes tell of their replicas, and that the replicas' checksums agree. */
@Tag("integration")
class NodeReportTest {
  private static final WalStatus LOG = new WalStatus(4_711, 3, 1, new int[0]);

  /** A label of every series. */
  private static final String CLUSTER =
      "cluster=\"" + NodeConfig.CLUSTER_NAME.defaultText() + "\",";

  @TempDir private Path directory;

  private static NodeStatus status(Node node) {
    return node.lanes().status(9, Clock.system().monotonicNanos(), LOG);
  }

  /** Per group, the newest checksum of each node that has one. */
  private static Map<Integer, List<ReplicaStatus.Checksum>> newest(SmallCluster cluster) {
    Map<Integer, List<ReplicaStatus.Checksum>> newest = new TreeMap<>();
    for (int node = 1; node <= 3; node++) {
      for (ReplicaStatus replica : status(cluster.node(node)).replicas()) {
        if (!replica.checksums().isEmpty()) {
          newest
              .computeIfAbsent(replica.group(), group -> new ArrayList<>())
              .add(replica.checksums().getLast());
        }
      }
    }
    return newest;
  }

  private static boolean agree(SmallCluster cluster) {
    var newest = newest(cluster);
    return newest.size() == 5
        && newest.values().stream()
            .allMatch(sums -> sums.size() == 3 && sums.stream().distinct().count() == 1);
  }

  /** Asks again now and then: a group whose leader changes just then takes no checksum. */
  private static void awaitChecksums(SmallCluster cluster, long behind)
      throws InterruptedException {
    AtomicInteger looks = new AtomicInteger();
    Await.until(
        "all replicas take the same checksum",
        300,
        () -> {
          if (looks.getAndIncrement() % 1_000 == 0) {
            Stream.of(1, 2, 3).forEach(node -> cluster.node(node).lanes().wantChecksums());
          }
          return agree(cluster) && newest(cluster).get(1).getFirst().index() > behind;
        });
  }

  private static boolean areAllLed(SmallCluster cluster) {
    List<ReplicaStatus> all =
        Stream.of(1, 2, 3).flatMap(node -> status(cluster.node(node)).replicas().stream()).toList();
    return all.stream().allMatch(replica -> replica.leader() > 0)
        && all.stream().filter(replica -> replica.role() == ReplicaStatus.Role.LEADER).count() == 5;
  }

  @Test
  void everyReplicaIsToldAndTheirChecksumsAgree() throws Exception {
    try (SmallCluster cluster = SmallCluster.start(directory)) {
      for (int i = 0; i < 200; i++) {
        cluster.command("SET", "key" + i, "x".repeat(2_000), "PX", "" + (i % 3 == 0 ? 1 : 100_000));
      }
      awaitChecksums(cluster, 0);
      long first = newest(cluster).get(1).getFirst().index();
      cluster.command("SET", "one", "more");
      awaitChecksums(cluster, first);
      Await.until("each group has one leader, whom all know", 300, () -> areAllLed(cluster));
      for (int node = 1; node <= 3; node++) {
        Node told = cluster.node(node);
        NodeStatus status = status(told);
        assertEquals(9, status.node());
        assertEquals(4_711, status.walBytes());
        assertEquals(5, status.replicas().size());
        for (ReplicaStatus replica : status.replicas()) {
          assertTrue(replica.term() > 0, replica::toString);
          assertTrue(replica.applied() <= replica.commit(), replica::toString);
          assertTrue(replica.commit() <= replica.last(), replica::toString);
          boolean leads = replica.role() == ReplicaStatus.Role.LEADER;
          assertEquals(leads ? 2 : 0, replica.followers().size());
          if (replica.group() > 0) {
            assertTrue(replica.keys() > 0 && replica.dataBytes() > 0, replica::toString);
          }
        }
        Await.until(
            "the size of each snapshot is told",
            300,
            () ->
                status(told).replicas().stream()
                    .allMatch(r -> (r.snapshotIndex() > 0) == (r.snapshotBytes() > 0)));
      }
    }
  }

  @Test
  void aNodeWithMoreGroupsThanWantedHasNoSeriesForEach() throws Exception {
    try (SmallCluster cluster =
        SmallCluster.start(
            directory,
            config ->
                config.with(
                    NodeConfig.METRICS_GROUPS_MAX, config.get(NodeConfig.NODE_ID) == 1 ? 4 : 5))) {
      cluster.command("SET", "k", "v");
      Await.until("both report", 300, () -> status(cluster.node(1)).replicas().size() == 5);
      Await.until("both report", 300, () -> status(cluster.node(2)).replicas().size() == 5);
      String capped = scrape(cluster.node(1));
      assertTrue(!capped.contains("pontoon_raft_group_"), capped);
      assertTrue(
          capped.contains("pontoon_raft_groups_left_out{" + CLUSTER + "node=\"1\"} 5"), capped);
      assertTrue(capped.contains("pontoon_raft_follower_lag_max_entries{"), capped);
      String shown = scrape(cluster.node(2));
      assertTrue(
          shown.contains("pontoon_raft_groups_left_out{" + CLUSTER + "node=\"2\"} 0"), shown);
      for (int group = 0; group < 5; group++) {
        assertTrue(
            shown.contains(
                "pontoon_raft_group_commit_index{"
                    + CLUSTER
                    + "group=\""
                    + group
                    + "\",node=\"2\"}"),
            shown);
      }
    }
  }

  private static String scrape(Node node) throws Exception {
    try (MetricsServer server = MetricsServer.start("127.0.0.1", 0, List.of(node.metrics()))) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/metrics"))
              .build();
      return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
