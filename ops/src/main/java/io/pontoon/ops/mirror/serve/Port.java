package io.pontoon.ops.mirror.serve;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.socket.AcceptFailures;
import io.pontoon.common.socket.KeepAlive;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Accepts connections, and bounds their number. Owned by the event loop once it listens. */
@NullMarked
final class Port {
  static final int CONNECTIONS_MAX = 256;

  private static final int KEEPALIVE_SECONDS = 300;

  private final Commands commands;
  private final @Nullable TlsLayer tls;
  private final ClientLog log = new ClientLog();
  private final Set<Connection> connections = new LinkedHashSet<>();

  Port(Commands commands, @Nullable TlsLayer tls) {
    this.commands = commands;
    this.tls = tls;
  }

  /** Returns the listening channel. */
  Channel listen(EventLoop loop, InetSocketAddress address) throws StartupException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(Transport.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .handler(new AcceptFailures())
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new StartupException(
          "mirror.port: cannot listen on %s: %s; choose another port or address"
              .formatted(
                  HostPort.text(address.getHostString(), address.getPort()),
                  ErrorText.ofBind(bound.cause())),
          bound.cause());
    }
    return bound.channel();
  }

  private void accept(SocketChannel channel) {
    if (connections.size() >= CONNECTIONS_MAX) {
      evict();
    }
    KeepAlive.set(channel, KEEPALIVE_SECONDS);
    if (tls != null) {
      tls.accept(channel);
    }
    Connection connection = new Connection(channel, commands, log);
    connections.add(connection);
    channel.closeFuture().addListener(_ -> connections.remove(connection));
    channel.pipeline().addLast(connection);
  }

  /**
   * Closes the oldest connection that is no follower, and preferably has not logged in. Refusing
   * the new one instead would let idle connections keep followers out.
   */
  private void evict() {
    Connection oldest =
        connections.stream()
            .filter(connection -> connection.feed() == null)
            .min(Comparator.comparing(Connection::isAuthenticated))
            .orElseThrow();
    connections.remove(oldest);
    oldest.refuse("ERR max number of clients reached");
    var _ = oldest.channel().close();
  }

  /** Is called once a second. */
  void tick() {
    List.copyOf(connections).forEach(Connection::tick);
    log.tick();
  }
}
