package io.pontoon.router.sentinel;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.pontoon.common.acl.PasswordHash;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.SentinelConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.membership.Member;
import io.pontoon.common.socket.AcceptFailures;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A router's Sentinel port, with an event loop for its clients and a thread for the watch. */
@NullMarked
public final class Sentinel {
  private static final Logger log = LoggerFactory.getLogger(Sentinel.class);
  private static final int WATCH_MILLIS = 100;

  /** The time that clients get to move before a stopping master closes their connections. */
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String name;
  private final byte @Nullable [] passwordDigest;
  private final int connectionsMax;
  private final EventLoopGroup loop = Transport.eventLoops(1, "sentinel");
  private final ScheduledExecutorService watcher =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("sentinel-watch").daemon().factory());

  /** Used on the event loop. */
  private final Set<SentinelConnection> connections = new LinkedHashSet<>();

  private long accepted;

  private final Channel server;
  private final HostPort address;
  private final MasterWatch watch;
  private volatile @Nullable SentinelView view;
  private volatile boolean isStopping;

  /**
   * Binds the port. Clients are accepted after {@link #start}.
   *
   * @param tls that of the client port; null if it has none
   * @param isReady whether this router can serve keys
   */
  public Sentinel(
      RouterConfig config,
      @Nullable TlsLayer tls,
      Supplier<List<Member>> members,
      BooleanSupplier isReady)
      throws StartupException {
    name = config.get(SentinelConfig.MASTER_NAME);
    String password = config.get(SentinelConfig.PASSWORD);
    passwordDigest =
        password.isEmpty() ? null : PasswordHash.digest(password.getBytes(StandardCharsets.UTF_8));
    connectionsMax = config.get(RouterConfig.MAX_CLIENTS);
    String host = announcedHost(config);
    server = bind(config, config.get(SentinelConfig.TLS) == Switch.ON ? tls : null);
    address = new HostPort(host, ((InetSocketAddress) server.localAddress()).getPort());
    watch = new MasterWatch(address, members, () -> !isStopping && isReady.getAsBoolean());
  }

  private static String announcedHost(RouterConfig config) throws StartupException {
    String given = config.get(SentinelConfig.ANNOUNCE_HOST);
    if (!given.matches("[\\w.:-]*")) {
      throw StartupException.configuration(
          "sentinel.announce-host: give a host name or an IP address");
    } else if (!given.isEmpty()) {
      return given;
    }
    try {
      InetAddress bound = InetAddress.getByName(config.get(RouterConfig.BIND));
      return (bound.isAnyLocalAddress() ? InetAddress.getLocalHost() : bound).getHostAddress();
    } catch (UnknownHostException unknown) {
      log.warn(
          "this machine's address is unknown, so Sentinel names loopback; set"
              + " sentinel.announce-host");
      return InetAddress.getLoopbackAddress().getHostAddress();
    }
  }

  private Channel bind(RouterConfig config, @Nullable TlsLayer tls) throws StartupException {
    String host = config.get(RouterConfig.BIND);
    int port = config.get(SentinelConfig.PORT);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(Transport.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .handler(new AcceptFailures())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel, tls);
                  }
                })
            .bind(host, port)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw new StartupException(
          "sentinel.port: cannot listen on %s:%d: %s"
              .formatted(host, port, ErrorText.ofBind(bound.cause())));
    }
    return bound.channel();
  }

  private void accept(Channel channel, @Nullable TlsLayer tls) {
    if (connections.size() >= connectionsMax) {
      var _ = channel.close();
      return;
    }
    if (tls != null) {
      tls.accept(channel);
    }
    SentinelConnection connection =
        new SentinelConnection(
            channel, () -> Objects.requireNonNull(view), passwordDigest, ++accepted);
    connections.add(connection);
    var _ = channel.closeFuture().addListener(_ -> connections.remove(connection));
    channel.pipeline().addLast(connection);
  }

  /** The address that this router must gossip as its peer address. */
  public HostPort address() {
    return address;
  }

  /** Begins to watch and to answer; after the router has joined the gossip. */
  public void start() {
    var _ = watcher.scheduleWithFixedDelay(this::look, 0, WATCH_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    List<Candidate> all = watch.candidates();
    Candidate self = all.stream().filter(watch::isSelf).findFirst().orElse(null);
    Candidate master = watch.choose(all);
    if (self == null || master == null) {
      return;
    }
    SentinelView before = view;
    boolean switches = before != null && !before.master().address().equals(master.address());
    List<Candidate> others =
        all.stream().filter(each -> each.isAlive() && !watch.isSelf(each)).toList();
    long epoch = before == null ? 0 : before.epoch() + (switches ? 1 : 0);
    view = new SentinelView(name, self, master, others, epoch);
    if (before == null) {
      server.config().setAutoRead(true);
    } else if (switches) {
      String message = name + " " + before.master().address() + " " + master.address();
      log.info("+switch-master {}", message);
      loop.execute(
          () -> List.copyOf(connections).forEach(each -> each.publish("+switch-master", message)));
    }
  }

  /**
   * Closes the port, which tells the other routers that this one stops. If it is the master, it
   * first names a successor, and returns when the clients have had time to move.
   */
  public void handOver() {
    if (isStopping) {
      return;
    }
    isStopping = true;
    boolean wasMaster = isMaster();
    watcher.execute(
        () -> {
          look();
          watch.close();
        });
    watcher.close();
    server.close().awaitUninterruptibly();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    if (wasMaster && !isMaster()) {
      LockSupport.parkNanos(HAND_OVER_NANOS);
    }
  }

  private boolean isMaster() {
    SentinelView current = view;
    return current != null && watch.isSelf(current.master());
  }
}
