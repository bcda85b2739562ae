package io.pontoon.router;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.env.WarmUp;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.NodeFinder;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.resp.RespReader;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.activity.ClusterActivity;
import io.pontoon.router.auth.AccessControl;
import io.pontoon.router.client.ClientGateway;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.ClientSettings;
import io.pontoon.router.cluster.group.ReadSettings;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.dispatch.Dispatcher;
import io.pontoon.router.health.HealthMonitor;
import io.pontoon.router.limit.Limiter;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.read.Level;
import io.pontoon.router.read.NearCache;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.state.ClientLimits;
import io.pontoon.router.status.GossipHealth;
import io.pontoon.router.status.IncreasingTime;
import io.pontoon.router.status.KeyCountPoll;
import io.pontoon.router.status.ReplicaOf;
import io.pontoon.router.status.RouterFacts;
import io.pontoon.router.status.Statistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;

/**
 * A router over its ports: what it knows of the cluster, and its clients. Makes no thread and opens
 * no socket of its own.
 */
public final class RouterCore {
  private static final int LINE_MAX = 64 << 10;

  private final RouterConfig config;
  private final ClientLimits limits;
  private final Metrics metrics;
  private final ClientGateway clientGateway;
  private final IntSupplier port;
  private final int node;
  private final RouterMembership membership;
  private final AccessControl access;
  private final ClusterActivity activity;
  private final HealthMonitor health;
  private final KeyCountPoll keyCountPoll;
  private volatile boolean pollsKeyCounts;
  private final CompletableFuture<Void> mapped = new CompletableFuture<>();
  private final CompletableFuture<Void> usersKnown = new CompletableFuture<>();
  private final CompletableFuture<Void> ready = CompletableFuture.allOf(mapped, usersKnown);
  private volatile ClusterClient anyClusterClient;
  private volatile ReplicaOf replicaOf;

  /** {@code port}: where clients reach it, once they do. */
  public RouterCore(RouterConfig config, RouterPorts ports, IntSupplier port) {
    this(config, ports, port, 0, _ -> {});
  }

  /** A router that serves all keys from within the process of node {@code host}. */
  public RouterCore(RouterConfig config, RouterPorts ports, IntSupplier port, int host) {
    this(config, ports, port, 0, host, _ -> {});
  }

  /**
   * {@code node}: not 0 for a node's own client port, which serves the keys of the groups that this
   * node leads, and tells clients of others where to go. {@code clusterId} is told the ID in each
   * map.
   */
  public RouterCore(
      RouterConfig config, RouterPorts ports, IntSupplier port, int node, LongConsumer clusterId) {
    this(config, ports, port, node, node, clusterId);
  }

  private RouterCore(
      RouterConfig config,
      RouterPorts ports,
      IntSupplier port,
      int node,
      int host,
      LongConsumer clusterId) {
    this.config = config;
    this.node = node;
    this.port = port;
    this.access = access(config, ports, usersKnown);
    this.limits = limits(config);
    this.metrics =
        new Metrics(MetricName.Of.ROUTER, () -> Integer.toString(port.getAsInt()))
            .ofCluster(config.clusterName());
    metrics.gauge(MetricName.AUDIT_UNWRITTEN, access.audit()::unwritten);
    this.clientGateway =
        new ClientGateway(
            ports.loops(),
            limits,
            config.get(RouterConfig.MAX_CLIENTS),
            ports.heapBytes(),
            CommandTable.standard(),
            Consistency.of(Level.valueOf(config.get(RouterConfig.CONSISTENCY).name())),
            new NearCache(
                ports.clock(),
                config.get(RouterConfig.NEAR_CACHE),
                config.get(RouterConfig.NEAR_CACHE_VALUE_MAX),
                metrics),
            new Limiter(
                config,
                metrics,
                ports.clock().monotonicNanos(),
                () -> new WarmUp(ports.clock(), config.get(RouterConfig.WARM_UP_MAX))::isWarm),
            ports.clock(),
            metrics);
    clientGateway.silenceMax(config.get(RouterConfig.TIMEOUT));
    Hello self =
        new Hello(Hello.Role.ROUTER, ports.randomness().nextLong(), config.clusterName(), host);
    this.membership = new RouterMembership(config, ports, metrics, self.id());
    RouterFacts facts = facts(ports.clock(), ports.randomness());
    this.health = new HealthMonitor(facts, self.id(), membership::members);
    this.keyCountPoll = new KeyCountPoll(facts.statistics(), facts.startedNanos());
    RouterLoop first = clientGateway.loops().getFirst();
    this.activity = new ClusterActivity(first, facts.statistics());
    connect(ports, self, facts, clusterId);
    first.clients().health(health);
    first.scheduler().execute(() -> monitorHealth(first));
  }

  private void monitorHealth(RouterLoop loop) {
    loop.later(
        HealthMonitor.TICK.toNanos(),
        () -> {
          if (!loop.isStopping()) {
            monitorHealth(loop);
            health.tick(loop.clusterClient(), loop.now());
            if (pollsKeyCounts) {
              keyCountPoll.pollIfDue(loop.clusterClient(), loop.now());
            }
          }
        });
  }

  /** Starts to count the keys regularly, for INFO during an outage. Any thread. */
  public void pollKeyCounts() {
    pollsKeyCounts = true;
  }

  private void connect(RouterPorts ports, Hello self, RouterFacts facts, LongConsumer clusterId) {
    List<NodeInfo> bootstrap =
        config.get(RouterConfig.CLUSTER_NODES).stream().map(RouterCore::info).toList();
    AtomicInteger missing = new AtomicInteger(ports.loops().size());
    clientGateway.connect(
        bootstrap,
        id -> {
          PeerNetwork within = ports.within().apply(id);
          return within == null ? membership.network() : within;
        },
        new NodeFinder(config.get(RouterConfig.CLUSTER_NODES), membership::members),
        ports.allocator(),
        self,
        ClientSettings.of(
            config.get(RouterConfig.DEADLINE),
            new LargeLimits(
                Math.toIntExact(config.get(RouterConfig.PIECE_BYTES)), ports.heapBytes())),
        new ReadSettings(node, config.get(RouterConfig.ZONE), config.get(RouterConfig.HEDGE)),
        facts,
        ports.randomness(),
        (loop, ofLoop, randomness) -> new Dispatcher(loop, ofLoop, randomness, activity),
        clusterClient -> {
          anyClusterClient = clusterClient;
          clusterId.accept(clusterClient.table().map().clusterId());
          membership.mapChanged(clusterClient.table().map());
          if (missing.decrementAndGet() == 0) {
            mapped.complete(null);
          }
        });
  }

  private RouterFacts facts(Clock clock, Randomness randomness) {
    String runId =
        String.format(
            "%016x%016x%08x",
            randomness.nextLong(), randomness.nextLong(), (int) randomness.nextLong());
    return new RouterFacts(
        CommandTable.standard(),
        config,
        node,
        0,
        clock,
        new IncreasingTime(clock),
        runId,
        port,
        clock.monotonicNanos(),
        clientGateway.counters(),
        clientGateway::clients,
        clientGateway::maxClients,
        clientGateway::maxClients,
        clientGateway::silenceMax,
        clientGateway::silenceMax,
        new AtomicReference<>(config.get(RouterConfig.PIPELINE_ORDER)),
        new AtomicReference<>(config.options().getOrDefault(ConfigOption.AVAILABILITY_ZONE, "")),
        this::clusterLines,
        status -> new GossipHealth(status, membership.members()),
        metrics,
        clientGateway.messageMeters(),
        clientGateway::settings,
        new Statistics(CommandTable.standard(), clientGateway.counters()),
        access,
        () -> replicaOf);
  }

  private static AccessControl access(
      RouterConfig config, RouterPorts ports, CompletableFuture<Void> usersKnown) {
    AccessControl access = new AccessControl(config, ports.clock(), ports.background());
    access
        .users()
        .onChange(() -> {
          if (access.users().current().isKnown()) {
            usersKnown.complete(null);
          }
        });
    return access;
  }

  /** What {@code CONFIG SET} has set for the cluster. Any thread. */
  public ClusterSettings settings() {
    return clientGateway.settings();
  }

  public HealthMonitor health() {
    return health;
  }

  /** Its users. */
  public AccessControl access() {
    return access;
  }

  /** The map of some loop; null before the first. Any thread. */
  ClusterMap map() {
    ClusterClient clusterClient = anyClusterClient;
    return clusterClient == null ? null : clusterClient.table().map();
  }

  private String clusterLines() {
    ClusterClient clusterClient = anyClusterClient;
    if (clusterClient == null || clusterClient.table() == null) {
      return "pontoon_map_epoch:0\r\n";
    }
    var map = clusterClient.table().map();
    return "pontoon_map_epoch:"
        + map.epoch()
        + "\r\npontoon_nodes:"
        + map.nodes().size()
        + "\r\npontoon_groups:"
        + clusterClient.table().groups().length
        + "\r\n";
  }

  private static NodeInfo info(NodeAddress address) {
    return new NodeInfo(address.id(), address.host(), address.port(), address.zone());
  }

  private static ClientLimits limits(RouterConfig config) {
    long heap = Runtime.getRuntime().maxMemory();
    int bulk =
        Math.toIntExact(
            Math.min(ClientLimits.ARGUMENT_MAX, config.get(RouterConfig.PROTO_MAX_BULK_LEN)));
    int query = Math.toIntExact(config.get(RouterConfig.CLIENT_QUERY_BUFFER_LIMIT));
    long unsent = config.get(RouterConfig.MAXMEMORY_CLIENTS);
    return new ClientLimits(
        new RespReader.Limits(bulk, Integer.MAX_VALUE, LINE_MAX, query),
        config.get(RouterConfig.PIPELINE_MAX),
        Math.toIntExact(Math.min(Integer.MAX_VALUE, config.get(RouterConfig.CLIENT_OUTPUT_PAUSE))),
        config.get(RouterConfig.CLIENT_OUTPUT_LIMIT),
        unsent > 0 ? unsent : heap / 2,
        heap / 4 / config.loops(),
        heap / 8 / config.loops(),
        config.get(RouterConfig.CONNECTION_AGE_MAX) * 1_000_000L);
  }

  /** Completed when every loop has the cluster's map, and the users are known. */
  public CompletableFuture<Void> ready() {
    return ready;
  }

  /** Whether this router cannot use some leader, while another router may. Any thread. */
  public boolean isCutOff() {
    return clientGateway.isCutOff();
  }

  /** Becomes a member of the cluster; once clients can reach it. */
  public void join() {
    join("", HostPort.text(config.get(RouterConfig.BIND), port.getAsInt()));
  }

  /** As {@link #join()}, and announces the address of a Sentinel port. */
  void join(String sentinel, String clients) {
    activity.join(membership.network(), membership::members, membership::hasMemberList);
    clientGateway.probeLinks(membership.links(), membership::members);
    membership.join(clients, sentinel, node -> clientGateway.askForMap(node.id(), node.mapEpoch()));
  }

  /** Tells the other members that it ends. */
  public void leave() {
    membership.leave();
  }

  /** Who is alive, as this router sees it; itself included. Any thread. */
  public List<Member> members() {
    return membership.members();
  }

  /** What this router measures. */
  public Metrics metrics() {
    return metrics;
  }

  /** The clients, and where new ones are taken. */
  public ClientGateway clientGateway() {
    return clientGateway;
  }

  public ClusterActivity activity() {
    return activity;
  }

  RouterMembership membership() {
    return membership;
  }

  /** Sets the role that clients are told; null for a master. Any thread. */
  void replicaOf(ReplicaOf master) {
    replicaOf = master;
  }

  ClientLimits limits() {
    return limits;
  }
}
