package io.pontoon.router.sentinel;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.SentinelConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.socket.AcceptFailures;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The sockets of a Sentinel: its clients, and the routers that read its reports. Like {@code
 * /ready}, reading reports needs neither TLS nor the password: such a connection can send no
 * commands, and a report names no address. Used on the Sentinel's event loop, except for {@link
 * #bind}.
 */
@NullMarked
final class SentinelPort {
  private static final int READERS_MAX = 1_024;

  /**
   * A new connection that sends nothing for this long is treated as a client rather than a router,
   * and the TLS handshake timeout then applies.
   */
  private static final int FIRST_BYTE_SECONDS = 5;

  private final EventLoop loop;
  private final String host;
  private final @Nullable TlsLayer tls;
  private final byte @Nullable [] passwordDigest;
  private final int connectionsMax;
  private final SentinelConnection.Source source;

  private final Set<SentinelConnection> clients = new LinkedHashSet<>();
  private final Set<Channel> readers = new LinkedHashSet<>();
  private int connections;
  private boolean holdsClients;
  private long accepted;
  private @Nullable Report report;

  SentinelPort(
      RouterConfig config,
      @Nullable TlsLayer tls,
      EventLoop loop,
      SentinelConnection.Source source) {
    this.loop = loop;
    this.source = source;
    this.host = config.get(RouterConfig.BIND);
    this.tls = config.get(SentinelConfig.TLS) == Switch.ON ? tls : null;
    String password = config.get(SentinelConfig.PASSWORD);
    passwordDigest =
        password.isEmpty() ? null : PasswordHash.digest(password.getBytes(StandardCharsets.UTF_8));
    connectionsMax = config.get(RouterConfig.MAX_CLIENTS);
  }

  Channel bind(int port) throws StartupException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(Transport.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .handler(new AcceptFailures())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel);
                  }
                })
            .bind(host, port)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new StartupException(
          "sentinel.port: cannot listen on %s: %s"
              .formatted(HostPort.text(host, port), ErrorText.ofBind(bound.cause())));
    }
    return bound.channel();
  }

  private void accept(Channel channel) {
    if (connections - READERS_MAX >= connectionsMax) {
      var _ = channel.close();
      return;
    }
    connections++;
    var _ = channel.closeFuture().addListener(_ -> connections--);
    channel.pipeline().addLast(new FirstByte());
  }

  List<SentinelConnection> clients() {
    return List.copyOf(clients);
  }

  /** Holds or releases the commands of all clients. Other routers still get reports. */
  void holdClients(boolean holds) {
    if (holds != holdsClients) {
      holdsClients = holds;
      clients().forEach(client -> client.hold(holds));
    }
  }

  /** Sends the report to the other routers, if it has changed or {@code isDue}. */
  void send(Report newest, boolean isDue) {
    if (isDue || !newest.equals(report)) {
      report = newest;
      List.copyOf(readers).forEach(this::sendReport);
    }
  }

  private void sendReport(Channel reader) {
    if (!reader.isWritable()) {
      var _ = reader.close();
    } else if (report != null) {
      var _ = reader.writeAndFlush(ByteBufUtil.writeAscii(reader.alloc(), report.line()));
    }
  }

  /**
   * Uses a connection's first byte to distinguish a router that asks for reports from a client. The
   * handler stays in the Netty pipeline only for a router.
   */
  private final class FirstByte extends ChannelInboundHandlerAdapter {
    private @Nullable Future<?> timeout;

    @Override
    public void channelActive(ChannelHandlerContext context) {
      timeout = loop.schedule(() -> serveClient(context), FIRST_BYTE_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      Channel channel = context.channel();
      ByteBuf bytes = (ByteBuf) message;
      cancelTimeout();
      if (!readers.contains(channel) && bytes.getByte(bytes.readerIndex()) != Report.REQUEST) {
        serveClient(context);
        channel.pipeline().fireChannelRead(message);
        return;
      }
      ReferenceCountUtil.release(message);
      if (readers.size() < READERS_MAX && readers.add(channel)) {
        sendReport(channel);
      } else {
        var _ = channel.close();
      }
    }

    private void serveClient(ChannelHandlerContext context) {
      Channel channel = context.channel();
      channel.pipeline().remove(this);
      if (clients.size() >= connectionsMax) {
        var _ = channel.close();
        return;
      }
      if (tls != null) {
        tls.accept(channel);
      }
      SentinelConnection client =
          new SentinelConnection(channel, source, passwordDigest, ++accepted);
      clients.add(client);
      client.hold(holdsClients);
      var _ = channel.closeFuture().addListener(_ -> clients.remove(client));
      channel.pipeline().addLast(client).fireChannelActive();
    }

    private void cancelTimeout() {
      if (timeout != null) {
        timeout.cancel(false);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      cancelTimeout();
      readers.remove(context.channel());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }
}
