package io.pontoon.tests.client;

import static io.pontoon.tests.client.OutageClients.ALL;

import io.pontoon.ops.client.Probe;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** Client libraries need no restart after an outage, whenever they have connected. */
@Tag("integration")
@Tag("long")
class OutageClientsTest {
  private static final Duration HALF_OF_THE_OUTAGE = Duration.ofSeconds(15);

  /** Longer than any library's pause between two attempts. */
  private static final Duration RECOVERY = Duration.ofMinutes(2);

  /** The application's user in the production guide. */
  private static final String RULES_OF_APP = "~* &* +@all -@admin -@dangerous +info";

  /**
   * The libraries that wait or retry while nothing can check their password. Sidekiq exits then, as
   * it does when Redis is down at its start.
   */
  private static final List<String> PATIENT = List.of("bullmq", "redis-py", "jedis", "lettuce");

  @TempDir private Path dir;

  @Test
  void allWorkAfterAnOutageOfThirtySeconds() throws IOException {
    try (OutageClients clients = new OutageClients(dir);
        TestCluster cluster = TestCluster.start(3, 2, "--set", "aclfile=" + aclFile())) {
      try (Jedis admin = new Jedis("127.0.0.1", cluster.port())) {
        admin.aclSetUser("stored", ("on >secret " + RULES_OF_APP).split(" ", -1));
      }
      clients.start(ALL, "before", as("app", cluster.port()));
      clients.awaitWorking(RECOVERY);

      cluster.kill("node1");
      cluster.kill("node2");
      clients.start(ALL, "during", as("app", cluster.port()));
      clients.start(ALL, "at-a-new-router", as("stored", startRouter(cluster)));
      Await.elapse(HALF_OF_THE_OUTAGE);

      cluster.kill("node3");
      int withoutMap = startRouter(cluster);
      clients.start(ALL, "without-a-map", "redis://127.0.0.1:" + withoutMap);
      clients.start(ALL, "with-a-password-but-no-map", as("app", withoutMap));
      clients.start(PATIENT, "as-a-user-that-only-the-nodes-know", as("stored", withoutMap));
      Await.elapse(HALF_OF_THE_OUTAGE);

      cluster.heal();
      clients.start(ALL, "after", as("app", cluster.port()));
      clients.awaitWorking(RECOVERY);
    }
  }

  private Path aclFile() throws IOException {
    return Files.writeString(dir.resolve("users.acl"), "user app on >secret " + RULES_OF_APP);
  }

  private static String as(String user, int port) {
    return "redis://" + user + ":secret@127.0.0.1:" + port;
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
