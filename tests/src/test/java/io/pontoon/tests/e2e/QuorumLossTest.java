package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Retry;
import io.pontoon.tests.harness.TestCluster;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two of three nodes gone: commands end with a clear error, and all is well again when the nodes
 * are back.
 */
@Tag("integration")
@Tag("long")
class QuorumLossTest {
  @Test
  void commandsWaitThenSayWhyAndWorkAgainAfterTheRestart() {
    try (TestCluster cluster = TestCluster.start(3, 6, "--set", "router.deadline=3s");
        RespConnection connection = cluster.connect()) {
      Await.until("a write", Await.PATIENCE, () -> !connection.call("SET", "kept", "1").isError());
      cluster.kill("node2");
      cluster.kill("node3");
      Map<String, String> unsure = new TreeMap<>();
      for (int i = 0; i < 12; i++) {
        connection.send("SET", "unsure" + i, "1");
      }
      for (int i = 0; i < 12; i++) {
        Reply reply = connection.read();
        assertTrue(isUnavailable(reply), "without a quorum SET answered " + reply);
        if (reply.text().startsWith("INDETERMINATE")) {
          unsure.put("unsure" + i, reply.text().split(" ", 3)[1]);
        }
      }
      connection.send("GET", "kept");
      unsure.values().forEach(token -> connection.send("CLIENT", "OUTCOME", token));
      Reply read = connection.read();
      assertTrue(isUnavailable(read), "without a quorum GET answered " + read);
      unsure.values().forEach(token -> assertEquals("*[$unknown]", connection.read().toString()));
      assertEquals("PONG", connection.call("PING").text());

      cluster.restart("node2");
      Await.until(
          "a write after one node is back",
          Await.PATIENCE,
          () -> !connection.call("SET", "again", "2").isError());
      cluster.restart("node3");
      cluster.awaitWritable();
      assertEquals("1", get(connection, "kept").text());
      assertEquals("2", get(connection, "again").text());
      for (int i = 0; i < 12; i++) {
        String key = "unsure" + i;
        String token = unsure.get(key);
        if (token != null) {
          Await.until(
              "the outcome of " + key,
              Await.PATIENCE,
              () -> !connection.call("CLIENT", "OUTCOME", token).toString().equals("*[$unknown]"));
        }
        Reply outcome = token == null ? null : connection.call("CLIENT", "OUTCOME", token);
        boolean executed = token != null && outcome.parts().getFirst().text().equals("executed");
        assertEquals(!executed, get(connection, key).isNil(), key + ": " + outcome);
      }
    }
  }

  private static boolean isUnavailable(Reply reply) {
    return reply.isError()
        && (reply.text().startsWith("CLUSTERDOWN ") || reply.text().startsWith("INDETERMINATE "));
  }

  /** The short deadline may pass on a busy machine. */
  private static Reply get(RespConnection connection, String key) {
    return Retry.call(
        "GET " + key, QuorumLossTest::isUnavailable, () -> connection.call("GET", key));
  }
}
