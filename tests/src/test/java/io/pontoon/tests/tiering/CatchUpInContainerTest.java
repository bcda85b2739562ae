package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DeathWatch;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node without tiering comes back in a container that cannot hold its data. */
@Tag("integration")
@Tag("long")
@NullMarked
final class CatchUpInContainerTest {
  private static final String LOG = "confined.log";
  private static final int CONTAINER_MEGABYTES = 400;
  private static final int HEAP_MEGABYTES = 128;
  private static final int COPIES = 20;
  private static final String VALUE = "v".repeat(100_000);

  @Test
  void aReplicaThatCatchesUpWaits() throws IOException {
    try (Confinement limit = confinement();
        TestCluster cluster = TestCluster.start(3, 1, "--set=memory.max=2gb");
        RespConnection client = RespConnection.open(cluster.port())) {
      cluster.kill("node3");
      cluster.awaitWritable();
      grow(client);

      Process node = launch(cluster, "node3", limit);
      String said = awaitLackOfRoom(cluster, node);
      limit.check();
      assertEquals("OK", client.call("SET", "other", "1").text());
      assertTrue(node.isAlive(), said);
      node.destroyForcibly();
    }
  }

  @Test
  void aStartSaysHowMuchIsMissing() throws IOException {
    try (Confinement limit = confinement();
        TestCluster cluster = TestCluster.start(1, 1, "--set=memory.max=2gb");
        RespConnection client = RespConnection.open(cluster.port())) {
      grow(client);
      // Later records settle the copies, so that the start applies them itself.
      IntStream.range(0, 200).forEach(_ -> client.ask("SET", "other", VALUE));
      cluster.kill("node1");

      Process node = launch(cluster, "node1", limit);
      DeathWatch.expectExit(node.pid());
      String said = awaitLackOfRoom(cluster, node);
      limit.check();
      assertTrue(said.matches("(?s).*about \\d+ MiB or more are missing.*"), said);
      assertFalse(said.contains("a lane waits"), said);
      Await.until("the end of the start", Await.PATIENCE, () -> !node.isAlive());
    }
  }

  private static Confinement confinement() throws IOException {
    return new Confinement("the node", CONTAINER_MEGABYTES, HEAP_MEGABYTES, CONTAINER_MEGABYTES);
  }

  private static void grow(RespConnection client) {
    IntStream.range(0, 200).forEach(_ -> client.ask("RPUSH", "{q}", VALUE));
    IntStream.range(0, COPIES).forEach(i -> client.ask("COPY", "{q}", "{q}" + i));
  }

  private static Process launch(TestCluster cluster, String node, Confinement limit) {
    String config = cluster.dir().resolve(node).resolve("config.yaml").toString();
    return cluster.launch(cluster.dir().resolve(LOG), limit::command, "node", "--config", config);
  }

  private static String awaitLackOfRoom(TestCluster cluster, Process node) {
    Path log = cluster.dir().resolve(LOG);
    Await.until(
        "a lack of room",
        Await.PATIENCE,
        () -> !node.isAlive() || Processes.read(log).contains("are missing"));
    return Processes.read(log);
  }
}
