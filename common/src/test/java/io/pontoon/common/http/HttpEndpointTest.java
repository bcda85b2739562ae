package io.pontoon.common.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.pontoon.common.metrics.MetricsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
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

  /** Answers with the method, the target, the host and the body. */
  private static HttpEndpoint echo(Duration idleTimeout) throws IOException {
    return HttpEndpoint.listen(
        new InetSocketAddress(LOOPBACK, 0),
        new HttpEndpoint.Handler() {
          @Override
          public CompletionStage<FullHttpResponse> handle(Channel client, FullHttpRequest request) {
            String text =
                "<%s %s %s %s>\n"
                    .formatted(
                        request.method(),
                        request.uri(),
                        request.headers().get("host"),
                        request.content().toString(US_ASCII));
            return CompletableFuture.completedStage(
                new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.OK,
                    Unpooled.copiedBuffer(text, US_ASCII)));
          }

          @Override
          public Duration idleTimeout() {
            return idleTimeout;
          }
        });
  }

  @Test
  void anIncompleteRequestTimesOut() throws Exception {
    try (HttpEndpoint endpoint = echo(Duration.ofMillis(50))) {
      for (String part : HALF_SENT) {
        assertTrue(statuses(send(endpoint.port(), part)).isEmpty());
      }
    }
  }

  @Test
  void aRequestThatKeepsArrivingOutlastsTheIdleTimeoutButNotForEver() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(),
            new HttpConnection(channel, new HttpConnections(), MetricsServer.NO_OTHER_PATHS));
    for (String part : List.of("PUT / HT", "TP/1.1\r\nContent-Length: 9\r\n", "\r\n1", "2", "3")) {
      assertTrue(channel.isOpen(), part);
      channel.writeInbound(Unpooled.copiedBuffer(part, US_ASCII));
      channel.advanceTimeBy(70, TimeUnit.SECONDS);
      channel.runPendingTasks();
    }
    assertFalse(channel.isOpen());
  }

  @Test
  void aLongPipelineIsAnsweredInFull() throws Exception {
    String requests = "GET /health HTTP/1.1\r\n\r\n".repeat(500) + get("/health");
    try (MetricsServer server = MetricsServer.start("127.0.0.1", 0, List.of())) {
      assertEquals(Collections.nCopies(501, "200"), statuses(send(server.port(), requests)));
    }
  }

  @Test
  void headIsGetWithoutTheBodyAndAnAbsoluteTargetNamesTheHost() throws Exception {
    String requests =
        "PUT /a HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\nx"
            + "HEAD /b HTTP/1.1\r\n\r\n"
            + "GET http://db.example:80?c HTTP/1.0\r\nHost: other\r\n\r\n";
    try (HttpEndpoint endpoint = echo(Duration.ofHours(1))) {
      String text = text(send(endpoint.port(), requests));
      assertEquals(
          List.of("<PUT /a null x>", "<GET /?c db.example:80 >"),
          text.lines().filter(line -> line.startsWith("<")).toList());
      assertTrue(text.contains("content-length: " + "<GET /b null >\n".length()), text);
      String date = "date: \\w{3}, \\d\\d \\w{3} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT";
      assertEquals(3, text.lines().filter(line -> line.matches(date)).count(), text);
    }
  }

  @Test
  void aBodyThatIsNotThePlainContentIsRefused() throws Exception {
    String put = "PUT / HTTP/1.1\r\n%s\r\n\r\n%s";
    String requests =
        put.formatted("Content-Encoding: GZip\r\nContent-Length: 1", "x")
            + put.formatted("Content-Range: bytes 0-0/2\r\nContent-Length: 1", "x")
            + put.formatted("Transfer-Encoding: gzip, chunked", "1\r\nx\r\n0\r\n\r\n")
            + put.formatted("Content-Encoding: identity\r\nContent-Length: 1", "x")
            + put.formatted("Transfer-Encoding: gzip", get("/"));
    try (HttpEndpoint endpoint = echo(Duration.ofHours(1))) {
      assertEquals(
          List.of("415", "400", "501", "200", "400"), statuses(send(endpoint.port(), requests)));
    }
  }

  @Test
  void refusalsHaveTheirOwnStatusAndHeaders() throws Exception {
    try (MetricsServer server = MetricsServer.start("127.0.0.1", 0, List.of())) {
      String large = "a".repeat(100_000);
      assertEquals(List.of("414"), statuses(send(server.port(), get("/" + large))));
      assertEquals(
          List.of("431"),
          statuses(send(server.port(), "GET / HTTP/1.1\r\nX: " + large + "\r\n\r\n")));
      String refusal = text(send(server.port(), "PUT /health HTTP/1.0\r\n\r\n"));
      assertTrue(refusal.contains("allow: GET, HEAD"), refusal);
    }
  }

  @Test
  void theAcceptHeaderRanksTypes() {
    Map.of(
            "application/json", true,
            "text/plain, Application/JSON", true,
            "application/json; q=0", false,
            "application/json;q=0.5, text/*", false,
            "application/json;q=0.5, */*;q=.1", true,
            "text/plain;q=0, */*", true,
            "application/json-seq", false,
            "*/*", false)
        .forEach((header, json) ->
            assertEquals(
                json,
                AcceptHeader.prefers(
                    new DefaultHttpHeaders().add("accept", header),
                    "application/json",
                    "text/plain"),
                header));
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
  private static String text(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), US_ASCII);
  }

  private static List<String> statuses(Socket socket) throws IOException {
    return text(socket)
        .lines()
        .filter(line -> line.startsWith("HTTP/1.1 "))
        .map(line -> line.substring(9, 12))
        .toList();
  }
}
