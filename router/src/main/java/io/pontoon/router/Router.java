package io.pontoon.router;

import com.codahale.metrics.Counter;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.acl.AclException;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.SentinelConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.OwnHost;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.http.HttpEndpoint;
import io.pontoon.common.membership.AtomixMembership;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.membership.Member;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.ClusterIdCheck;
import io.pontoon.common.net.NettyLoops;
import io.pontoon.common.net.NettyPeerNetwork;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.tls.Tls;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.auth.AclLog;
import io.pontoon.router.auth.StartValues;
import io.pontoon.router.client.ClientServer;
import io.pontoon.router.cluster.ClusterGuard;
import io.pontoon.router.console.ConsoleState;
import io.pontoon.router.http.HttpFront;
import io.pontoon.router.request.BackupFiles;
import io.pontoon.router.request.Clients;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.sentinel.Sentinel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A router that runs. Start and close it from any thread but its own. */
public final class Router implements AutoCloseable {
  /** In place of a node's client port. */
  public static final int NO_PORT = -1;

  private static final int DRAIN_MILLIS = 1_000;

  private final NettyLoops loops;
  private final boolean ownsLoops;
  private final int deadlineMillis;

  /** Its one thread is started by the first task. */
  private final ExecutorService background =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.MINUTES,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().name("passwords").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  private final RouterConfig config;
  private final Tls tls;
  private final RouterCore core;
  private final ClientServer server;

  /** Null without a Sentinel port. */
  private Sentinel sentinel;

  private volatile boolean warmingUp;

  /** {@code own}: null for a router of its own. */
  private Router(
      RouterConfig config,
      Tls tls,
      int node,
      NettyLoops loops,
      PeerNetwork own,
      UnaryOperator<PeerNetwork> toOthers,
      long knownClusterId) {
    this.config = config;
    this.tls = tls;
    this.loops = loops;
    this.ownsLoops = own == null;
    this.deadlineMillis = config.get(RouterConfig.DEADLINE);
    ClusterIdCheck clusterId = ClusterIdCheck.ofRouter();
    clusterId.learn(knownClusterId);
    RouterPorts ports =
        new RouterPorts(
            Clock.system(),
            Randomness.system(),
            toOthers.apply(new NettyPeerNetwork(loops, tls, clusterId)),
            id -> id == node ? own : null,
            ByteBufAllocator.DEFAULT,
            loops.all(),
            AtomixMembership::join,
            background,
            Runtime.getRuntime().maxMemory());
    core = new RouterCore(config, ports, this::port, node, clusterId::learn);
    core.health().certificateExpiry(tls::expiry);
    server =
        new ClientServer(loops, core.clientGateway(), core.limits().outputPause(), tls.clients());
  }

  /** As {@link #start(RouterConfig, Tls)}, with certificates that are read once. */
  public static Router start(RouterConfig config) throws StartupException {
    return start(config, Tls.open(config.tls()));
  }

  /**
   * Starts a router: it listens when this returns, and serves keys once {@link #ready}.
   *
   * @throws StartupException when the port is taken, or {@code cluster.nodes} leads to two clusters
   */
  public static Router start(RouterConfig config, Tls tls) throws StartupException {
    checkStartValues(config);
    NettyLoops loops = new NettyLoops(config.loops(), "router");
    ClusterGuard guard =
        new ClusterGuard(
            new NettyPeerNetwork(loops, tls, ClusterIdCheck.ofNode()),
            loops.all().getFirst(),
            new Hello(Hello.Role.ROUTER, Randomness.system().nextLong(), config.clusterName()),
            config.get(RouterConfig.CLUSTER_NODES));
    long clusterId;
    try {
      clusterId = guard.requireOneCluster();
    } catch (StartupException twoClusters) {
      loops.shutdown(0);
      throw twoClusters;
    }
    Router router = new Router(config, tls, 0, loops, null, UnaryOperator.identity(), clusterId);
    guard.watch(router.core::map, router.allClients()::refuse);
    return start(router, config);
  }

  private Clients allClients() {
    return core.clientGateway().loops().getFirst().clients();
  }

  /**
   * Starts a node's own client port: it takes clients that know the slots, serves those that this
   * node leads, and tells the others where to go. Each loop has a port of its own, one behind the
   * other. With {@link #NO_PORT} it takes no clients, and only puts its start values in force.
   *
   * @param loops the node's, whose threads then serve its clients, too; they stay when this closes
   * @param own how it reaches the node from there
   * @throws StartupException when the port is taken; the message names it
   */
  public static Router onNode(
      RouterConfig config, Tls tls, int node, NettyLoops loops, PeerNetwork own)
      throws StartupException {
    return onNode(config, tls, node, loops, own, UnaryOperator.identity());
  }

  /** The same; {@code toOthers} decorates the network by which it reaches the other nodes. */
  public static Router onNode(
      RouterConfig config,
      Tls tls,
      int node,
      NettyLoops loops,
      PeerNetwork own,
      UnaryOperator<PeerNetwork> toOthers)
      throws StartupException {
    checkStartValues(config);
    return start(new Router(config, tls, node, loops, own, toOthers, 0), config);
  }

  /**
   * Reads {@code aclfile}, {@code user} and {@code requirepass}.
   *
   * @throws StartupException when a line is wrong; the message names it
   */
  public static void checkStartValues(RouterConfig config) throws StartupException {
    try {
      StartValues.read(config);
    } catch (AclException wrong) {
      throw StartupException.configuration(wrong.getMessage());
    }
  }

  private static Router start(Router router, RouterConfig config) throws StartupException {
    try {
      String host = config.get(RouterConfig.BIND);
      int port = config.get(RouterConfig.PORT);
      if (router.ownsLoops) {
        router.server.listen(host, port);
        if (config.get(RouterConfig.TEXT_PORT) != 0) {
          router.server.listenForText(host, config.get(RouterConfig.TEXT_PORT));
        }
        router.join();
        router.core.pollKeyCounts();
      } else if (port != NO_PORT) { // a part of its node, which is a member itself
        router.server.listenForEach(host, port);
      }
    } catch (StartupException e) {
      router.close();
      throw e;
    }
    return router;
  }

  private void join() throws StartupException {
    if (config.get(SentinelConfig.PORT) == NO_PORT) {
      core.join("", HostPort.text(OwnHost.of(config.get(RouterConfig.BIND)), port()));
    } else {
      sentinel =
          new Sentinel(config, tls.clients(), new RouterForSentinel(core, port()), Clock.system());
      sentinel.start();
    }
  }

  /** Lets a node's client port take part in {@code ACTIVITY}, under the name of its node. */
  public void joinAs(GossipNetwork node, Supplier<List<Member>> members) {
    core.activity().join(node, members, () -> true);
  }

  /** The Sentinel port; 0 if there is none. */
  public int sentinelPort() {
    return sentinel == null ? 0 : sentinel.port();
  }

  /**
   * Opens a further Sentinel port, for libraries that insist on two Sentinels, and returns its
   * number. The router must have a Sentinel port.
   */
  public int addSentinelPort(int port) throws StartupException {
    return sentinel.listen(port);
  }

  /** The client port, also when 0 was asked for. */
  public int port() {
    return server == null ? 0 : server.port();
  }

  /** Completed when every loop has the cluster's map. */
  public CompletableFuture<Void> ready() {
    return core.ready();
  }

  /** Whether it has the cluster's map, a node is alive, and it is not cut off. Any thread. */
  public boolean isReady() {
    return core.ready().isDone()
        && allClients().refusal() == null
        && anyNodeMayBeAlive(members())
        && !core.isCutOff();
  }

  /** Warms the router's code on a thread of its own, as soon as there is a cluster map. */
  public void warmUp() {
    warmingUp = true;
    Thread thread =
        Thread.ofPlatform()
            .name("warm-up")
            .daemon()
            .unstarted(() -> {
              try {
                RouterWarmUp.run(core, config.get(RouterConfig.WARM_UP_MAX), () -> !warmingUp);
              } finally {
                warmingUp = false;
              }
            });
    core.ready().thenRun(thread::start);
  }

  /** Whether {@link #warmUp} has been called and has not ended. Clients are served meanwhile. */
  public boolean isWarmingUp() {
    return warmingUp;
  }

  /** Gossip takes seconds for its first verdict. Until then the node that sent the map counts. */
  static boolean anyNodeMayBeAlive(List<Member> members) {
    List<Member> nodes = members.stream().filter(one -> one.role() == Hello.Role.NODE).toList();
    return nodes.isEmpty() || nodes.stream().anyMatch(node -> node.state() == Member.State.ALIVE);
  }

  /** What {@code CONFIG SET} has set for the cluster. Any thread. */
  public ClusterSettings settings() {
    return core.settings();
  }

  /** Starts the REST API and the web console, for an HTTP port. Called at most once. */
  public HttpEndpoint.Handler http() {
    List<RouterLoop> all = core.clientGateway().loops();
    return new HttpFront(
        config,
        tls.clients(),
        all,
        core.access(),
        core::settings,
        () -> new ConsoleState(all, core::members, core.activity()));
  }

  /** Its users. */
  public AccessControl access() {
    return core.access();
  }

  /**
   * Returns a recorder, for one thread, of wrong passwords at {@code /metrics}. It takes the host
   * and the user name, counts the failure and adds it to {@code ACL LOG}.
   */
  public BiConsumer<String, String> newLoginFailureRecorder() {
    Counter failures = metrics().sharedCounter(MetricName.AUTH_FAILURES, "");
    return (host, user) -> {
      failures.inc();
      access()
          .log()
          .add(
              new AclLog.Denied("auth", "toplevel", "AUTH", user),
              "addr=" + host + " lib-name=http");
    };
  }

  /** Sets who saves backups for clients; until then they are refused. */
  public void backupFiles(BackupFiles files) {
    core.clientGateway().backupFiles(files);
  }

  /** What this router measures. */
  public Metrics metrics() {
    return core.metrics();
  }

  /** Adds the verdict on the cluster's health to {@link #metrics}. Called at most once. */
  public void exportHealth() {
    core.health().exportMetrics();
  }

  /** Who is alive, as this router sees it; itself included. */
  public List<Member> members() {
    return core.members();
  }

  public int clients() {
    return core.clientGateway().clients();
  }

  /**
   * Takes no more clients, and closes each connection at a moment when its client has nothing under
   * way. Returns when there is none left, or after this time.
   */
  public void drain(int millis) {
    warmingUp = false;
    if (sentinel != null) {
      sentinel.handOver();
    }
    server.close();
    core.clientGateway().drain(TimeUnit.MILLISECONDS.toNanos(millis));
    awaitNoClients(millis);
  }

  private void awaitNoClients(int millis) {
    core.clientGateway().drained().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
  }

  /**
   * Drains for a second, answers what is then under way, for at most another, puts back elements
   * that were popped for its clients, for at most the deadline, and stops.
   */
  @Override
  public void close() {
    drain(DRAIN_MILLIS);
    core.access().close();
    background.shutdownNow();
    core.leave();
    core.clientGateway().close();
    awaitNoClients(DRAIN_MILLIS);
    core.clientGateway()
        .settled()
        .completeOnTimeout(null, deadlineMillis, TimeUnit.MILLISECONDS)
        .join();
    core.clientGateway().disconnect();
    if (ownsLoops) {
      loops.shutdown(1);
    }
  }
}
