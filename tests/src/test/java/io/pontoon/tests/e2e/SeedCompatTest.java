package io.pontoon.tests.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A cluster that is started with {@code seed-compat} reproduces the exact commands and replies of
 * the stores that preceded Pontoon.
 */
@Tag("integration")
final class SeedCompatTest {
  private static int httpPort;
  private static DevServer server;

  @BeforeAll
  static void start() {
    httpPort = Places.freePort();
    server = new DevServer(1, "seed-compat=yes", "metrics.port=" + httpPort);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Reply call(String line) {
    try (RespConnection connection = RespConnection.open(server.port())) {
      return connection.call(line.split(" ", -1));
    }
  }

  @Test
  void setTakesSecondsAfterTheValue() {
    assertEquals("OK", call("SET expiring v 6000").text());
    assertTrue(call("TTL expiring").number() > 0);
    assertEquals("ERR SET requires key and value", call("SET expiring").text());
  }

  @Test
  void raftAndFaultHaveTheirOwnErrors() {
    assertEquals("OK replicated command SET", call("RAFT RAFT_REPLICATE SET k v").text());
    assertEquals("ERROR: No command specified", call("RAFT RAFT_REPLICATE").text());
    assertEquals("ERROR: No command specified", call("RAFT").text());
    assertEquals("ERROR: Unknown raft command", call("RAFT OTHER").text());
    assertEquals("ERR Unknown fault action: OTHER", call("FAULT other").text());
    assertTrue(call("CLIENT other").text().startsWith("ERR unknown subcommand"));
  }

  @Test
  void rebalanceReportsItsStatus() {
    assertEquals(
        List.of("migrations_started", "0", "status", "balanced"), call("REBALANCE").lines());
    assertEquals("OK", call("REBALANCE START").text());
  }

  @Test
  void theShellShowsItsPromptAndFarewellWithPipedInput() {
    String port = Integer.toString(server.port());
    Processes.Ended shell =
        Processes.run(
            Await.PATIENCE,
            Map.of("PONTOON_NO_BUILD", "1"),
            """
            SET 'a b' c
            REBALANCE
            LEADER
            CONSISTENCY quorum
            CONSISTENCY
            CONSISTENCY one
            CONSISTENCY
            CONSISTENCY most
            QUIT
            """
                .getBytes(UTF_8),
            List.of(Places.launcher().toString(), "cli", "127.0.0.1", port));
    assertEquals(
        """
        minidb:PORT> OK
        minidb:PORT> {
          "migrations_started": 0,
          "status": "balanced"
        }
        minidb:PORT> Current leader: node1
        minidb:PORT> Default consistency set to: QUORUM
        minidb:PORT> Default consistency: QUORUM
        minidb:PORT> Default consistency set to: ONE
        minidb:PORT> Default consistency: ONE
        minidb:PORT> Invalid consistency level. Valid: ONE, ANY, QUORUM, ALL, STRONG, SESSION
        minidb:PORT> Goodbye!
        """
            .replace("PORT", port),
        shell.out());
  }

  @Test
  void httpNeedsNoHeaders() throws Exception {
    String ok = "200 {'success':true,'data':'OK'}";
    assertEquals(ok, send(request("/health")));
    assertEquals("200 ok\n", send(request("/health").header("Accept", "text/plain")));
    assertEquals(ok, send(set("{'key':'k','value':'v'}")));
    assertEquals("400 {'success':false,'error':'Key is required'}", send(set("{'value':'v'}")));
    assertEquals("400 {'success':false,'error':'Invalid request body'}", send(set("{")));
  }

  @Test
  void aWebPageStillCannotWrite() throws Exception {
    String response = send(set("{'key':'page','value':'v'}").header("Origin", "http://other.test"));
    assertTrue(response.startsWith("403 "), response);
    assertTrue(call("GET page").isNil());
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + path));
  }

  /**
   * A request with the content type of {@code curl -d}. Single quotes in the body become double
   * quotes.
   */
  private static HttpRequest.Builder set(String body) {
    return request("/api/v1/set")
        .header("Content-Type", "application/x-www-form-urlencoded")
        .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
  }

  private static String send(HttpRequest.Builder request) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<String> response =
          client.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body().replace('"', '\'');
    }
  }
}
