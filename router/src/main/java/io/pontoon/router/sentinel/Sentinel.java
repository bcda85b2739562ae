package io.pontoon.router.sentinel;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.SentinelConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.common.socket.Transport;
import io.pontoon.common.tls.TlsLayer;
import io.pontoon.router.sentinel.SentinelEvents.Event;
import io.pontoon.router.status.ReplicaOf;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A router as a Sentinel: it feeds {@link MasterChoice}, and applies its decisions to the clients
 * and the router. All state belongs to one event loop; the public methods are for other threads.
 */
@NullMarked
public final class Sentinel {
  private static final Logger log = LoggerFactory.getLogger(Sentinel.class);
  private static final int TICK_MILLIS = 200;

  /**
   * How long a former master waits for its clients to switch to the new master before it closes
   * their connections.
   */
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The interval at which a cut-off router closes its connections again, because a stale answer can
   * still lead clients to it.
   */
  private static final long DISCONNECT_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * How long the commands of Sentinel clients are held while a newly started router has no cluster
   * map yet.
   */
  private static final long FIRST_MAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * How long the commands of Sentinel clients are held while a newly started router has the cluster
   * map, but knows no master yet.
   */
  private static final long FIRST_ANSWER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RouterConfig config;
  private final ServedRouter router;
  private final Clock clock;
  private final EventLoopGroup group = Transport.eventLoops(1, "sentinel");
  private final EventLoop loop = group.next();
  private final ExecutorService lookups =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("sentinel-lookup").daemon().factory());
  private final SentinelPort port;
  private final int boundPort;
  private final List<Channel> listeners = new CopyOnWriteArrayList<>();
  private final Map<Peer, ReportLink> links = new HashMap<>();

  /**
   * Completed when this router, which is stopping, no longer needs to wait for another router to
   * take over as the master.
   */
  private final CompletableFuture<Void> succeeded = new CompletableFuture<>();

  /** Null until the router has joined the gossip. */
  private @Nullable MasterChoice choice;

  /** Null while no master is known. */
  private volatile @Nullable SentinelView view;

  /** The last view that named a master. */
  private @Nullable SentinelView published;

  private @Nullable Candidate self;
  private long holdsUntil;
  private boolean hasDisconnected;
  private long disconnectedAt;
  private volatile boolean isStopping;

  /**
   * Binds the port, which names no master before {@link #start}.
   *
   * @param tls that of the client port; null if it has none
   */
  public Sentinel(RouterConfig config, @Nullable TlsLayer tls, ServedRouter router, Clock clock)
      throws StartupException {
    this.config = config;
    this.router = router;
    this.clock = clock;
    holdsUntil = clock.monotonicNanos() + FIRST_MAP_NANOS;
    port =
        new SentinelPort(
            config,
            tls,
            loop,
            new SentinelConnection.Source(this::viewAt, router::redisVersion, router.audit()));
    try {
      AnnouncedHost.check(config.get(SentinelConfig.ANNOUNCE_HOST));
      boundPort = listen(config.get(SentinelConfig.PORT));
    } catch (StartupException refused) {
      var _ = group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw refused;
    }
  }

  /** Opens a port that is listed as a Sentinel of its own, and returns its number. */
  public int listen(int number) throws StartupException {
    Channel listener = port.bind(number);
    listeners.add(listener);
    return address(listener).getPort();
  }

  private static InetSocketAddress address(Channel listener) {
    return (InetSocketAddress) listener.localAddress();
  }

  public int port() {
    return boundPort;
  }

  /** Starts the Sentinel, which joins the gossip once the router is ready and knows its address. */
  public void start() {
    var _ = loop.scheduleWithFixedDelay(() -> look(true), 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    var _ = router.ready().thenRunAsync(this::onReady, loop);
  }

  private void onReady() {
    holdsUntil = clock.monotonicNanos() + FIRST_ANSWER_NANOS;
    look(false);
    findHost();
  }

  private void findHost() {
    String setting = config.get(SentinelConfig.ANNOUNCE_HOST);
    InetSocketAddress bound = address(listeners.getFirst());
    var _ =
        CompletableFuture.supplyAsync(
                () -> AnnouncedHost.find(setting, bound.getAddress(), router.nodes()), lookups)
            .thenAcceptAsync(this::join, loop);
  }

  private void join(Optional<AnnouncedHost> found) {
    if (isStopping) {
      return;
    } else if (found.isEmpty()) {
      var _ = loop.schedule(this::findHost, 1, TimeUnit.SECONDS);
      return;
    }
    AnnouncedHost host = found.get();
    int sentinel = config.get(SentinelConfig.ANNOUNCE_PORT);
    int clients = config.get(SentinelConfig.ANNOUNCE_CLIENT_PORT);
    router.join(
        new HostPort(host.name(), sentinel == 0 ? port() : sentinel).toString(),
        Candidate.gossiped(
            new HostPort(host.name(), clients == 0 ? router.clientPort() : clients),
            host.isLocal()));
    self =
        router.members().stream()
            .filter(member -> member.id() == router.id())
            .flatMap(member -> Candidate.of(member).stream())
            .findFirst()
            .orElse(null);
    if (self == null) {
      log.error("sentinel.announce-host: '{}' is not a host name or IP address", host.name());
    } else {
      choice = new MasterChoice(self, clock.monotonicNanos());
    }
  }

  /** The Sentinels of this router, in the order of {@link #listeners}. */
  private List<Candidate> ownPorts() {
    List<Candidate> ports = new ArrayList<>(List.of(Objects.requireNonNull(self)));
    listeners.stream()
        .skip(1)
        .forEach(more -> ports.add(ports.getFirst().onPort(address(more).getPort())));
    return ports;
  }

  private @Nullable SentinelView viewAt(InetSocketAddress local) {
    SentinelView current = view;
    if (current == null || choice == null) {
      return null;
    }
    choice.asked();
    Candidate asked = current.self();
    return current.seenAt(local, local.getPort() == port() ? asked : asked.onPort(local.getPort()));
  }

  private void look(boolean isTick) {
    long now = clock.monotonicNanos();
    MasterChoice chooser = choice;
    if (chooser != null && !loop.isShuttingDown()) {
      ServedRouter.Reach reach = router.reach();
      chooser.update(router.members(), reach, now);
      maintainLinks(chooser.peers(), now);
      port.send(chooser.report(), isTick);
      show(chooser, chooser.view(config.get(SentinelConfig.MASTER_NAME), ownPorts()));
      disconnectIfCutOff(chooser.isCutOff() && !isMaster(view), reach.isMinority(), now);
    }
    port.holdClients(published == null && now - holdsUntil < 0);
  }

  private void maintainLinks(List<Peer> peers, long now) {
    for (Peer peer : List.copyOf(links.keySet())) {
      if (peer.isGone || !peers.contains(peer)) {
        Objects.requireNonNull(links.remove(peer)).close();
      }
    }
    for (Peer peer : peers) {
      if (!peer.isGone) {
        links
            .computeIfAbsent(
                peer, _ -> new ReportLink(peer, loop, lookups, clock, () -> look(false)))
            .maintain(now);
      }
    }
  }

  private void show(MasterChoice chooser, @Nullable SentinelView next) {
    SentinelView before = view;
    view = next;
    if (next == null) {
      router.replicaOf(chooser.isCutOff() ? ReplicaOf.UNKNOWN : null);
      if (before != null) {
        log.warn("this router is cut off from the nodes, and its Sentinel knows no master");
        port.clients().forEach(SentinelConnection::close);
      }
      return;
    }
    HostPort master = next.master().router().clients();
    router.replicaOf(
        isMaster(next) ? null : new ReplicaOf(master.host(), master.port(), !chooser.isCutOff()));
    SentinelView last = published;
    published = next;
    if (last != null && !last.equals(next)) {
      for (Event event : SentinelEvents.between(last, next)) {
        log.info("{} {}", event.channel(), event.message());
      }
      boolean hasDied = !isMaster(last) && chooser.hasFailed(last.master().router());
      port.clients().forEach(client -> client.publish(last, next, hasDied));
      if (isMaster(last) && !isMaster(next) && !isStopping && !chooser.isCutOff()) {
        disconnectSoon(false);
      }
    }
    if (isMaster(next) && next.hasReplica()) {
      long now = clock.monotonicNanos();
      port.clients().forEach(client -> client.sendWatcherElsewhere(now));
    }
    if (isStopping && !(isMaster(next) && next.hasReplica())) {
      succeeded.complete(null);
    }
  }

  private void disconnectIfCutOff(boolean isCutOff, boolean repeats, long now) {
    if (isCutOff
        && (!hasDisconnected || (repeats && now - disconnectedAt >= DISCONNECT_AGAIN_NANOS))) {
      disconnectedAt = now;
      disconnectSoon(true);
    }
    hasDisconnected = isCutOff;
  }

  /**
   * Schedules closing the router's clients, because many libraries query a Sentinel again only when
   * their connection has ended.
   */
  private void disconnectSoon(boolean atOnce) {
    var _ =
        loop.schedule(
            () -> {
              if (!isMaster(view) && !isStopping) {
                router.disconnectClients(atOnce);
              }
            },
            HAND_OVER_NANOS,
            TimeUnit.NANOSECONDS);
  }

  /**
   * Tells the other routers that this one stops, and closes the port. If it is the master, it first
   * names its successor, and returns when the clients have had time to move.
   */
  public void handOver() {
    if (isStopping) {
      return;
    }
    boolean wasMaster = isMaster(view);
    isStopping = true;
    loop.submit(
            () -> {
              if (choice != null) {
                choice.stop();
                look(false);
              }
            })
        .awaitUninterruptibly();
    if (wasMaster) {
      succeeded.completeOnTimeout(null, 2 * HAND_OVER_NANOS, TimeUnit.NANOSECONDS).join();
    }
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    lookups.shutdownNow();
    if (wasMaster && !isMaster(view)) {
      LockSupport.parkNanos(HAND_OVER_NANOS);
    }
  }

  private static boolean isMaster(@Nullable SentinelView view) {
    return view != null && view.master().router().equals(view.self());
  }
}
