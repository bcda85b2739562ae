package io.pontoon.tests.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Bookkeepers;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.harness.TlsConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** TLS is turned on in a cluster of processes that clients work with, as ops/docs/tls.md says. */
@Tag("integration")
@Tag("long")
class ChangeOverTest {
  @Test
  void twoRoundsOfRestartsLoseNoWrite() throws IOException {
    try (TestCluster cluster = TestCluster.start(3, 3);
        Bookkeepers books = new Bookkeepers(cluster, 5)) {
      books.start(4).awaitProgress(500, Await.PATIENCE);
      List<String> members = new ArrayList<>(cluster.nodes());
      members.add(TestCluster.router());
      for (String mode : List.of("optional", "required")) {
        for (String member : members) {
          configure(
              cluster.dir().resolve(member).resolve("config.yaml"),
              Pki.settings("tls.peers.mode", mode, "tls.clients.mode", "optional"));
          cluster.change("restart", member);
          books.awaitProgress(200, Await.PATIENCE);
        }
      }
      books.verify();
      assertTrue(cluster.logs().contains("TLS for peers"));
      try (TlsConnection client =
          TlsConnection.open(cluster.port(), TlsConnection.trusting(Pki.OURS))) {
        assertEquals(":1", client.call("INCR changed"));
      }
    }
  }

  private static void configure(Path file, Map<String, String> tls) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    lines.removeIf(line -> line.startsWith("tls."));
    tls.forEach((name, value) -> lines.add(name + ": '" + value + "'"));
    Files.write(file, lines);
  }
}
