package io.pontoon.common.metrics;

import static io.netty.handler.codec.http.HttpResponseStatus.BAD_REQUEST;
import static io.netty.handler.codec.http.HttpResponseStatus.METHOD_NOT_ALLOWED;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;
import static io.netty.handler.codec.http.HttpResponseStatus.UNAUTHORIZED;
import static java.util.concurrent.CompletableFuture.completedStage;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.http.AcceptHeader;
import io.pontoon.common.http.HttpEndpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * {@code GET /metrics} over HTTP, and beside it {@code /health}, which answers as long as the
 * process does, and {@code /ready}, which tells whether it should get work. These two answer
 * anybody, since probes have no password, and tell a stranger no more than yes or no. One worker
 * thread checks passwords and reads the gauges, so that neither delays a probe.
 */
public final class MetricsServer implements AutoCloseable {
  private static final int QUEUED_MAX = 256;
  private static final Set<String> PATHS = Set.of("/metrics", "/health", "/ready");

  /** For a process that serves nothing else over HTTP. */
  public static final HttpEndpoint.Handler NO_OTHER_PATHS =
      (_, _) -> completedStage(empty(NOT_FOUND));

  /** Who may read the metrics, and why a process is not ready. Asked on the worker thread. */
  @FunctionalInterface
  public interface Readers {
    Readers ANYBODY = (host, authorization) -> true;

    /** {@code authorization}: that header of the request; null when it has none. */
    boolean admits(String host, String authorization);

    /**
     * Whether a request without credentials would be admitted. A readiness probe is no attempt to
     * read the metrics, so a refusal is not recorded.
     */
    default boolean isOpen(String host) {
      return admits(host, null);
    }

    /** Whether these credentials are not checked for now, because too many were wrong. */
    default boolean isThrottled(String host, String authorization) {
      return false;
    }
  }

  private final HttpEndpoint endpoint;
  private final List<Metrics> sources;
  private final Supplier<String> unready;
  private final Readers readers;
  private volatile BooleanSupplier isJsonDefault = () -> false;
  private final ExecutorService worker =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(QUEUED_MAX),
          Thread.ofPlatform().name("metrics").daemon().factory());

  private MetricsServer(
      InetSocketAddress address,
      List<Metrics> sources,
      Supplier<String> unready,
      Readers readers,
      HttpEndpoint.Handler others)
      throws IOException {
    this.readers = readers;
    this.sources = sources;
    this.unready = unready;
    this.endpoint = HttpEndpoint.listen(address, new Paths(others));
  }

  /** Answers this server's own paths, and leaves all else to {@code others}. */
  private final class Paths implements HttpEndpoint.Handler {
    private final HttpEndpoint.Handler others;

    Paths(HttpEndpoint.Handler others) {
      this.others = others;
    }

    @Override
    public CompletionStage<FullHttpResponse> handle(Channel client, FullHttpRequest request) {
      if (request.uri().startsWith("/api/")) { // its keys need not be valid in a java.net.URI
        return others.handle(client, request);
      }
      String path;
      try {
        path = String.valueOf(new URI(request.uri()).getPath());
      } catch (URISyntaxException malformed) {
        return completedStage(rejection(BAD_REQUEST, "the URL is malformed; percent-encode it"));
      }
      String host = ((InetSocketAddress) client.remoteAddress()).getAddress().getHostAddress();
      return PATHS.contains(path) ? answer(host, path, request) : others.handle(client, request);
    }

    @Override
    public Duration idleTimeout() {
      return others.idleTimeout();
    }

    @Override
    public int bodyBytesMax() {
      return others.bodyBytesMax();
    }

    @Override
    public FullHttpResponse rejection(HttpResponseStatus status, String why) {
      return others.rejection(status, why);
    }

    @Override
    public boolean startTls(Channel client) {
      return others.startTls(client);
    }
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
    return start(bind, port, sources, unready, readers, NO_OTHER_PATHS);
  }

  /** {@code others}: answers all other paths of the port. */
  public static MetricsServer start(
      String bind,
      int port,
      List<Metrics> sources,
      Supplier<String> unready,
      Readers readers,
      HttpEndpoint.Handler others)
      throws StartupException {
    InetSocketAddress address = new InetSocketAddress(bind, port);
    if (address.isUnresolved()) {
      throw new StartupException("metrics.bind: there is no host '" + bind + "'");
    }
    try {
      return new MetricsServer(address, List.copyOf(sources), unready, readers, others);
    } catch (IOException e) {
      throw new StartupException(
          "metrics.port: cannot listen on " + HostPort.text(bind, port) + ": " + e.getMessage(), e);
    }
  }

  /** While {@code condition} holds, {@code /health} answers JSON unless a client prefers text. */
  public MetricsServer withJsonHealthIf(BooleanSupplier condition) {
    isJsonDefault = condition;
    return this;
  }

  public int port() {
    return endpoint.port();
  }

  private CompletionStage<FullHttpResponse> answer(String host, String path, HttpRequest request) {
    if (!request.method().equals(HttpMethod.GET)) {
      FullHttpResponse refusal = empty(METHOD_NOT_ALLOWED);
      refusal.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
      return completedStage(refusal);
    }
    String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
    if (path.equals("/metrics")) {
      return onWorker(() -> {
        if (readers.isThrottled(host, authorization)) {
          return throttled();
        }
        return readers.admits(host, authorization) ? metrics() : unauthorized();
      });
    }
    String missing = path.equals("/ready") ? unready.get() : null;
    if (path.equals("/health") && wantsJson(request)) {
      byte[] json = "{\"success\":true,\"data\":\"OK\"}".getBytes(StandardCharsets.UTF_8);
      return completedStage(response(OK, "application/json", json));
    }
    if (missing == null) {
      return completedStage(say(OK, "ok"));
    }
    return onWorker(() -> {
      boolean isAdmitted =
          authorization == null ? readers.isOpen(host) : readers.admits(host, authorization);
      return say(SERVICE_UNAVAILABLE, "not ready" + (isAdmitted ? ": " + missing : ""));
    });
  }

  private boolean wantsJson(HttpRequest request) {
    return isJsonDefault.getAsBoolean()
        ? !AcceptHeader.prefers(request.headers(), "text/plain", "application/json")
        : AcceptHeader.prefers(request.headers(), "application/json", "text/plain");
  }

  private CompletionStage<FullHttpResponse> onWorker(Supplier<FullHttpResponse> slow) {
    try {
      return CompletableFuture.supplyAsync(slow, worker);
    } catch (RejectedExecutionException full) {
      return completedStage(say(SERVICE_UNAVAILABLE, "BUSY too many requests are queued; retry"));
    }
  }

  private FullHttpResponse metrics() {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try {
      Exposition.write(sources, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return response(OK, Exposition.CONTENT_TYPE, text.toByteArray());
  }

  private static FullHttpResponse unauthorized() {
    FullHttpResponse response =
        say(UNAUTHORIZED, "NOAUTH a user who may call INFO, and its password, are required");
    response.headers().set("WWW-Authenticate", "Basic realm=\"pontoon\"");
    return response;
  }

  private static FullHttpResponse throttled() {
    FullHttpResponse response =
        say(HttpResponseStatus.TOO_MANY_REQUESTS, "too many wrong passwords; retry in 10 s");
    response.headers().set(HttpHeaderNames.RETRY_AFTER, 10);
    return response;
  }

  private static FullHttpResponse say(HttpResponseStatus status, String line) {
    return response(
        status, "text/plain; charset=utf-8", (line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private static FullHttpResponse empty(HttpResponseStatus status) {
    return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
  }

  private static FullHttpResponse response(HttpResponseStatus status, String type, byte[] body) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
    response.headers().set("Content-Type", type);
    return response;
  }

  @Override
  public void close() {
    endpoint.close();
    worker.shutdownNow();
  }
}
