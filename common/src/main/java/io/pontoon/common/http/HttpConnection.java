package io.pontoon.common.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests of one connection one at a time, in order. Used on the event loop. */
@NullMarked
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);
  private static final int PIPELINED_MAX = 64;
  private static final int PIPELINED_BYTES_MAX = 128 << 10;

  private final Channel channel;

  /** All connections of the endpoint, least recently answered first. */
  private final SequencedSet<HttpConnection> connections;

  private final Duration timeout;
  private final HttpEndpoint.Handler handler;

  /** Complete requests without their bodies; the first is being served. */
  private final Queue<HttpRequest> requests = new ArrayDeque<>();

  private @Nullable Future<?> deadline;
  private boolean inputEnded;

  HttpConnection(
      Channel channel,
      SequencedSet<HttpConnection> connections,
      Duration timeout,
      HttpEndpoint.Handler handler) {
    this.channel = channel;
    this.connections = connections;
    this.timeout = timeout;
    this.handler = handler;
  }

  boolean isServing() {
    return !requests.isEmpty();
  }

  void close() {
    connections.remove(this);
    cancelDeadline();
    var _ = channel.close();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    restartDeadline();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest full) {
    if (requests.size() == PIPELINED_MAX
        || requests.stream().mapToInt(HttpConnection::bytes).sum() > PIPELINED_BYTES_MAX) {
      close();
      return;
    }
    HttpRequest request =
        new DefaultHttpRequest(full.protocolVersion(), full.method(), full.uri(), full.headers());
    request.setDecoderResult(full.decoderResult());
    requests.add(request);
    if (requests.size() == 1) {
      serve(request);
    }
  }

  /** What a queued request takes on the heap, roughly. */
  private static int bytes(HttpRequest request) {
    int bytes = request.uri().length();
    for (Map.Entry<String, String> header : request.headers()) {
      bytes += header.getKey().length() + header.getValue().length() + 64;
    }
    return bytes;
  }

  private void serve(HttpRequest request) {
    if (request.decoderResult().isFailure()) {
      respond(request, empty(HttpResponseStatus.BAD_REQUEST));
      return;
    }
    cancelDeadline(); // the time that the handler takes is not the client's
    String host = ((InetSocketAddress) channel.remoteAddress()).getAddress().getHostAddress();
    var _ =
        CompletableFuture.completedStage(request)
            .thenCompose(each -> handler.handle(host, each))
            .exceptionally(HttpConnection::failed)
            .thenAcceptAsync(response -> respond(request, response), channel.eventLoop());
  }

  private void respond(HttpRequest request, FullHttpResponse response) {
    boolean keepAlive = request.decoderResult().isSuccess() && HttpUtil.isKeepAlive(request);
    HttpUtil.setKeepAlive(response.headers(), request.protocolVersion(), keepAlive);
    HttpUtil.setContentLength(response, response.content().readableBytes());
    restartDeadline();
    var _ =
        channel.writeAndFlush(response).addListener(done -> written(done.isSuccess() && keepAlive));
  }

  private void written(boolean keepAlive) {
    requests.remove();
    if (!keepAlive || (inputEnded && requests.isEmpty())) {
      close();
    } else if (requests.isEmpty()) {
      restartDeadline();
    } else {
      serve(requests.element());
    }
  }

  /** Bytes that trickle in do not extend it. */
  private void restartDeadline() {
    cancelDeadline();
    if (channel.isOpen()) {
      connections.addLast(this);
      deadline = channel.eventLoop().schedule(this::close, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    inputEnded |= event instanceof ChannelInputShutdownEvent;
    if (inputEnded && requests.isEmpty()) {
      close();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    close();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log.debug("HTTP connection {} failed", channel, cause);
    close();
  }

  private static FullHttpResponse failed(Throwable cause) {
    log.warn("an HTTP request failed", cause);
    return empty(HttpResponseStatus.INTERNAL_SERVER_ERROR);
  }

  private static FullHttpResponse empty(HttpResponseStatus status) {
    return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
  }
}
