package io.pontoon.router.sentinel;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.env.Clock;
import io.pontoon.common.membership.Member;
import io.pontoon.common.socket.Transport;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to another router's Sentinel port, on which its reports arrive. Its end shows the
 * death of that process sooner than gossip does. Used on the Sentinel's event loop.
 */
@NullMarked
final class ReportLink {
  private static final Logger log = LoggerFactory.getLogger(ReportLink.class);
  private static final int CONNECT_MILLIS = 1_000;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final Peer peer;
  private final EventLoop loop;
  private final Executor lookups;
  private final Clock clock;
  private final Runnable changed;

  private @Nullable Channel channel;
  private boolean isLookingUp;
  private boolean isClosed;
  private boolean hasWarned;
  private long activeAt;
  private long explainedAt;

  /** {@code changed} is run after each report and failure. */
  ReportLink(Peer peer, EventLoop loop, Executor lookups, Clock clock, Runnable changed) {
    this.peer = peer;
    this.loop = loop;
    this.lookups = lookups;
    this.clock = clock;
    this.changed = changed;
    this.explainedAt = clock.monotonicNanos();
    this.activeAt = explainedAt - RETRY_NANOS;
  }

  /** Connects if it is time to, and gives up a connection that has been silent for too long. */
  void maintain(long now) {
    Channel open = channel;
    if (open == null) {
      if (!isLookingUp && now - activeAt >= RETRY_NANOS) {
        lookUp();
      }
    } else if (!peer.router.sendsReports() && open.isActive()) {
      peer.heard(new Report(peer.router.id(), Report.Role.REPLICA, 0, 0), now);
    } else if (now - activeAt >= 2 * Peer.SILENCE_MAX_NANOS) {
      var _ = open.close();
    }
    if (!peer.isSilent(now) || peer.gossip != Member.State.ALIVE) {
      explainedAt = now;
    } else if (now - explainedAt >= WARN_NANOS && !hasWarned) {
      hasWarned = true;
      log.warn(
          "a running router does not answer at {}, which it announces as its Sentinel port; check"
              + " its sentinel.announce-host and sentinel.announce-port, and the firewall",
          peer.router.sentinel());
    }
  }

  private void lookUp() {
    isLookingUp = true;
    HostPort address = peer.router.sentinel();
    var _ =
        CompletableFuture.supplyAsync(
                () -> new InetSocketAddress(address.host(), address.port()), lookups)
            .thenAcceptAsync(this::connect, loop);
  }

  private void connect(InetSocketAddress address) {
    isLookingUp = false;
    activeAt = clock.monotonicNanos();
    if (isClosed || address.isUnresolved()) {
      peer.failed();
      return;
    }
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channel(Transport.clientChannel())
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel made) {
                    made.pipeline()
                        .addLast(new LineBasedFrameDecoder(Report.LENGTH_MAX), new Reader());
                  }
                })
            .connect(address);
    channel = connected.channel();
    var _ = connected.channel().closeFuture().addListener(_ -> ended(address, connected));
  }

  private void ended(InetSocketAddress address, ChannelFuture connected) {
    channel = null;
    if (isClosed || loop.isShuttingDown()) {
      return;
    }
    boolean wasIdle = clock.monotonicNanos() - activeAt >= RETRY_NANOS && connected.isSuccess();
    if (!peer.router.sendsReports() && wasIdle) {
      connect(address); // with TLS, release 0.4.0 closes a silent connection
    } else {
      peer.failed();
      loop.execute(changed);
    }
  }

  void close() {
    isClosed = true;
    if (channel != null) {
      var _ = channel.close();
    }
  }

  private final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (peer.router.sendsReports()) {
        var _ = context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {Report.REQUEST}));
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
      Report report = Report.parse(line.toString(StandardCharsets.US_ASCII)).orElse(null);
      if (report == null || !report.id().equals(peer.router.id())) {
        var _ = context.close(); // another process has this address
        return;
      }
      activeAt = clock.monotonicNanos();
      boolean isNews = !report.equals(peer.report(activeAt));
      peer.heard(report, activeAt);
      if (isNews) {
        loop.execute(changed);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }
}
