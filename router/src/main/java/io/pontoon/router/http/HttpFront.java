package io.pontoon.router.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.AttributeKey;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.http.HttpEndpoint;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.router.audit.Actor;
import io.pontoon.router.audit.AuditRecord;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.console.ConsoleState;
import io.pontoon.router.request.RouterLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes a request on the HTTP port's event loop, checks where it comes from, and runs its operation
 * on the router loop of its connection.
 */
@NullMarked
public final class HttpFront implements HttpEndpoint.Handler {
  private static final int BODY_BYTES_MAX = 1 << 20;
  private static final AttributeKey<GateClient> CLIENT = AttributeKey.valueOf("gate-client");
  private static final AttributeKey<TlsLayer.Opened> TLS = AttributeKey.valueOf("tls-opened");

  private final @Nullable TlsLayer tls;
  private final AccessControl access;
  private final Supplier<ClusterSettings> settings;
  private final AccessGuard guard;
  private final List<GateClients> fronts;
  private final List<Route> routes;
  private final Duration idleTimeout;
  private int nextFront;

  /** {@code tls} is the client port's TLS layer, or null if it has none. */
  public HttpFront(
      RouterConfig config,
      @Nullable TlsLayer tls,
      List<RouterLoop> loops,
      AccessControl access,
      Supplier<ClusterSettings> settings,
      Supplier<ConsoleState> console) {
    this.tls = tls;
    this.access = access;
    this.settings = settings;
    this.idleTimeout = Duration.ofMillis(config.get(RouterConfig.HTTP_IDLE_TIMEOUT));
    this.guard = new AccessGuard(config, tls != null && !tls.allowsPlain());
    this.fronts = loops.stream().map(GateClients::new).toList();
    this.routes = new ArrayList<>(ApiRoutes.ALL);
    if (config.get(RouterConfig.HTTP_API) != RouterConfig.HttpApi.OFF) {
      routes.addAll(ConsoleRoutes.of(console.get()));
    }
  }

  @Override
  public CompletionStage<FullHttpResponse> handle(Channel channel, FullHttpRequest http) {
    String[] target = http.uri().split("\\?", 2);
    Route route = find(http.method().name(), target[0]);
    if (route == null) {
      return completedFuture(noRoute(target[0]));
    }
    try {
      TlsLayer.Opened opened = channel.attr(TLS).get();
      boolean isLocal = AccessGuard.isLocal(channel, http.headers());
      checkAccess(channel, route, isLocal, http.headers());
      GateClient.Identity identity =
          new GateClient.Identity(
              http.headers().get(HttpHeaderNames.AUTHORIZATION, ""),
              opened == null ? null : opened.certificateName(),
              isLocal);
      ApiRequest request =
          new ApiRequest(
              http,
              route,
              target[0],
              target.length == 1 ? "" : target[1],
              settings.get().isSeedCompatible());
      return run(route, request, identity, clientOf(channel));
    } catch (ApiException refused) {
      return completedFuture(Responses.error(refused, route.form()));
    }
  }

  /**
   * Throws unless the client may use the route. The audit log records a refusal as a refused login,
   * as it does for protected mode.
   */
  private void checkAccess(Channel channel, Route route, boolean isLocal, HttpHeaders headers) {
    try {
      guard.checkClient(isLocal, channel.attr(TLS).get() != null, headers);
      if (route.form() != Route.Form.PAGE) {
        AccessGuard.checkOrigin(headers);
      }
    } catch (ApiException refused) {
      Actor client = Actor.at(channel.remoteAddress(), "http", channel.localAddress());
      access.audit().add(AuditRecord.refusedLogin(client, "DENIED"));
      throw refused;
    }
  }

  private static CompletionStage<FullHttpResponse> run(
      Route route, ApiRequest request, GateClient.Identity identity, GateClient client) {
    // All stages are added on the router loop, so that none runs on the caller's thread.
    return completedFuture(identity)
        .thenComposeAsync(
            _ ->
                completedFuture(identity)
                    .thenCompose(client::begin)
                    .thenCompose(_ -> runIfConditionHolds(route, request, client))
                    .handle((response, thrown) -> finish(route, request, client, response, thrown)),
            client.loop().scheduler());
  }

  private static CompletionStage<FullHttpResponse> runIfConditionHolds(
      Route route, ApiRequest request, GateClient client) {
    Precondition condition = request.precondition();
    if (condition == Precondition.NONE || route.writesOneKey()) {
      return route.operation().run(request, client);
    }
    if (!route.method().equals("GET")) {
      throw new ApiException(
          412, "If-Match and If-None-Match apply only to a single key; nothing was changed");
    }
    return route.operation().run(request, client).thenApply(condition::afterRead);
  }

  private static FullHttpResponse finish(
      Route route,
      ApiRequest request,
      GateClient client,
      FullHttpResponse success,
      @Nullable Throwable thrown) {
    boolean staysOpen = client.end();
    FullHttpResponse response =
        thrown == null
            ? success
            : Responses.error(request.shown(ApiException.causeOf(thrown)), route.form());
    if (!staysOpen) {
      HttpUtil.setKeepAlive(response, false);
    }
    return response;
  }

  private @Nullable Route find(String method, String path) {
    for (Route route : routes) {
      if (route.method().equals(method) && route.matches(path)) {
        return route;
      }
    }
    return null;
  }

  private FullHttpResponse noRoute(String path) {
    String allowed =
        routes.stream()
            .filter(route -> route.matches(path))
            .map(route -> route.method().equals("GET") ? "GET, HEAD" : route.method())
            .collect(Collectors.joining(", "));
    if (allowed.isEmpty()) {
      return rejection(
          HttpResponseStatus.NOT_FOUND, "no such path; /api/v1/openapi.json lists the paths");
    }
    FullHttpResponse response =
        rejection(HttpResponseStatus.METHOD_NOT_ALLOWED, "wrong method; use " + allowed);
    response.headers().set(HttpHeaderNames.ALLOW, allowed);
    return response;
  }

  private GateClient clientOf(Channel channel) {
    GateClient known = channel.attr(CLIENT).get();
    if (known != null) {
      return known;
    }
    nextFront = (nextFront + 1) % fronts.size();
    GateClient client = new GateClient(fronts.get(nextFront), access, channel);
    channel.attr(CLIENT).set(client);
    channel.pipeline().addLast(new UnsentResponses(client.loop().clusterClient().large()));
    var _ =
        channel.closeFuture().addListener(_ -> client.loop().scheduler().execute(client::leave));
    return client;
  }

  @Override
  public Duration idleTimeout() {
    return idleTimeout;
  }

  @Override
  public int bodyBytesMax() {
    return BODY_BYTES_MAX;
  }

  @Override
  public FullHttpResponse rejection(HttpResponseStatus status, String why) {
    return Responses.error(new ApiException(status.code(), why), Route.Form.PLAIN);
  }

  @Override
  public boolean startTls(Channel channel) {
    if (tls == null) {
      return false;
    }
    channel
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof TlsLayer.Opened opened) {
                  channel.attr(TLS).set(opened);
                }
                context.fireUserEventTriggered(event);
              }
            });
    tls.accept(channel);
    return true;
  }
}
