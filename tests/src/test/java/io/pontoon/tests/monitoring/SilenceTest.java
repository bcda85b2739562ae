package io.pontoon.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.monitoring.AlertRules;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Prometheus;
import io.pontoon.tests.harness.TestCluster;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Nobody is woken for what operators do on purpose. */
@Tag("integration")
@Tag("long")
class SilenceTest {
  private static final Logger LOG = LoggerFactory.getLogger(SilenceTest.class);

  /** As if all took twice as long as it does here. */
  private static final int SPEED = 2;

  @Test
  void noAlertFiresWhileNodesComeAndGoAndAllAreRestarted() {
    try (TestCluster cluster = TestCluster.start(3, 4, "--set", "rebalance.slots-per-second=1000");
        Prometheus prometheus = new Prometheus(cluster, AlertRules.yaml(SPEED), "1s");
        Clients clients = new Clients(cluster, 4)) {
      cluster.backUp();
      cluster.change("rolling-restart");
      LOG.info(
          "all are restarted beside {} clients; what held was {}",
          clients.count(),
          prometheus.ever("pending"));
      String fourth = cluster.add();
      String fifth = cluster.add();
      prometheus.scrape(cluster);
      Await.until(
          "both are scraped",
          Await.PATIENCE,
          () -> prometheus.query("count(pontoon_raft_groups)").equals(java.util.List.of(5.0)));
      cluster.leave(fourth);
      cluster.leave(fifth);
      prometheus.scrape(cluster);
      LOG.info("from 3 nodes to 5 and back; what held was {}", prometheus.ever("pending"));
      Set<String> fired = new TreeSet<>(prometheus.ever("firing"));
      fired.removeAll(AlertsTest.OF_THE_MACHINE);
      assertEquals(Set.of(), fired);
    }
  }
}
