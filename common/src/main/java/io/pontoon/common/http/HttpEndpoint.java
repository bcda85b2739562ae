package io.pontoon.common.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.pontoon.common.socket.AcceptFailures;
import io.pontoon.common.socket.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** One HTTP port, served by an event loop of its own. */
@NullMarked
public final class HttpEndpoint implements AutoCloseable {
  /**
   * The connection limit. It fits within the file descriptors that a process reserves for uses
   * other than Redis clients.
   */
  static final int CONNECTIONS_MAX = 128;

  static final int LINE_BYTES_MAX = 16 << 10;
  static final int HEADER_BYTES_MAX = 64 << 10;
  private static final int BODY_BYTES_MAX = 16 << 10;
  private static final int BACKLOG = 511;

  /**
   * The limit on requests that are decoded but not yet answered. {@link HttpConnection} stops
   * reading long before this limit. But all requests of the last socket read are still decoded, so
   * the limit exceeds the number that one read can deliver.
   */
  private static final int DECODED_MAX = 16 << 10;

  /**
   * The default idle timeout. It is longer than the 60 s of common load balancers, so that they
   * close an idle connection first.
   */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(75);

  /** Answers requests. Called on the event loop, so slow work belongs on another thread. */
  @FunctionalInterface
  public interface Handler {
    /**
     * Answers a request. Its body is on the heap and need not be released. {@code HEAD} arrives as
     * {@code GET}.
     */
    CompletionStage<FullHttpResponse> handle(Channel client, FullHttpRequest request);

    /** How long a client may be silent, and may take to read a response. */
    default Duration idleTimeout() {
      return IDLE_TIMEOUT;
    }

    /** The size limit of a request body; a larger one is rejected. */
    default int bodyBytesMax() {
      return BODY_BYTES_MAX;
    }

    /** The response to a request that is malformed or too large, or whose handler has failed. */
    default FullHttpResponse rejection(HttpResponseStatus status, String why) {
      return new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
    }

    /**
     * Called when the client begins a TLS handshake. Adds TLS to its pipeline, or returns false.
     */
    default boolean startTls(Channel client) {
      return false;
    }
  }

  private final EventLoopGroup loop;
  private final Channel server;

  private HttpEndpoint(EventLoopGroup loop, Channel server) {
    this.loop = loop;
    this.server = server;
  }

  /**
   * Starts listening.
   *
   * @throws IOException when the address is in use or not this machine's
   */
  public static HttpEndpoint listen(InetSocketAddress address, Handler handler) throws IOException {
    EventLoopGroup loop = Transport.eventLoops(1, "http");
    HttpConnections connections = new HttpConnections();
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(Transport.serverChannel())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            // A pooled allocator would reserve a whole chunk for this thread; see promote.
            .childOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .handler(new AcceptFailures())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    connections.makeRoom();
                    channel
                        .pipeline()
                        .addLast(
                            new TlsDetector(handler),
                            new HttpServerCodec(decoding(), DECODED_MAX),
                            new HttpConnection(channel, connections, handler));
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    HttpEndpoint endpoint = new HttpEndpoint(loop, bound.channel());
    if (!bound.isSuccess()) {
      endpoint.close();
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    return endpoint;
  }

  /**
   * Lenient decoder settings: proxies forward large cookies, and handwritten probes end their lines
   * with a bare LF.
   */
  private static HttpDecoderConfig decoding() {
    return new HttpDecoderConfig()
        .setMaxInitialLineLength(LINE_BYTES_MAX)
        .setMaxHeaderSize(HEADER_BYTES_MAX)
        .setStrictLineParsing(false);
  }

  /**
   * Marks a connection as one that reads and writes data. It gets pooled buffers, and no longer
   * counts against this endpoint's connection limit, because the caller applies its own limit. May
   * be called on any thread.
   */
  public static void promote(Channel client) {
    client
        .eventLoop()
        .execute(() -> {
          HttpConnection connection = client.pipeline().get(HttpConnection.class);
          if (connection != null) {
            client.config().setAllocator(ByteBufAllocator.DEFAULT);
            connection.promote();
          }
        });
  }

  public int port() {
    return ((InetSocketAddress) server.localAddress()).getPort();
  }

  /** Closes the port and all connections. */
  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
