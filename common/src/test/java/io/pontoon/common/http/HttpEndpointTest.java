package io.pontoon.common.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.pontoon.common.metrics.MetricsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HttpEndpointTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final List<String> HALF_SENT =
      List.of(
          "", "GET /hea", "GET / HTTP/1.1\r\nHost:", "GET / HTTP/1.1\r\nContent-Length: 9\r\n\r\n");

  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void moreStalledClientsThanTheLimitBlockNoRoute() throws Exception {
    try (MetricsServer server = MetricsServer.start("127.0.0.1", 0, List.of())) {
      for (int i = 0; i < 2 * HttpEndpoint.CONNECTIONS_MAX; i++) {
        send(server.port(), HALF_SENT.get(i % HALF_SENT.size()));
      }
      for (String path : List.of("/health", "/ready", "/metrics?x=1")) {
        assertEquals(List.of("200"), statuses(send(server.port(), get(path))), path);
      }
    }
  }

  @Test
  void aSlowScrapeBlocksNoProbe() throws Exception {
    CompletableFuture<Void> checking = new CompletableFuture<>();
    CompletableFuture<Boolean> admitted = new CompletableFuture<>();
    MetricsServer.Readers slow = (_, _) -> checking.complete(null) && admitted.join();
    try (MetricsServer server = MetricsServer.start("127.0.0.1", 0, List.of(), () -> null, slow)) {
      Socket scrape = send(server.port(), get("/metrics"));
      scrape.shutdownOutput();
      checking.join();
      assertEquals(List.of("200"), statuses(send(server.port(), get("/health"))));
      assertEquals(List.of("200"), statuses(send(server.port(), get("/ready"))));
      admitted.complete(false);
      assertEquals(List.of("401"), statuses(scrape));
    }
  }

  @Test
  void pipelinedAndMalformedRequestsAreAnsweredInOrder() throws Exception {
    String requests =
        String.join(
            " HTTP/1.1\r\n\r\n",
            "GET /metrics",
            "GET /other",
            "PUT /health",
            "GET /%zz",
            "nonsense\r\n\r\n");
    try (MetricsServer server = MetricsServer.start("127.0.0.1", 0, List.of())) {
      assertEquals(
          List.of("200", "404", "405", "400", "400"), statuses(send(server.port(), requests)));
    }
  }

  @Test
  void longLinesAndBareLineFeedsAreAccepted() throws Exception {
    String requests =
        "GET /metrics?x=%s HTTP/1.1\r\nCookie: %s\r\n\r\nGET /metrics HTTP/1.0\nHost: a\n\n"
            .formatted("a".repeat(6_000), "b".repeat(30_000));
    try (MetricsServer server = MetricsServer.start("127.0.0.1", 0, List.of())) {
      assertEquals(List.of("200", "200"), statuses(send(server.port(), requests)));
    }
  }

  @Test
  void anIncompleteRequestTimesOut() throws Exception {
    HttpEndpoint.Handler ok =
        (_, _) ->
            CompletableFuture.completedStage(
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
    try (HttpEndpoint endpoint =
        HttpEndpoint.listen(new InetSocketAddress(LOOPBACK, 0), Duration.ofMillis(50), ok)) {
      assertTrue(statuses(send(endpoint.port(), "")).isEmpty());
    }
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.0\r\n\r\n";
  }

  private Socket send(int port, String text) throws IOException {
    Socket socket = new Socket(LOOPBACK, port);
    sockets.add(socket);
    socket.setSoTimeout(300_000);
    socket.getOutputStream().write(text.getBytes(US_ASCII));
    return socket;
  }

  /** Reads until the server closes. */
  private static List<String> statuses(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), US_ASCII)
        .lines()
        .filter(line -> line.startsWith("HTTP/1.1 "))
        .map(line -> line.substring(9, 12))
        .toList();
  }
}
