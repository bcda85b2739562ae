package io.pontoon.node.server;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.env.FileFailure;
import io.pontoon.common.env.Scheduler;
import io.pontoon.common.env.WarmUp;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.membership.Member;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerNetwork;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.archive.ArchiveStatus;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.controller.Controller;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.lane.LaneContext;
import io.pontoon.node.lane.NodeHeartbeat;
import io.pontoon.node.lane.ReplicaDiskSpace;
import io.pontoon.node.lane.capacity.BufferBudget;
import io.pontoon.node.lane.capacity.DiskSpace;
import io.pontoon.node.lane.capacity.GrowthClaims;
import io.pontoon.node.lane.capacity.MachineRoom;
import io.pontoon.node.lane.capacity.MemoryLimit;
import io.pontoon.node.lane.capacity.NodeFitness;
import io.pontoon.node.lane.capacity.SnapshotMemory;
import io.pontoon.node.lane.capacity.SyncTimes;
import io.pontoon.node.lane.pool.Lanes;
import io.pontoon.node.lane.replicas.LaneMeters;
import io.pontoon.node.lane.replicas.ProgressBoard;
import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.lane.wire.LeaderBroadcast;
import io.pontoon.node.lane.wire.PeerLinks;
import io.pontoon.node.lane.wire.SnapshotRateLimiter;
import io.pontoon.node.lane.wire.TransferLimit;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.PlacementOptions;
import io.pontoon.node.replica.search.SearchUsage;
import io.pontoon.node.server.directory.CurrentMap;
import io.pontoon.node.server.directory.Fork;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.server.directory.OldCopyCheck;
import io.pontoon.node.server.directory.Refill;
import io.pontoon.node.server.directory.Relocations;
import io.pontoon.node.server.directory.RunHistory.Mark;
import io.pontoon.node.server.directory.Seeds;
import io.pontoon.node.server.thread.TickSchedule;
import io.pontoon.node.snapshot.SnapshotDamagedException;
import io.pontoon.node.snapshot.SnapshotStore;
import io.pontoon.node.store.memory.ColdReadError;
import io.pontoon.node.tier.NoRoomException;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.node.tier.TierLimits;
import io.pontoon.node.wal.Wal;
import io.pontoon.node.wal.WalDamagedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node over its ports: its data directory, its log, its lanes and the replicas on them, and the
 * place where routers and other nodes reach it. Makes no thread, and reads no clock or file but
 * through the ports.
 */
public final class NodeCore {
  private static final Logger log = LoggerFactory.getLogger(Node.class);

  private final NodeConfig config;
  private final NodePorts ports;
  private final Metrics metrics;
  private VitalsMeter vitals;
  private final Wal wal;

  /** Null without tiering. */
  private final NodeTier tier;

  /** It guards nothing with tiering. */
  private final MachineRoom room;

  private final SnapshotRateLimiter snapshotShare;
  private final DiskSpace diskSpace;
  private final SyncTimes syncTimes;
  private final LeaderBroadcast leaderBroadcast = new LeaderBroadcast();
  private final Lanes lanes;
  private final WalMaintenance walMaintenance;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CurrentMap maps;
  private final NodeIdentity nodeIdentity;
  private final NodeMembership membership;
  private final LinkMonitor linkMonitor;
  private final ControllerEndpoint controllerEndpoint;
  private final ClusterJoin clusterJoin;
  private final GroupStanding standing;
  private final Seeds seeds;
  private final Refill refill;
  private final ReplicaLoader replicaLoader;
  private final CompletableFuture<Exception> failure = new CompletableFuture<>();
  private PeerNetwork.Listener listener;
  private Consumer<ClusterMap> mapListener = _ -> {};

  /**
   * Reads back what the data directory holds.
   *
   * @throws IOException when it belongs to another node, or is damaged; the message is one line
   */
  public NodeCore(NodeConfig config, NodePorts ports) throws IOException {
    this(config, ports, UnaryOperator.identity());
  }

  /** {@code tierLimits} lets a test have cold values in little data. */
  public NodeCore(NodeConfig config, NodePorts ports, UnaryOperator<TierLimits> tierLimits)
      throws IOException {
    this(config, ports, new StartProgress(config.get(NodeConfig.NODE_ID)), tierLimits);
  }

  NodeCore(
      NodeConfig config, NodePorts ports, StartProgress start, UnaryOperator<TierLimits> tierLimits)
      throws IOException {
    this.config = config;
    this.ports = ports;
    this.metrics =
        new Metrics(MetricName.Of.NODE, Integer.toString(id())).ofCluster(config.clusterName());
    this.snapshotShare = new SnapshotRateLimiter(config.get(NodeConfig.SNAPSHOT_DISK_SHARE));
    this.diskSpace = NodeSettings.diskSpace(config, ports.disk().totalBytes());
    this.syncTimes = new SyncTimes(ports.clock());
    NodeFiles files = new NodeFiles(ports.disk());
    ClusterMap first = NodeSettings.firstMap(config);
    maps = new CurrentMap(files, ports.files(), first, this::fail);
    nodeIdentity = identity(files, first);
    boolean forked = Fork.claim(files, config.get(NodeConfig.CLUSTER_FORK));
    refill = new Refill(id(), files, forked, maps, leaderBroadcast, ports.files(), this::fail);
    membership = new NodeMembership(config, ports, metrics, nodeIdentity::isListenedTo);
    linkMonitor = membership.linkMonitor(hello());
    maps.onChange(this::mapChanged);
    membership.finder().follow(maps.map().nodes());
    start.users(maps.map().users());
    new StartReporter(start, ports).start(maps.map(), membership.finder(), hello());
    tier = NodeSettings.openTier(config, ports, tierLimits, this::fail);
    room = new MachineRoom(ports.machine(), tier != null, ports.clock(), this::fail);
    // First, since it deletes what is only half written: the log may need that space to begin.
    SnapshotStore snapshots =
        SnapshotStore.open(ports.disk().directory("snapshots"), NodeSettings.clusterId(config));
    wal = openLog(start);
    boolean opened = false;
    try {
      nodeIdentity.guardWith(oldCopyCheck(files), refill);
      List<PeerLinks> links = makeLinks();
      leaderBroadcast.lanes(links.size());
      NodeHeartbeat heartbeat = heartbeat(links.getFirst());
      replicaLoader =
          new ReplicaLoader(config, first, ports.randomness(), snapshots, machines(), this::agreed);
      lanes = new Lanes(makeLanes(snapshots, links, heartbeat), ports.machine());
      openReplicas(start);
      opened = true;
    } catch (WalDamagedException | SnapshotDamagedException damaged) {
      throw new IOException(damaged.getMessage() + "; " + files.wayOut(), damaged);
    } finally {
      start.finish();
      if (!opened) {
        wal.close();
      }
    }
    walMaintenance =
        new WalMaintenance(config, ports, wal, diskSpace, snapshotShare, lanes, this::fail);
    controllerEndpoint = controllerEndpoint();
    clusterJoin =
        new ClusterJoin(
            config, ports, membership.network(), maps, hello(), nodeIdentity, this::isInMap);
    standing =
        new GroupStanding(
            id(), lanes, maps, nodeIdentity, ports, membership::isAlive, leaderBroadcast::leader);
    seeds = new Seeds(config, membership.network(), maps, hello(), nodeIdentity);
    registerGauges();
  }

  private KeyspaceStateMachines machines() {
    return new KeyspaceStateMachines(config).withTier(tier).withGuard(room);
  }

  private void openReplicas(StartProgress start) throws IOException {
    try {
      if (nodeIdentity.isMember()) {
        replicaLoader.openAll(maps.map(), lanes, wal, ports.workers(), start);
      }
    } catch (ColdReadError unreadable) {
      throw unreadable.getCause() instanceof NoRoomException full
          ? full.withUnread(start.unreadBytes())
          : new IOException(unreadable.getMessage(), unreadable);
    }
    room.started();
    if (tier != null) {
      tier.starting(false);
    }
  }

  /** Null without tiering. */
  public NodeTier tier() {
    return tier;
  }

  /** The free space that other writers must leave on the data directory's disk. Any thread. */
  long reservedBytes() {
    return diskSpace.reservedBytes();
  }

  private void registerGauges() {
    NodeMeters.gauges(metrics, lanes, wal);
    NodeMeters.gauges(metrics, nodeIdentity);
    NodeMeters.gauges(metrics, ports.disk());
    NodeMeters.gauges(metrics, id(), maps::map);
    GroupMeters.gauges(metrics, lanes, config.get(NodeConfig.METRICS_GROUPS_MAX));
  }

  private OldCopyCheck oldCopyCheck(NodeFiles files) throws IOException {
    long runId = ports.randomness().nextLong();
    return new OldCopyCheck(id(), nodeIdentity.store(), runId, files, maps, wal, refill);
  }

  private NodeIdentity identity(NodeFiles files, ClusterMap first) throws IOException {
    String cluster = config.get(NodeConfig.CLUSTER_NAME);
    return new NodeIdentity(
        cluster,
        id(),
        first.nodes(),
        ClusterSearch.isNeeded(config),
        files,
        files.claim(cluster, id(), ports.randomness()),
        maps,
        config.clientPorts(),
        ports.clock(),
        ports.files(),
        this::fail);
  }

  /**
   * Takes connections and turns the lanes.
   *
   * @throws java.io.UncheckedIOException when the address is taken or not ours
   */
  public void start() {
    InetSocketAddress address =
        new InetSocketAddress(config.get(NodeConfig.NODE_BIND), config.get(NodeConfig.NODE_PORT));
    Relocations relocations =
        new Relocations(() -> membership.moved(maps.map()), membership.finder(), lanes);
    lanes.watchLinks(
        linkMonitor, (node, group) -> PlacementOptions.isChosenLeader(maps.map(), node, group));
    lanes.fitness().gossip(process -> membership.isMissing(process, maps.map()));
    nodeIdentity.attach(lanes, controllerEndpoint, standing, relocations);
    listener =
        membership
            .network()
            .listen(address, hello(), loop -> linkMonitor.accepting(lanes.connection(loop)));
    ports.log().start(wal, hasOneLane(), this::fail);
    for (Lane lane : lanes.all()) {
      int tick = config.get(NodeConfig.RAFT_TICK);
      lane.mapChanged(maps.map(), nodeIdentity.isMember());
      new TickSchedule(ports.clock(), lane, tick, NodeSettings.heartbeatMillis(config)).start();
    }
    NodeHeartbeat heartbeat = lanes.all().getFirst().parts().heartbeat();
    linkMonitor.start(new ProbedPeers(id(), maps::map, heartbeat, leaderBroadcast));
    walMaintenance.start();
    vitals.start();
    membership.join(maps, hello(), () -> ports.files().execute(this::publishDown));
    maps.start();
    refill.start(lanes);
    nodeIdentity.start();
    new ClusterSearch(config, ports, maps, nodeIdentity).start();
    controllerEndpoint.start();
    clusterJoin.start(ports.loops().getFirst());
    standing.start();
    seeds.start(ports.loops().getFirst());
  }

  /** Fails if one of the marks that {@link OriginalSearch} found is ahead of this directory. */
  void refuseIfOlderThan(List<Mark> marks) throws IOException {
    if (marks.stream().anyMatch(nodeIdentity.oldCopies()::isOlderThan)) {
      String evidence =
          "its cluster runs at other addresses than cluster.nodes has, with newer data";
      throw Fork.copyError(id(), new NodeFiles(ports.disk()), evidence);
    }
  }

  /** Takes connections here, too, from now on: those of routers that live on the lanes' loops. */
  public void listen(PeerNetwork within) {
    InetSocketAddress address =
        InetSocketAddress.createUnresolved(
            config.get(NodeConfig.NODE_HOST), config.get(NodeConfig.NODE_PORT));
    within.listen(address, hello(), lanes::connection);
  }

  private Wal openLog(StartProgress start) throws IOException {
    return Wal.open(
        ports.disk().directory("wal"),
        NodeSettings.wal(config, ports.disk().totalBytes()),
        ports.clock(),
        ports.randomness(),
        NodeMeters.log(metrics, syncTimes, start));
  }

  /** {@code before}: null unless it was agreed on. */
  private void mapChanged(ClusterMap before, ClusterMap map) {
    mapListener.accept(map);
    membership.mapChanged(map);
    nodeIdentity.onMapChanged(map);
    nodeIdentity
        .feed()
        .publish(before, map, leaderBroadcast.leader(GroupInfo.META) == id(), lanes::send);
    publishDown();
    controllerEndpoint.onMap();
    stopIfRemoved(map);
  }

  private void publishDown() {
    nodeIdentity.feed().publishDown(membership.members());
  }

  /**
   * One that lost its memory is no member, and waits to be taken in again; but once the map has no
   * node of its name nobody will: it joins anew, which it cannot without seeds.
   */
  private void stopIfRemoved(ClusterMap map) {
    if (map.node(id()) != null || nodeIdentity.isMember()) {
      return;
    }
    if (!config.get(NodeConfig.CLUSTER_SEEDS).isEmpty()) {
      clusterJoin.join(ports.loops().getFirst());
    } else {
      fail(
          new IOException(
              "node " + id() + NodeIdentity.REMOVED + new NodeFiles(ports.disk()).wayOut()));
    }
  }

  private ControllerEndpoint controllerEndpoint() {
    Controller.Environment around =
        new Controller.Environment() {
          @Override
          public ClusterMap map() {
            return maps.agreedEpoch() > 0 ? maps.map() : Bootstrap.nothing(maps.map().cluster());
          }

          @Override
          public int leader(int group) {
            return leaderBroadcast.leader(group);
          }

          @Override
          public List<Member> members() {
            return membership.members();
          }

          @Override
          public void request(MapChange change) {
            lanes.request(change);
          }

          @Override
          public void tell(PeerChannel to) {
            nodeIdentity.tellMap(to);
          }

          @Override
          public ArchiveStatus archive() {
            return lanes.archive();
          }
        };
    Controller controller =
        new Controller(
            id(),
            NodeSettings.placement(config),
            ports.clock(),
            membership::isAlive,
            ports.randomness().nextLong() | 1,
            around);
    controller.outcomeKey(
        "%016x%016x".formatted(ports.randomness().nextLong(), ports.randomness().nextLong()));
    controller.automaticPins(config.get(PlacementConfig.PINS) == PlacementConfig.PinMode.AUTO);
    controller.slotsPerSecond(config.get(PlacementConfig.SLOTS_PER_SECOND));
    controller.zoneDeadAfter(config.get(PlacementConfig.ZONE_DEAD_AFTER));
    LoadReporter report = new LoadReporter(config, lanes, ports.disk(), maps::map);
    report.register(metrics);
    controller.pollReportsWith(() -> {
      lanes.sendAll(Frame.LOAD_REQUEST, new byte[0]);
      controller.onReport(id(), report.get());
    });
    NodeMeters.gauges(metrics, controller);
    measureVitals(controller);
    return new ControllerEndpoint(
        controller, around, ports.controller(), ports.files(), nodeIdentity::isThere, report);
  }

  private void measureVitals(Controller controller) {
    vitals =
        new VitalsMeter(
            ports, metrics, lanes, linkMonitor, membership::members, controller::hotSlots);
    lanes.vitals(vitals);
  }

  private WarmUp warmUp() {
    return new WarmUp(ports.clock(), config.get(NodeConfig.WARM_UP_MAX));
  }

  private boolean hasOneLane() {
    return ports.loops().size() == 1;
  }

  private int id() {
    return config.get(NodeConfig.NODE_ID);
  }

  private Hello hello() {
    return new Hello(Hello.Role.NODE, id(), config.clusterName(), nodeIdentity.store());
  }

  /** It travels with the first lane. */
  private NodeHeartbeat heartbeat(PeerLinks links) {
    return new NodeHeartbeat(
        id(),
        NodeSettings.heartbeat(config, ports.randomness().nextLong()),
        ports.clock(),
        ports.allocator(),
        links,
        refill.quarantine(),
        metrics);
  }

  private List<PeerLinks> makeLinks() {
    IntFunction<PeerTarget> nodes = membership.finder()::node;
    int messageBytes = Math.toIntExact(config.get(NodeConfig.RAFT_APPEND_BYTES_MAX));
    List<PeerLinks> links = new ArrayList<>();
    for (Scheduler loop : ports.loops()) {
      links.add(
          new PeerLinks(membership.network(), nodes, loop, hello(), nodeIdentity, messageBytes));
    }
    return links;
  }

  private List<Lane> makeLanes(
      SnapshotStore snapshots, List<PeerLinks> links, NodeHeartbeat heartbeat) {
    MemoryLimit memory =
        new MemoryLimit(
            id(),
            config.get(NodeConfig.MEMORY_MAX),
            config.get(NodeConfig.MEMORY_POLICY),
            config.get(NodeConfig.MEMORY_SAMPLES),
            tier,
            room);
    metrics.gauge(MetricName.MEMORY_LIMIT, memory::refusedAbove);
    NodeMeters.gauges(metrics, memory.resident());
    BufferBudget buffers = new BufferBudget(NodeSettings.bufferBytes(config));
    metrics.gauge(MetricName.MEMORY_BUFFERS, buffers::usedBytes);
    SearchUsage search = NodeMeters.search(metrics, room);
    TransferLimit transfers = new TransferLimit(config.get(NodeConfig.SNAPSHOT_TRANSFERS_MAX));
    long memoryMax = config.get(NodeConfig.MEMORY_MAX);
    SnapshotMemory snapshotMemory = new SnapshotMemory(memoryMax, memory::usedBytes, tier);
    NodeFitness fitness =
        new NodeFitness(diskSpace, syncTimes, memory, ports.clock()::monotonicNanos, warmUp());
    ProgressBoard progress = new ProgressBoard(id());
    GrowthClaims growth =
        new GrowthClaims(
            id(), diskSpace, () -> ports.machine().room(memory), ports.clock()::monotonicNanos);
    List<Lane> made = new ArrayList<>();
    for (Scheduler loop : ports.loops()) {
      LaneContext parts =
          new LaneContext(
              ports.clock(),
              wal,
              snapshots,
              ports.files(),
              snapshotShare,
              new ReplicaDiskSpace(diskSpace, wal, ports.clock(), heartbeat, growth),
              transfers,
              links.get(made.size()),
              heartbeat,
              ports.allocator(),
              leaderBroadcast,
              memory,
              buffers,
              search,
              snapshotMemory,
              fitness,
              progress,
              replicaLoader,
              nodeIdentity,
              LaneMeters.of(metrics, made.size()),
              this::fail);
      made.add(
          new Lane(
              id(),
              parts,
              loop,
              hasOneLane() ? ports.log()::ask : null,
              config.get(NodeConfig.LANE_INBOX_MAX),
              maps.map()));
    }
    return made;
  }

  /** The meta group has agreed on a map. On a lane's thread. */
  private void agreed(ClusterMap next) {
    if (!stopping.get()) {
      maps.offer(next);
    }
  }

  /**
   * A disk that fails is not trusted again: the node stops, and is whole again once it has been
   * started on a good one.
   */
  private void fail(Exception cause) {
    if (stopping.getAndSet(true)) {
      log.warn("node {} has failed while it stops: {}", id(), cause.toString());
      return;
    }
    nodeIdentity.stop();
    stopAsking();
    if (cause instanceof IOException) {
      log.error("node {} stops: {}", id(), FileFailure.describe(cause));
    } else {
      log.error("node {} stops", id(), cause);
    }
    failure.complete(cause);
  }

  private void stopAsking() {
    if (clusterJoin != null) {
      walMaintenance.stop();
      vitals.stop();
      linkMonitor.stop();
      controllerEndpoint.stop();
      clusterJoin.stop();
      seeds.stop();
      refill.stop();
      standing.stop();
    }
  }

  /**
   * Says what to do when the node has to stop by itself, or has had to already; called at most
   * once, on any thread.
   */
  public void onFailure(Consumer<Exception> action) {
    failure.thenAccept(action);
  }

  /** Sets who is told of each new map, on the files thread; before {@link #start}. */
  void onMap(Consumer<ClusterMap> action) {
    mapListener = action;
  }

  /** The port where peers and routers reach it. */
  public int peerPort() {
    return listener.port();
  }

  /** What this node measures. */
  public Metrics metrics() {
    return metrics;
  }

  /** Sets the source of the Unix time at which the node's first certificate expires. */
  public void certificateExpiry(LongSupplier seconds) {
    vitals.certificateExpiry(seconds);
  }

  /** The lanes, for tests. */
  public Lanes lanes() {
    return lanes;
  }

  public ClusterMap map() {
    return maps.map();
  }

  GossipNetwork gossip() {
    return membership.network();
  }

  /** Who is alive, as this node sees it; itself included. */
  public List<Member> members() {
    return membership.members();
  }

  /** Whether this node may hold replicas: its data directory is the one that the cluster means. */
  public boolean isMember() {
    return nodeIdentity.isMember();
  }

  /** Whether all others know this data directory by this node's name, in the map itself. */
  public boolean isInMap() {
    NodeInfo info = maps.map().node(id());
    return info != null && info.store() == nodeIdentity.store();
  }

  /** The replicas of this node that neither vote nor serve. */
  public Quarantine.State quarantined() {
    return refill.quarantine().state();
  }

  /** What this node's groups say of it. */
  GroupStanding standing() {
    return standing;
  }

  /** The log; for whoever ends the threads that write it. */
  public Wal wal() {
    return wal;
  }

  /** Takes no more connections and begins no new work. Returns false when it had stopped before. */
  public boolean stopTaking() {
    boolean healthy = !stopping.getAndSet(true);
    room.stopWaiting();
    if (tier != null) {
      tier.stopWaiting();
    }
    walMaintenance.stop();
    nodeIdentity.stop();
    standing.stop();
    refill.stop();
    linkMonitor.stop();
    membership.leave();
    if (listener != null) {
      listener.close();
    }
    return healthy;
  }
}
