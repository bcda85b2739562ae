package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.harness.Workload;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every build takes a cluster of real processes through a failover. It needs no other program. */
@Tag("integration")
@Tag("smoke")
final class ClusterSmokeTest {
  @Test
  void noAcknowledgedWriteIsLostOrRepeatedWhenTheLeaderIsKilled() {
    try (TestCluster cluster = TestCluster.start(3, 1);
        Workload workload = new Workload(cluster, 106).start(4)) {
      workload.awaitProgress(300, Await.PATIENCE);
      String killed = leader(cluster);
      cluster.kill(killed);
      workload.awaitProgress(300, Await.PATIENCE);
      assertNotEquals(killed, leader(cluster));
      workload.verify();
    }
  }

  private static String leader(TestCluster cluster) {
    AtomicReference<String> leader = new AtomicReference<>();
    try (RespConnection router = RespConnection.open(cluster.port())) {
      Await.until(
          "the group has a leader",
          Await.PATIENCE,
          () -> {
            String status = router.call("RAFT", "RAFT_STATUS", "1").text();
            leader.set(status.replaceFirst("^STATE:3 .* LEADER:(node[0-9]+) .*", "$1"));
            return cluster.nodes().contains(leader.get());
          });
    }
    return leader.get();
  }
}
