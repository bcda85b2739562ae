package io.pontoon.tests.monitoring;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.monitoring.AlertRules;
import io.pontoon.ops.monitoring.GrafanaFiles;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Prometheus;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Draws all dashboards from a cluster at work, into {@code tests/target/dashboards}. Whether a
 * panel says what its title promises is for people to see.
 */
@Tag("long")
@Tag("integration")
class PicturesTest {
  private static final Logger LOG = LoggerFactory.getLogger(PicturesTest.class);
  private static final Path PICTURES = Path.of("target", "dashboards");
  private static final Duration WORK = Duration.ofSeconds(20);

  @Test
  void dashboardsAreDrawnFromAClusterAtWork() throws IOException {
    Files.createDirectories(PICTURES);
    try (TestCluster cluster = TestCluster.start(3, 4, "--set", "memory.max=256mb");
        Prometheus prometheus = new Prometheus(cluster, AlertRules.yaml(1), "1s");
        Clients clients = new Clients(cluster, 4);
        RespConnection client = cluster.connect()) {
      LOG.info("{} clients are at work", clients.count());
      Await.elapse(WORK);
      client.call("SHARDS", "ADD", "1");
      cluster.kill("node3");
      Await.elapse(WORK.dividedBy(4));
      cluster.restart("node3");
      Await.elapse(WORK);
      for (Map.Entry<String, String> file :
          GrafanaFiles.json(Places.launcher().getParent().getParent()).entrySet()) {
        Files.writeString(
            PICTURES.resolve(file.getKey().replace(".json", ".svg")),
            DashboardPicture.draw(file.getValue(), prometheus, WORK.multipliedBy(3)));
      }
    }
  }
}
