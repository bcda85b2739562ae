package io.pontoon.tests.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Bookkeepers;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.harness.TlsConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * TLS is turned on in a cluster of processes that clients work with, as ops/docs/security.md says.
 */
@Tag("integration")
@Tag("long")
class ChangeOverTest {
  @Test
  void twoRoundsOfRestartsLoseNoWrite() throws IOException {
    try (TestCluster cluster = TestCluster.start(3, 3)) {
      changeOver(cluster, "optional");
      changeOver(cluster, "required");
      assertTrue(cluster.logs().contains("TLS for peers"));
      try (TlsConnection client =
          TlsConnection.open(cluster.port(), TlsConnection.trusting(Pki.OURS))) {
        assertEquals(":1", client.call("INCR changed"));
      }
    }
  }

  /** The clients work while the nodes restart; they would not outlive their only router. */
  private static void changeOver(TestCluster cluster, String mode) throws IOException {
    try (RespConnection connection = cluster.connect()) {
      assertEquals("OK", connection.call("FLUSHALL").text());
    }
    Bookkeepers books = new Bookkeepers(cluster, 5).start(4);
    try (books) {
      for (String node : cluster.nodes()) {
        restart(cluster, node, mode);
        books.awaitProgress(200, Await.PATIENCE);
      }
    }
    restart(cluster, TestCluster.router(), mode);
    books.verify();
  }

  private static void restart(TestCluster cluster, String member, String mode) throws IOException {
    Path file = cluster.dir().resolve(member).resolve("config.yaml");
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    lines.removeIf(line -> line.startsWith("tls."));
    Pki.settings("tls.peers.mode", mode, "tls.clients.mode", "optional")
        .forEach((name, value) -> lines.add(name + ": '" + value + "'"));
    Files.write(file, lines);
    cluster.change("restart", member);
  }
}
