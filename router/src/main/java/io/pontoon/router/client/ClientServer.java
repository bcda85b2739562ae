package io.pontoon.router.client;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.EventExecutor;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.net.NettyLoops;
import io.pontoon.common.socket.AcceptFailures;
import io.pontoon.common.socket.HalfClosure;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Listens for clients and passes each to the {@link ClientGateway}, on the loop that Netty chose.
 */
public final class ClientServer {
  /** Thousands of clients connect at once after a restart. The kernel may allow fewer. */
  private static final int ACCEPT_BACKLOG = 4096;

  private final NettyLoops loops;
  private final ClientGateway clientGateway;
  private final int outputPause;
  private final TlsLayer tls;
  private final List<Channel> servers = new ArrayList<>();

  /**
   * @param outputPause unsent reply bytes above which a client's channel is not writable
   * @param tls that of clients; null for none
   */
  public ClientServer(
      NettyLoops loops, ClientGateway clientGateway, int outputPause, TlsLayer tls) {
    this.loops = loops;
    this.clientGateway = clientGateway;
    this.outputPause = outputPause;
    this.tls = tls;
  }

  /**
   * Listens on one port for all loops.
   *
   * @throws StartupException when the address is taken or not this machine's
   */
  public void listen(String host, int port) throws StartupException {
    listen(host, port, loops.group(), false);
  }

  /** The same for clients of the {@link TextDialogue}; after {@link #listen}. */
  public void listenForText(String host, int port) throws StartupException {
    listen(host, port, loops.group(), true);
  }

  /**
   * Listens on a port for each loop: the first loop on this one, each other loop on the next.
   *
   * @throws StartupException when an address is taken or not this machine's
   */
  public void listenForEach(String host, int port) throws StartupException {
    int next = port;
    for (EventExecutor loop : loops.group()) {
      listen(host, next++, (EventLoop) loop, false);
    }
  }

  private void listen(String host, int port, EventLoopGroup on, boolean text)
      throws StartupException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(on)
            .channel(Transport.serverChannel())
            .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(outputPause / 2, outputPause))
            .handler(new AcceptFailures())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (tls != null) {
                      tls.accept(channel);
                    }
                    HalfClosure.install(channel);
                    clientGateway.accept(channel, loops.of(channel.eventLoop()), text);
                  }
                })
            .bind(host, port)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new StartupException(
          "cannot listen for clients on "
              + HostPort.text(host, port)
              + ": "
              + ErrorText.ofBind(bound.cause()));
    }
    servers.add(bound.channel());
  }

  /** The first port; 0 before {@link #listen}. */
  public int port() {
    return servers.isEmpty()
        ? 0
        : ((InetSocketAddress) servers.getFirst().localAddress()).getPort();
  }

  /** Accepts no more clients; existing connections stay. */
  public void close() {
    servers.forEach(server -> server.close().awaitUninterruptibly());
  }
}
