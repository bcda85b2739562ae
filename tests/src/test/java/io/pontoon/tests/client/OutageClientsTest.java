package io.pontoon.tests.client;

import io.pontoon.ops.client.Probe;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client libraries need no restart after an outage, whenever they have connected. */
@Tag("integration")
@Tag("long")
class OutageClientsTest {
  private static final Duration HALF_OF_THE_OUTAGE = Duration.ofSeconds(15);

  /** Longer than any library's pause between two attempts. */
  private static final Duration RECOVERY = Duration.ofMinutes(2);

  @TempDir private Path dir;

  @Test
  void allWorkAfterAnOutageOfThirtySeconds() throws IOException {
    try (OutageClients clients = new OutageClients(dir);
        TestCluster cluster = TestCluster.start(3, 2)) {
      clients.start("before", cluster.port());
      clients.awaitWorking(RECOVERY);

      cluster.kill("node1");
      cluster.kill("node2");
      clients.start("during", cluster.port());
      clients.start("at-a-new-router", startRouter(cluster));
      Await.elapse(HALF_OF_THE_OUTAGE);

      cluster.kill("node3");
      clients.start("at-a-router-without-a-map", startRouter(cluster));
      Await.elapse(HALF_OF_THE_OUTAGE);

      cluster.heal();
      clients.start("after", cluster.port());
      clients.awaitWorking(RECOVERY);
    }
  }

  /** Starts another router, and returns its port as soon as that takes connections. */
  private int startRouter(TestCluster cluster) {
    int port = Places.freePort();
    Path config = cluster.dir().resolve(TestCluster.router()).resolve("config.yaml");
    cluster.launch(
        dir.resolve("router-" + port + ".log"),
        UnaryOperator.identity(),
        "router",
        "--config=" + config,
        "--router.port=" + port,
        "--metrics.port=" + Places.freePort());
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    Await.until("a router on port " + port, Await.PATIENCE, () -> Probe.listens(address));
    return port;
  }
}
