package io.pontoon.common.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests of one connection one at a time, in order. Used on the event loop. */
@NullMarked
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);
  private static final int PIPELINED_MAX = 64;
  private static final int PIPELINED_BYTES_MAX = 128 << 10;

  /**
   * A request that arrives slowly but steadily may take this many idle timeouts in total, so that
   * its memory is freed eventually.
   */
  private static final int TIMEOUTS_OF_REQUEST = 4;

  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

  /** A request with its body, or with the response that rejects it. */
  private static final class Received {
    final HttpRequest head;
    final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    @Nullable FullHttpResponse rejection;

    /** Whether the stream cannot be parsed beyond this request. */
    boolean isLast;

    /** The size of the request line and headers as they arrived. */
    private final int headBytes;

    Received(HttpRequest head) {
      this.head = head;
      int bytes = head.uri().length();
      for (Map.Entry<String, String> header : head.headers()) {
        bytes += header.getKey().length() + header.getValue().length() + 64;
      }
      this.headBytes = bytes;
    }

    /** An estimate of the heap that the request occupies. */
    int heapBytes() {
      return headBytes + body.size();
    }
  }

  private final Channel channel;
  private final HttpConnections connections;
  private final long timeoutNanos;
  private final HttpEndpoint.Handler handler;

  /** Complete requests; the first is being served. */
  private final Queue<Received> requests = new ArrayDeque<>();

  private @Nullable Received incomplete;
  private int reservedBytes;
  private @Nullable Future<?> timer;
  private long deadline;

  /** When the first bytes of the next request arrived; valid while {@link #receiving}. */
  private long receivingSince;

  private boolean receiving;
  private int queuedBytes;

  /** Whether the last response has been sent. Input is dropped until the client closes. */
  private boolean lingering;

  /** Whether the handler is running. That time does not count against the client's timeout. */
  private boolean inHandler;

  private boolean promoted;
  private boolean inputEnded;
  private boolean closed;

  HttpConnection(Channel channel, HttpConnections connections, HttpEndpoint.Handler handler) {
    this.channel = channel;
    this.connections = connections;
    this.timeoutNanos = handler.idleTimeout().toNanos();
    this.handler = handler;
  }

  boolean isServing() {
    return !requests.isEmpty();
  }

  void promote() {
    promoted = true;
    connections.remove(this);
  }

  void close() {
    closed = true;
    connections.remove(this);
    release(reservedBytes);
    if (timer != null) {
      timer.cancel(false);
    }
    var _ = channel.close();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    restartDeadline();
    checkDeadline();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (closed || lingering) {
      return;
    }
    if (part instanceof HttpRequest head) {
      incomplete = new Received(head);
    }
    Received request = incomplete;
    if (request == null) {
      return;
    }
    if (part.decoderResult().isFailure()) {
      request.isLast = true;
      request.rejection = RequestHeads.malformed(part.decoderResult().cause(), handler);
    } else if (part instanceof HttpContent content) {
      append(request, content.content());
    } else {
      request.rejection = RequestHeads.unsupported(request.head, handler);
      request.isLast = !RequestHeads.hasKnownLength(request.head);
      if (HttpUtil.is100ContinueExpected(request.head)) {
        answerExpectation(request);
      }
    }
    if (request.isLast || part instanceof LastHttpContent) {
      incomplete = null;
      enqueue(request);
    }
  }

  /** Any input extends the deadline, even a partial line that the decoder has buffered. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (lingering || !requests.isEmpty()) {
      return;
    }
    if (!receiving) {
      receiving = true;
      receivingSince = now();
    }
    long left = receivingSince + TIMEOUTS_OF_REQUEST * timeoutNanos - now();
    deadline = now() + Math.min(timeoutNanos, left);
  }

  private void answerExpectation(Received request) {
    if (HttpUtil.getContentLength(request.head, 0L) > handler.bodyBytesMax()) {
      rejectAsTooLarge(request);
    }
    if (request.rejection != null) {
      request.isLast = true;
    } else if (requests.isEmpty()) {
      // Bypass the HTTP codec: it would count 100 Continue as the request's response, and lose
      // track of which responses are to HEAD.
      var _ =
          channel
              .pipeline()
              .context(HttpServerCodec.class)
              .writeAndFlush(Unpooled.copiedBuffer(CONTINUE, StandardCharsets.US_ASCII));
    }
  }

  /**
   * Adds a part of the request's body. The rest of a rejected body is read and dropped, so that the
   * client still gets the response.
   */
  private void append(Received request, ByteBuf part) {
    int bytes = part.readableBytes();
    if (bytes == 0 || request.rejection != null) {
      return;
    }
    if (request.body.size() + bytes > handler.bodyBytesMax()) {
      rejectAsTooLarge(request);
    } else if (connections.reserve(bytes)) {
      reservedBytes += bytes;
      request.body.writeBytes(ByteBufUtil.getBytes(part));
    } else {
      reject(
          request,
          HttpResponseStatus.SERVICE_UNAVAILABLE,
          "BUSY too many request bodies are being received; retry; not executed");
    }
  }

  private void rejectAsTooLarge(Received request) {
    reject(
        request,
        HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
        "the body is larger than " + handler.bodyBytesMax() + " bytes; send less at a time");
  }

  private void reject(Received request, HttpResponseStatus status, String why) {
    request.rejection = handler.rejection(status, why);
  }

  private void release(int bytes) {
    int held = Math.min(bytes, reservedBytes);
    reservedBytes -= held;
    connections.release(held);
  }

  /**
   * Queues a request. Reading stops when too many are queued, so a long pipeline waits in the
   * socket. Requests that were already read are still queued.
   */
  private void enqueue(Received request) {
    receiving = false;
    requests.add(request);
    queuedBytes += request.heapBytes();
    if (requests.size() == 1) {
      serve(request);
    } else if (requests.size() > PIPELINED_MAX || queuedBytes > PIPELINED_BYTES_MAX) {
      channel.config().setAutoRead(false);
    }
  }

  private void serve(Received request) {
    if (request.rejection != null) {
      respond(request, request.rejection);
      return;
    }
    inHandler = true;
    HttpRequest head = request.head;
    DefaultFullHttpRequest full =
        new DefaultFullHttpRequest(
            head.protocolVersion(),
            head.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : head.method(),
            RequestHeads.toOriginForm(head),
            Unpooled.wrappedBuffer(request.body.toByteArray()),
            head.headers(),
            EmptyHttpHeaders.INSTANCE);
    var _ =
        CompletableFuture.completedStage(full)
            .thenCompose(each -> handler.handle(channel, each))
            .exceptionally(this::failed)
            .thenAcceptAsync(response -> respond(request, response), channel.eventLoop());
  }

  private void respond(Received request, FullHttpResponse response) {
    boolean keepAlive =
        !request.isLast && HttpUtil.isKeepAlive(request.head) && HttpUtil.isKeepAlive(response);
    HttpUtil.setKeepAlive(response.headers(), request.head.protocolVersion(), keepAlive);
    response.headers().set(HttpHeaderNames.DATE, connections.date());
    // The codec omits the body of a response to HEAD.
    if (!response.status().equals(HttpResponseStatus.NOT_MODIFIED)) {
      HttpUtil.setContentLength(response, response.content().readableBytes());
    }
    inHandler = false;
    restartDeadline();
    var _ =
        channel.writeAndFlush(response).addListener(done -> written(done.isSuccess() && keepAlive));
  }

  private void written(boolean keepAlive) {
    Received done = requests.remove();
    queuedBytes -= done.heapBytes();
    release(done.body.size());
    if (requests.size() <= 1 && !channel.config().isAutoRead()) {
      channel.config().setAutoRead(true);
    }
    if (!keepAlive && (done.isLast || !requests.isEmpty())) {
      linger();
    } else if (!keepAlive || (inputEnded && requests.isEmpty())) {
      close();
    } else if (requests.isEmpty()) {
      restartDeadline();
    } else {
      serve(requests.element());
    }
  }

  /**
   * Discards input until the client closes. Closing with unread input would reset the connection,
   * and the client could lose the response.
   */
  private void linger() {
    if (closed || inputEnded || !(channel instanceof DuplexChannel duplex)) {
      close();
      return;
    }
    lingering = true;
    requests.clear();
    incomplete = null;
    release(reservedBytes);
    channel.config().setAutoRead(true);
    var _ = duplex.shutdownOutput();
    if (timer != null) {
      timer.cancel(false);
    }
    timer = channel.eventLoop().schedule(this::close, LINGER_NANOS, TimeUnit.NANOSECONDS);
  }

  private void restartDeadline() {
    deadline = now() + timeoutNanos;
    if (!closed && !promoted) {
      connections.touch(this);
    }
  }

  /**
   * Closes the connection if its deadline has passed, and otherwise schedules itself again.
   * Requests thus only move the deadline, and need no timer of their own.
   */
  private void checkDeadline() {
    long left = inHandler ? timeoutNanos : deadline - now();
    if (left <= 0) {
      close();
    } else if (!closed) {
      timer = channel.eventLoop().schedule(this::checkDeadline, left, TimeUnit.NANOSECONDS);
    }
  }

  private long now() {
    return channel.eventLoop().ticker().nanoTime();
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

  private FullHttpResponse failed(Throwable cause) {
    log.warn("an HTTP request failed", cause);
    return handler.rejection(
        HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error; see the server's log");
  }
}
