package io.pontoon.common.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.pontoon.common.config.StartupException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * {@code GET /metrics} over HTTP, and beside it {@code /health}, which answers as long as the
 * process does, and {@code /ready}, which tells whether it should get work. These two answer
 * anybody, since probes have no password, and tell a stranger no more than yes or no. Has one
 * thread of its own, which also reads the gauges.
 */
public final class MetricsServer implements AutoCloseable {
  private static final int BACKLOG = 16;
  private static final Set<String> PATHS = Set.of("/metrics", "/health", "/ready");

  /** Who may read the metrics, and why a process is not ready. Asked on the server's thread. */
  @FunctionalInterface
  public interface Readers {
    Readers ANYBODY = (host, authorization) -> true;

    /** {@code authorization}: that header of the request; null when it has none. */
    boolean admits(String host, String authorization);
  }

  private final HttpServer server;
  private final List<Metrics> sources;
  private final Supplier<String> unready;
  private final Readers readers;

  private MetricsServer(
      HttpServer server, List<Metrics> sources, Supplier<String> unready, Readers readers) {
    this.readers = readers;
    this.server = server;
    this.sources = sources;
    this.unready = unready;
  }

  /**
   * @param port 0 picks a free one
   * @throws StartupException when the port is taken or the address is not this machine's
   */
  public static MetricsServer start(String bind, int port, List<Metrics> sources)
      throws StartupException {
    return start(bind, port, sources, () -> null, Readers.ANYBODY);
  }

  /** {@code unready}: why the process should get no work now; null when it should. */
  public static MetricsServer start(
      String bind, int port, List<Metrics> sources, Supplier<String> unready, Readers readers)
      throws StartupException {
    try {
      InetSocketAddress address = new InetSocketAddress(bind, port);
      if (address.isUnresolved()) {
        throw new StartupException("metrics.bind: there is no host '" + bind + "'");
      }
      MetricsServer server =
          new MetricsServer(
              HttpServer.create(address, BACKLOG), List.copyOf(sources), unready, readers);
      server.server.createContext("/", server::answer);
      server.server.start();
      return server;
    } catch (BindException e) {
      throw new StartupException(
          "metrics.port: cannot listen on " + bind + ":" + port + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new StartupException("metrics.port: " + e.getMessage(), e);
    }
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String missing = path.equals("/ready") ? unready.get() : null;
      if (!PATHS.contains(path)) {
        exchange.sendResponseHeaders(404, -1);
      } else if (!exchange.getRequestMethod().equals("GET")) {
        exchange.sendResponseHeaders(405, -1);
      } else if (missing != null) {
        say(exchange, 503, admits(exchange) ? "not ready: " + missing : "not ready");
      } else if (!path.equals("/metrics")) {
        say(exchange, 200, "ok");
      } else if (!admits(exchange)) {
        exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"pontoon\"");
        say(exchange, 401, "NOAUTH a user who may call INFO, and its password, are required");
      } else {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        Exposition.write(sources, text);
        exchange.getResponseHeaders().set("Content-Type", Exposition.CONTENT_TYPE);
        exchange.sendResponseHeaders(200, text.size());
        text.writeTo(exchange.getResponseBody());
      }
    }
  }

  private boolean admits(HttpExchange exchange) {
    return readers.admits(
        exchange.getRemoteAddress().getAddress().getHostAddress(),
        exchange.getRequestHeaders().getFirst("Authorization"));
  }

  private static void say(HttpExchange exchange, int status, String line) throws IOException {
    byte[] text = (line + "\n").getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
    exchange.sendResponseHeaders(status, text.length);
    exchange.getResponseBody().write(text);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
