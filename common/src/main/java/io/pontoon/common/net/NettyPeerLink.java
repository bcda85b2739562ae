package io.pontoon.common.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.PeerSecret;
import io.pontoon.common.tls.TlsLayer;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** A link over TCP, on one event loop. */
final class NettyPeerLink implements PeerLink {
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
  private static final long RETRY_FIRST_MILLIS = 20;
  private static final long RETRY_MAX_MILLIS = 500;

  /** A refused connection is cheap to repeat, and a restarted node may be needed for a majority. */
  private static final long RETRY_REFUSED_MILLIS = 100;

  private final EventLoop loop;
  private final PeerTarget target;
  private final HostLookup lookup;
  private final Bootstrap bootstrap;

  /** What the host's name meant last: a node stays within reach while no name server answers. */
  private InetAddress[] found = {};

  private String foundHost = "";

  /** Counts on from anywhere: who connects anew to a name meets another one of those behind it. */
  private int attempts = (int) Randomness.system().nextLong();

  private Channel connecting;
  private NettyPeerChannel peer;
  private long retryMillis = RETRY_FIRST_MILLIS;
  private boolean closed;

  /** Whether this attempt has met a peer without TLS, which may do without. */
  private boolean foundPlain;

  /** Whether this attempt is the one after that. Each later one tries TLS first again. */
  private boolean plain;

  NettyPeerLink(
      EventLoop loop,
      PeerTarget target,
      HostLookup lookup,
      TlsLayer tls,
      PeerSecret secret,
      ClusterIdCheck clusterId,
      Hello self,
      PeerHandler handler) {
    this.loop = loop;
    this.target = target;
    this.lookup = lookup;
    PeerHandler watched =
        new PeerHandler() {
          @Override
          public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
            handler.onFrame(from, kind, body);
          }

          @Override
          public void onUp(PeerChannel up) {
            peer = (NettyPeerChannel) up;
            retryMillis = RETRY_FIRST_MILLIS;
            handler.onUp(up);
          }

          @Override
          public void onDown(PeerChannel down) {
            peer = null;
            handler.onDown(down);
          }
        };
    this.bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(Transport.clientChannel())
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (tls != null && !plain) {
                      tls.connect(channel, () -> foundPlain = true);
                    }
                    PeerPipeline.install(channel, target, self, secret, clusterId, watched);
                  }
                });
    loop.execute(this::connect);
  }

  @Override
  public boolean isUp() {
    return peer != null;
  }

  @Override
  public boolean isWritable() {
    return peer != null && peer.isWritable();
  }

  @Override
  public boolean send(ByteBuf frame) {
    if (peer == null) {
      frame.release();
      return false;
    }
    peer.send(frame);
    return true;
  }

  @Override
  public boolean send(ByteBuf frame, Runnable taken) {
    if (peer == null) {
      frame.release();
      return false;
    }
    peer.send(frame, taken);
    return true;
  }

  @Override
  public long waitingBytes() {
    return peer == null ? 0 : peer.waitingBytes();
  }

  private void connect() {
    if (closed) {
      return;
    }
    InetSocketAddress next = target.next();
    if (next == null) {
      again(RETRY_MAX_MILLIS);
      return;
    }
    String host = next.getHostString();
    InetAddress written =
        next.isUnresolved()
            ? NetUtil.createInetAddressFromIpAddressString(host)
            : next.getAddress();
    if (written != null) {
      open(new InetSocketAddress(written, next.getPort()));
    } else {
      lookup
          .find(host)
          .whenComplete((now, failed) ->
              loop.execute(() -> openOneOf(failed == null ? now : last(host), next)));
    }
  }

  private InetAddress[] last(String host) {
    return host.equals(foundHost) ? found : new InetAddress[0];
  }

  /** To the host's addresses in turn: of several, some may be out of reach. */
  private void openOneOf(InetAddress[] addresses, InetSocketAddress place) {
    foundHost = place.getHostString();
    found = addresses;
    if (addresses.length == 0) {
      if (!lookup.isUnanswered(foundHost)) {
        target.onRefused();
      }
      again(RETRY_MAX_MILLIS);
    } else if (!closed) {
      InetAddress next = addresses[Math.floorMod(attempts++, addresses.length)];
      open(new InetSocketAddress(next, place.getPort()));
    }
  }

  private void open(InetSocketAddress resolved) {
    plain = foundPlain;
    foundPlain = false;
    ChannelFuture attempt = bootstrap.connect(resolved);
    connecting = attempt.channel();
    connecting
        .closeFuture()
        .addListener(gone -> {
          if (foundPlain && !closed) {
            open(resolved);
          } else {
            if (attempt.cause() instanceof ConnectException failure
                && !(failure instanceof ConnectTimeoutException)) {
              target.onRefused();
            }
            again(attempt.isSuccess() ? RETRY_MAX_MILLIS : RETRY_REFUSED_MILLIS);
          }
        });
  }

  private void again(long maxMillis) {
    if (!closed && !loop.isShuttingDown()) {
      loop.schedule(this::connect, Math.min(retryMillis, maxMillis), TimeUnit.MILLISECONDS);
      retryMillis = Math.min(retryMillis * 2, RETRY_MAX_MILLIS);
    }
  }

  @Override
  public void close() {
    closed = true;
    if (connecting != null) {
      connecting.close();
    }
  }
}
