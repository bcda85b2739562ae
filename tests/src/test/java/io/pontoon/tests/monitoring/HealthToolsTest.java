package io.pontoon.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Launcher;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.Scrape;
import io.pontoon.tests.harness.TestCluster;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The health verdict as the real tools show it, against a cluster of processes. */
@Tag("long")
final class HealthToolsTest {
  @Test
  void aFullClusterFailsTheHealthCheckButNoProbe() {
    try (TestCluster cluster = TestCluster.start(3, 1);
        Launcher tools = new Launcher("health");
        RespConnection admin = cluster.connect()) {
      String[] health = {"health", "--server", "127.0.0.1:" + cluster.port()};
      String http = "http://127.0.0.1:" + cluster.metricsPort(TestCluster.router());
      for (int i = 0; i < 12; i++) {
        admin.call("AUTH", "nobody", "wrong");
      }
      Processes.Ended warned = tools.run(health);
      assertEquals(0, warned.exit());
      assertTrue(warned.text().matches("(?s)degraded: .*LoginsRefused.md.*"), warned.text());

      admin.call("SET", "large", "v".repeat(2 << 20));
      admin.call("CONFIG", "SET", "maxmemory", "1mb");
      awaitProblem(cluster, TestCluster.router(), "MemoryFull");
      assertTrue(fetch(http + "/console/state").contains("\"level\":\"down\""));
      assertTrue(fetch(http + "/api/v1/node/health").contains("\"healthy\":false"));
      assertEquals("ok", fetch(http + "/health").strip());
      assertEquals("ok", fetch(http + "/ready").strip());
      Processes.Ended failed = tools.run(health);
      assertEquals(1, failed.exit());
      assertTrue(failed.text().contains("down: Writes are refused with OOM"), failed.text());
    }
  }

  @Test
  void nodesTellThatAllRoutersAreDown() {
    try (TestCluster cluster = TestCluster.start(3, 1);
        RespConnection node = RespConnection.open(cluster.clientPort("node1"))) {
      // A node looks for routers every five seconds.
      Await.elapse(Duration.ofSeconds(12));
      cluster.kill(TestCluster.router());
      awaitProblem(cluster, "node1", "RoutersDown");
      assertTrue(node.call("MEMORY", "DOCTOR").text().contains("RoutersDown.md"));
      assertTrue(node.call("LATENCY", "DOCTOR").text().contains("RoutersDown.md"));
      assertTrue(node.call("INFO", "health").text().contains("health:degraded"));
      assertTrue(node.call("INFO", "ALL").text().contains("cluster_health_level:1"));
    }
  }

  @Test
  void aNodeThatIsCutOffDoesNotBlameTheRouters() {
    try (TestCluster cluster = TestCluster.start(3, 1);
        RespConnection other = RespConnection.open(cluster.clientPort("node1"));
        RespConnection node = RespConnection.open(cluster.clientPort("node3"))) {
      Await.elapse(Duration.ofSeconds(12));
      assertEquals("Fault injection enabled", other.call("FAULT", "ENABLE").text());
      Reply cut = other.call("FAULT", "PARTITION", "node3", "FOR", "3600");
      assertFalse(cut.isError(), cut.text());
      awaitProblem(cluster, "node3", "NoLeader");
      Await.elapse(Duration.ofSeconds(12));
      String health = node.call("INFO", "health").text();
      assertTrue(health.contains("NodeAlone") && !health.contains("RoutersDown"), health);
    }
  }

  @Test
  void redisExporterShowsAnOutageInsteadOfNoKeys() throws IOException {
    Optional<Path> program =
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .map(dir -> Path.of(dir, "prometheus-redis-exporter"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(program.isPresent(), "prometheus-redis-exporter is not installed");
    try (TestCluster cluster = TestCluster.start(3, 1);
        RespConnection admin = cluster.connect()) {
      admin.call("SET", "k", "v");
      String address = "127.0.0.1:" + Places.freePort();
      String url = "http://" + address + "/metrics";
      Process exporter =
          new ProcessBuilder(
                  program.get().toString(),
                  "-redis.addr=127.0.0.1:" + cluster.port(),
                  "-web.listen-address=" + address,
                  "-connection-timeout=60s")
              .redirectErrorStream(true)
              .redirectOutput(cluster.dir().resolve("exporter.log").toFile())
              .start();
      try {
        awaitLine(url, "redis_db_keys{db=\"db0\"} 1");
        awaitLine(url, "redis_cluster_state 1");
        cluster.kill("node3");
        awaitLine(url, "redis_cluster_health_level 1");
        cluster.kill("node2");
        String outage = awaitLine(url, "redis_cluster_state 0");
        assertTrue(outage.contains("redis_db_keys{db=\"db0\"} 1"), outage);
        assertTrue(outage.contains("redis_up 1"), outage);
        assertTrue(outage.contains("redis_cluster_keyspace_age_seconds"), outage);
      } finally {
        exporter.destroyForcibly();
      }
    }
  }

  private static void awaitProblem(TestCluster cluster, String member, String problem) {
    String url = "http://127.0.0.1:" + cluster.metricsPort(member) + "/metrics";
    String label = "runbook=\"" + problem + "\"";
    Await.until(
        problem, Await.PATIENCE, () -> Scrape.of(url).sum("pontoon_health_problem", label) == 2);
  }

  private static String awaitLine(String url, String line) {
    AtomicReference<String> page = new AtomicReference<>("");
    Await.until(
        line,
        Await.PATIENCE,
        () -> {
          page.set(fetch(url));
          return page.get().lines().anyMatch(line::equals);
        });
    return page.get();
  }

  /**
   * The body at this URL, or empty while nothing listens. There is no timeout, because a scrape
   * during an outage is slow.
   */
  private static String fetch(String url) {
    try (InputStream in = URI.create(url).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException notYet) {
      return "";
    }
  }
}
