package io.pontoon.ops.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pod against a mock of the Kubernetes API on loopback. */
final class PodApiTest {
  private record Answer(int status, String body) {}

  /** The mock's scripted answers. The last one is repeated. */
  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();

  private HttpServer api;
  private Pod pod;

  @BeforeEach
  void start(@TempDir Path account) throws IOException {
    Files.writeString(account.resolve("token"), "token");
    Files.writeString(account.resolve("namespace"), "shop");
    Files.writeString(account.resolve("ca.crt"), "");
    api = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    api.createContext("/apis/apps/v1/namespaces/shop/statefulsets/nodes", this::answer);
    api.start();
    URI address = URI.create("http://127.0.0.1:" + api.getAddress().getPort());
    pod = new Pod("nodes", 2, account, address, pause -> {});
    assertEquals(OptionalInt.of(3), wanted(replicas("3")));
  }

  @AfterEach
  void stop() {
    api.stop(0);
  }

  @Test
  void anErrorIsNeverZeroReplicas() {
    for (Answer error :
        List.of(
            new Answer(401, "{}"),
            new Answer(403, "{}"),
            new Answer(404, "404 page not found"),
            new Answer(404, "{\"reason\": \"NotFound\", \"details\": {}}"),
            new Answer(429, "{}"),
            new Answer(500, "{}"),
            new Answer(200, "<html>"),
            replicas("\"many\""))) {
      assertEquals(OptionalInt.empty(), wanted(error), error.toString());
    }
  }

  @Test
  void temporaryErrorsAreRetried() {
    assertEquals(
        OptionalInt.of(2), wanted(new Answer(429, "{}"), new Answer(503, "{}"), replicas("2")));
  }

  @Test
  void aSetThatIsDeletedOrScaledToZeroWantsNoPods() {
    String gone = "{\"reason\": \"NotFound\", \"details\": {\"name\": \"nodes\"}}";
    assertEquals(OptionalInt.of(0), wanted(new Answer(404, gone)));
    assertEquals(OptionalInt.of(0), wanted(replicas("0")));
  }

  @Test
  void aPodBlocksARepairOnlyWhileNoOldPodIsReady() {
    assertTrue(blocksRepair("replicas: 3, updatedReplicas: 1", false));
    assertTrue(blocksRepair("replicas: 3, updatedReplicas: 1, readyReplicas: 1", true));
    assertTrue(blocksRepair("replicas: 5, updatedReplicas: 3, readyReplicas: 2", false));
    assertFalse(blocksRepair("replicas: 3, updatedReplicas: 1, readyReplicas: 1", false));
    assertFalse(blocksRepair("replicas: 3, updatedReplicas: 1, readyReplicas: 2", true));
    assertFalse(blocksRepair("replicas: 3, updatedReplicas: 3", false), "no update is under way");
    assertFalse(blocksRepair("replicas: 5, updatedReplicas: 1", false), "this pod is an old one");
    assertFalse(blocksRepair("", false));
  }

  private boolean blocksRepair(String status, boolean counted) {
    answers.clear();
    answers.add(new Answer(200, "{status: {" + status + "}}"));
    return pod.blocksRepair(counted);
  }

  private static Answer replicas(String count) {
    return new Answer(200, "{\"metadata\": {}, \"spec\": {\"replicas\": " + count + "}}");
  }

  private OptionalInt wanted(Answer... next) {
    answers.clear();
    answers.addAll(List.of(next));
    return pod.wanted();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer = answers.size() > 1 ? answers.remove() : answers.element();
      byte[] body = answer.body.getBytes(UTF_8);
      exchange.sendResponseHeaders(answer.status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
