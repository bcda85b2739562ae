package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** {@code CONFIG SET} holds for the whole cluster, from its OK on. */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class SettingsTest {
  /** They lie in all groups. */
  private static final int KEYS = 32;

  @AfterEach
  void restoreDefaults(Target target) {
    try (RespConnection client = target.connect()) {
      set(client, "maxmemory 0 maxmemory-policy noeviction hz 10");
    }
  }

  private static void set(RespConnection client, String pairs) {
    assertEquals("OK", client.call(("CONFIG SET " + pairs).split(" ")).text());
  }

  @Test
  void inAPipelineOnlyTheCommandsBehindItGoByIt(Target target) {
    try (RespConnection client = target.connect()) {
      IntStream.range(0, KEYS).forEach(i -> client.send("SET", "before" + i, "v"));
      client.send("CONFIG", "SET", "maxmemory", "1");
      IntStream.range(0, KEYS).forEach(i -> client.send("SET", "behind" + i, "v"));
      for (int i = 0; i <= KEYS; i++) {
        assertEquals("OK", client.read().text());
      }
      for (int i = 0; i < KEYS; i++) {
        assertEquals(
            "OOM command not allowed when used memory > 'maxmemory'.", client.read().text());
      }
      set(client, "maxmemory 0");
      assertEquals("OK", client.call("SET", "again", "v").text());
    }
  }

  @Test
  void aPolicyThatIsSetCountsUsesAndEvicts(Target target) {
    try (RespConnection client = target.connect()) {
      set(client, "maxmemory-policy allkeys-lfu");
      client.call("SET", "key", "v");
      assertEquals(':', client.call("OBJECT", "FREQ", "key").type());
      set(client, "maxmemory 1");
      Await.until("it is evicted", Await.PATIENCE, () -> client.call("GET", "key").isNil());
    }
  }

  @Tag("long")
  @Test
  void writesWaitForEvictionWhenTheBoundIsLoweredFarBelowTheData(Target target) {
    try (RespConnection client = target.connect()) {
      for (String bound : List.of("0", "40mb")) {
        set(client, "maxmemory-policy allkeys-lru maxmemory " + bound);
        for (int i = 0; i < 2_000; i++) {
          client.send("SET", bound + i, "v".repeat(10_000));
        }
        for (int i = 0; i < 2_000; i++) {
          assertEquals("OK", client.read().text());
        }
      }
    }
  }

  @Test
  void ofSeveralClientsThatSetAnOptionAtOnceEachSucceeds(Target target) {
    List<RespConnection> clients = Stream.generate(target::connect).limit(8).toList();
    clients.forEach(client -> client.send("CONFIG", "SET", "hz", "2" + clients.indexOf(client)));
    clients.forEach(client -> assertEquals("OK", client.read().text()));
    clients.forEach(RespConnection::close);
  }

  @Test
  void everyMemberKnowsIt(TestCluster cluster) {
    try (RespConnection client = cluster.connect()) {
      set(client, "maxmemory 1gb");
    }
    cluster.nodes().forEach(node -> awaitMaxmemory(cluster.clientPort(node), 1L << 30));
  }

  @Tag("long")
  @Test
  void itIsSetWhileANodeIsDeadAndOutlivesAllProcesses(TestCluster cluster) {
    cluster.kill("node1");
    try (RespConnection client = cluster.connect()) {
      set(client, "maxmemory 2gb");
    }
    List.of("node2", "node3", TestCluster.router()).forEach(cluster::kill);
    cluster.heal();
    awaitMaxmemory(cluster.port(), 2L << 30);
    awaitMaxmemory(cluster.clientPort("node1"), 2L << 30);
  }

  private static void awaitMaxmemory(int port, long bytes) {
    try (RespConnection client = RespConnection.open(port)) {
      Await.until(
          "port " + port + " knows it",
          Await.PATIENCE,
          () -> client.call("CONFIG", "GET", "maxmemory").parts().get(1).number() == bytes);
    }
  }
}
