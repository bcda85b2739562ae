package io.pontoon.common.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.socket.AcceptFailures;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.PeerSecret;
import io.pontoon.common.tls.Tls;
import io.pontoon.common.tls.TlsLayer;
import java.net.InetSocketAddress;
import java.util.function.Function;

/** Peers over TCP. */
public final class NettyPeerNetwork implements PeerNetwork {
  private final NettyLoops loops;
  private final HostLookup lookup;
  private final TlsLayer tls;

  private final PeerSecret secret;
  private final ClusterIdCheck clusterId;

  /** {@code loops}: those that connections live on. */
  public NettyPeerNetwork(NettyLoops loops) {
    this(loops, Tls.NONE);
  }

  /** The network of a router. */
  public NettyPeerNetwork(NettyLoops loops, Tls tls) {
    this(loops, tls, ClusterIdCheck.ofRouter());
  }

  public NettyPeerNetwork(NettyLoops loops, Tls tls, ClusterIdCheck clusterId) {
    this(loops, HostLookup.SYSTEM, tls, clusterId);
  }

  NettyPeerNetwork(NettyLoops loops, HostLookup lookup, Tls tls, ClusterIdCheck clusterId) {
    this.clusterId = clusterId;
    this.tls = tls.peers();
    this.secret = tls.secret();
    this.loops = loops;
    this.lookup = lookup;
  }

  @Override
  public PeerLink connect(Scheduler loop, PeerTarget target, Hello self, PeerHandler handler) {
    return new NettyPeerLink(
        NettyLoops.eventLoop(loop), target, lookup, tls, secret, clusterId, self, handler);
  }

  @Override
  public Listener listen(
      InetSocketAddress address, Hello self, Function<Scheduler, PeerHandler> handlers) {
    var bound =
        new ServerBootstrap()
            .group(loops.group())
            .channel(Transport.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .handler(new AcceptFailures())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel child) {
                    Scheduler loop = loops.of(child.eventLoop());
                    if (tls != null) {
                      tls.accept(child);
                    }
                    PeerPipeline.install(
                        child, null, self, secret, clusterId, handlers.apply(loop));
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new java.io.UncheckedIOException(
          "cannot listen on "
              + HostPort.text(address.getHostString(), address.getPort())
              + ": "
              + ErrorText.ofBind(bound.cause()),
          new java.io.IOException(bound.cause()));
    }
    return new Bound(bound.channel());
  }

  private record Bound(Channel channel) implements Listener {
    @Override
    public int port() {
      return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    @Override
    public void close() {
      channel.close().awaitUninterruptibly();
    }
  }
}
