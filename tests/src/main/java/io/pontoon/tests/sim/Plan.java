package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import io.pontoon.tests.check.ReadLevel;
import io.pontoon.tests.check.serial.ConnectionOrder;
import io.pontoon.tests.sim.base.Disruptions;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.together.Spread;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * What a seed has drawn before its world begins: the cluster, its settings, its speeds.
 *
 * @param safetyNanos how long anything may happen, before all is healed
 * @param latency of a frame between two machines, nanoseconds
 * @param syncNanos what a sync of a disk takes, about
 * @param thinkNanos what a client waits between two commands, about
 * @param lostAreWiped whether somebody wipes a node that refuses to start on damaged data
 * @param levels whether some clients choose how strong their reads are
 * @param lookers those of these that do nothing but read
 * @param nodesServe whether nodes, too, take clients, on the threads that own the keys
 * @param expiring whether there are clients more, that use keys which expire, and elements of
 *     collections
 * @param spread whether there are clients more, that work on several keys at once, and where
 * @param workers the number of queue workers
 * @param pipelines the order that clients with pipelines must see; {@code NONE}: there are none
 */
public record Plan(
    long seed,
    int nodes,
    int routers,
    int clients,
    int groups,
    int replicas,
    int lanes,
    int routerLoops,
    long safetyNanos,
    long latency,
    long syncNanos,
    long thinkNanos,
    NodeConfig nodeConfig,
    RouterConfig routerConfig,
    boolean lostAreWiped,
    List<String> zones,
    List<Fault> faults,
    boolean levels,
    Lookers lookers,
    boolean nodesServe,
    boolean expiring,
    Spread spread,
    int workers,
    ConnectionOrder pipelines) {
  /**
   * Clients that do nothing but read: nothing holds them up when writes are.
   *
   * @param count so many of those that choose levels
   * @param level at which they all read; ANY: with a bound
   */
  public record Lookers(int count, ReadLevel level) {
    public static final Lookers NONE = new Lookers(0, ReadLevel.STRONG);
  }

  /** Machines that stand by, for nodes that join. */
  public static final int SPARES = 3;

  static final int FIRST_PORT = 7001;
  private static final long MILLI = 1_000_000;

  /**
   * The zone of each machine, the spares' too; one for all, or three. With outages, consecutive
   * founders share a zone, because alternating zones make even a placement that ignores them safe.
   */
  private static List<String> zones(SimRandom chance, int founders, boolean hasOutages) {
    boolean several = chance.chance(0.5) || hasOutages;
    List<String> zones = new ArrayList<>();
    for (int i = 0; i < founders + SPARES; i++) {
      int zone = hasOutages && i < founders ? 3 * i / founders : i % 3;
      zones.add(several ? "zone" + zone : "");
    }
    return zones;
  }

  private static NodeConfig withPlacement(NodeConfig node, SimRandom chance) {
    return node.with(PlacementConfig.DEAD_AFTER, (int) chance.magnitude(2_000, 60_000))
        .with(PlacementConfig.GROUP_LINGERS, (int) chance.magnitude(6_000, 20_000))
        .with(PlacementConfig.SLOT_MOVES, (int) chance.magnitude(1, 64))
        .with(PlacementConfig.SLOTS_PER_SECOND, (int) chance.magnitude(20, 5_000))
        .with(PlacementConfig.SLOT_MOVES_PER_GROUP, (int) chance.magnitude(1, 32))
        .with(PlacementConfig.LOAD_MIN, 0)
        // Mostly manual: pins would soon leave few commands that span groups.
        .with(
            PlacementConfig.PINS,
            chance.stream("pins").chance(0.2)
                ? PlacementConfig.PinMode.AUTO
                : PlacementConfig.PinMode.MANUAL);
  }

  private static RouterConfig router(List<NodeAddress> nodes, SimRandom chance, Settings settings) {
    RouterConfig router = RouterConfig.defaults().with(RouterConfig.CLUSTER_NODES, nodes);
    // With the smallest pieces, values of 4 KiB take the paths of those above 16 MiB.
    if (!settings.faults().contains(FaultKind.UPGRADE) && chance.stream("pieces").chance(0.25)) {
      router = router.with(RouterConfig.PIECE_BYTES, 256L);
    }
    int deadline = (int) chance.magnitude(200, 5_000);
    boolean faultless = settings.faults().isEmpty() && settings.pipelines() != ConnectionOrder.NONE;
    // A query that fails is a finding only if its deadline outlasts an election.
    boolean judgesQueries =
        settings.faults().contains(FaultKind.SEARCH) && chance.stream("queries").chance(0.75);
    boolean judgesPauses = settings.faults().contains(FaultKind.OUTAGES);
    return faultless || judgesQueries || judgesPauses || isPlacementOnly(settings.faults())
        ? router
        : router.with(RouterConfig.DEADLINE, deadline);
  }

  /**
   * No error is excused if placement is the only fault, so those worlds have the default timers.
   * With drawn ones, a node that rotates a few WAL segments already counts as down. With tiny
   * buffers, the unread messages of a node that has left would make publishers fail.
   */
  private static NodeConfig withUsualLimits(NodeConfig drawn, Settings settings) {
    NodeConfig defaults = NodeConfig.defaults();
    NodeConfig sized =
        settings.faults().contains(FaultKind.MESSAGES)
            ? drawn.with(NodeConfig.MEMORY_BUFFERS_MAX, 256L << 20)
            : drawn;
    return isPlacementOnly(settings.faults())
        ? sized
            .with(NodeConfig.RAFT_TICK, defaults.get(NodeConfig.RAFT_TICK))
            .with(NodeConfig.RAFT_HEARTBEAT, defaults.get(NodeConfig.RAFT_HEARTBEAT))
            .with(NodeConfig.RAFT_ELECTION_TIMEOUT, defaults.get(NodeConfig.RAFT_ELECTION_TIMEOUT))
        : drawn;
  }

  /** Sessions expire under pipelines only if they last no longer than a group is left unused. */
  private static NodeConfig withSessions(NodeConfig node, Settings settings, SimRandom chance) {
    boolean races =
        settings.pipelines() != ConnectionOrder.NONE && settings.faults().contains(FaultKind.LAG);
    return races && chance.stream("sessions").chance(0.4)
        ? node.with(NodeConfig.SESSION_EXPIRY, 1_000)
        : node;
  }

  private static boolean isPlacementOnly(Set<FaultKind> kinds) {
    return kinds.contains(FaultKind.MAXMEMORY) && kinds.stream().allMatch(Plan::causesNoErrors);
  }

  private static boolean causesNoErrors(FaultKind kind) {
    return kind == FaultKind.SEARCH
        || kind == FaultKind.USERS
        || kind == FaultKind.MESSAGES
        || kind == FaultKind.TIERING
        || kind == FaultKind.PACKED_LEADERS
        || FaultKind.placement().contains(kind);
  }

  public boolean has(FaultKind kind) {
    return faults.stream().anyMatch(fault -> fault.kind() == kind);
  }

  /** Whether leaders may evict keys. */
  public boolean evicts() {
    return has(FaultKind.VOLATILE_EVICTION) || has(FaultKind.ALLKEYS_EVICTION);
  }

  /** Whether {@code maxmemory} is below the data at times, so that writes may be refused. */
  public boolean hasMemoryPressure() {
    return evicts() || has(FaultKind.OUT_OF_MEMORY);
  }

  /** Whether nothing happens but placement near {@code maxmemory}, which no client may notice. */
  public boolean isPlacementOnly() {
    return has(FaultKind.MAXMEMORY)
        && faults.stream().allMatch(fault -> causesNoErrors(fault.kind()))
        && routerConfig.get(RouterConfig.DEADLINE)
            >= RouterConfig.defaults().get(RouterConfig.DEADLINE);
  }

  public boolean hasSmallPieces() {
    return routerConfig.get(RouterConfig.PIECE_BYTES)
        < RouterConfig.defaults().get(RouterConfig.PIECE_BYTES);
  }

  /** Whether no command may fail: there are no faults, and routers have the default deadline. */
  public boolean isFaultless() {
    int standard = RouterConfig.defaults().get(RouterConfig.DEADLINE);
    return faults.isEmpty() && routerConfig.get(RouterConfig.DEADLINE) >= standard;
  }

  private static long safety(Settings settings, SimRandom chance) {
    if (settings.safetyNanos() > 0) {
      return settings.safetyNanos();
    }
    return settings.faults().contains(FaultKind.OUTAGES)
        ? OutagePlans.SAFETY_NANOS
        : chance.magnitude(5_000, 60_000) * MILLI;
  }

  /**
   * Memory pressure and the faults of cold files are asked for by name, so a world does not leave
   * them out like other kinds.
   */
  private static List<Fault> faults(Settings settings, SimRandom random, long safety) {
    Set<FaultKind> pressure = FaultKind.memoryPressure();
    pressure.retainAll(settings.faults());
    List<Fault> faults = new ArrayList<>(otherFaults(settings, random, safety));
    faults.removeIf(fault -> pressure.contains(fault.kind()));
    faults.addAll(Fault.draw(random, pressure, 500 * MILLI, safety));
    Set<FaultKind> ofColdFiles = FaultKind.ofColdFiles();
    ofColdFiles.retainAll(settings.faults());
    faults.addAll(Fault.draw(random, ofColdFiles, 500 * MILLI, safety));
    return faults;
  }

  /** The kinds of tiering are left out, so that a seed has the same other faults with them. */
  private static List<Fault> otherFaults(Settings settings, SimRandom random, long safety) {
    Set<FaultKind> kinds =
        EnumSet.complementOf(EnumSet.of(FaultKind.TIERING, FaultKind.SMALL_DISKS));
    kinds.removeAll(FaultKind.ofColdFiles());
    kinds.retainAll(settings.faults());
    if (settings.pipelines() != ConnectionOrder.NONE) {
      return pipelineFaults(kinds, random, safety);
    }
    return Fault.draw(random, kinds, 500 * MILLI, safety).stream()
        .filter(fault -> fault.kind() != FaultKind.STALL || settings.workers() > 0)
        .toList();
  }

  /**
   * Order across groups is not checked during a disruption, so two worlds in three have few of
   * those or none. All have more slot moves, handovers and full buffers, and most lag from the
   * start.
   */
  private static List<Fault> pipelineFaults(Set<FaultKind> kinds, SimRandom random, long safety) {
    SimRandom own = random.stream("pipelines");
    double kept = own.pick(List.of(0.0, 0.1, 1.0));
    List<Fault> faults = new ArrayList<>(Fault.draw(random, kinds, 500 * MILLI, safety));
    if (kinds.stream().anyMatch(Disruptions.HARMLESS::contains)) {
      faults.removeIf(fault -> !Disruptions.HARMLESS.contains(fault.kind()) && !own.chance(kept));
    }
    Set<FaultKind> more = EnumSet.of(FaultKind.SLOTS, FaultKind.HAND_OVER, FaultKind.FULL_BUFFERS);
    more.retainAll(kinds);
    faults.addAll(Fault.draw(own, more, 500 * MILLI, safety));
    if (kinds.contains(FaultKind.LAG) && own.chance(0.8)) {
      faults.add(new Fault(FaultKind.LAG, 500 * MILLI, 0, own.nextLong()));
    }
    faults.sort(Comparator.comparingLong(Fault::at));
    return List.copyOf(faults);
  }

  /** A world whose lanes stall has several: two, or sometimes four. */
  private static int lanes(int drawn, List<Fault> faults) {
    boolean stalls = faults.stream().anyMatch(fault -> fault.kind() == FaultKind.LANE_STALL);
    return stalls ? 2 * drawn : drawn;
  }

  private static NodeConfig node(List<NodeAddress> addresses, int replicas, SimRandom chance) {
    long segment = chance.magnitude(8 << 10, 64 << 10);
    int tick = (int) chance.between(10, 25);
    int heartbeat = tick * (int) chance.between(1, 3);
    return NodeConfig.defaults()
        .with(NodeConfig.CLUSTER_NODES, addresses)
        .with(NodeConfig.CLUSTER_REPLICAS, replicas)
        .with(NodeConfig.RING_VIRTUAL_NODES, 20)
        .with(PlacementConfig.LEADERS, LeaderPlacement.SPREAD)
        .with(NodeConfig.WAL_SEGMENT_BYTES, segment)
        .with(NodeConfig.WAL_MAX_RECORD_BYTES, 256L << 10)
        .with(NodeConfig.WAL_BYTES_MAX, segment * chance.between(2, 16))
        .with(NodeConfig.RAFT_TICK, tick)
        .with(NodeConfig.RAFT_BATCH_INTERVAL, tick % 4 * 5)
        .with(NodeConfig.RAFT_HEARTBEAT, heartbeat)
        .with(NodeConfig.RAFT_ELECTION_TIMEOUT, heartbeat * (int) chance.between(4, 8))
        .with(NodeConfig.RAFT_APPEND_BYTES_MAX, chance.magnitude(1 << 10, 64 << 10))
        .with(NodeConfig.RAFT_INFLIGHT_MAX, (int) chance.magnitude(1, 64))
        .with(NodeConfig.RAFT_LOG_BYTES_MAX, chance.magnitude(16 << 10, 256 << 10))
        .with(NodeConfig.SNAPSHOT_AFTER_BYTES, chance.magnitude(4 << 10, 128 << 10))
        .with(NodeConfig.MEMORY_BUFFERS_MAX, bufferBytes(chance.stream("buffers")))
        .with(NodeConfig.SESSION_MAX, (int) chance.magnitude(16, 1_000))
        .with(NodeConfig.SESSION_EXPIRY, (int) chance.magnitude(1_000, 3_600_000));
  }

  /** A cluster that is founded without {@code cluster.shards} has auto-shards from its start. */
  private static NodeConfig founded(NodeConfig node, Settings settings) {
    NodeConfig sized =
        settings.isDefaultCluster()
            ? node
            : node.with(NodeConfig.CLUSTER_SHARDS, settings.groups() - 1);
    return settings.faults().contains(FaultKind.UPGRADE)
        ? sized.with(NodeConfig.CLUSTER_VERSION, RollingUpgrade.FROM)
        : sized;
  }

  public static Plan draw(long seed, Settings settings) {
    SimRandom chance = new SimRandom(seed).stream("plan");
    int nodes = settings.nodes();
    SimRandom places = chance.stream("places");
    boolean hasOutages = settings.faults().contains(FaultKind.OUTAGES);
    List<String> zones = zones(places, nodes, hasOutages);
    List<NodeAddress> addresses = new ArrayList<>();
    for (int id = 1; id <= nodes; id++) {
      addresses.add(address(id, zones));
    }
    long safety = safety(settings, chance);
    int replicas = nodes >= 5 && chance.chance(0.3) ? 5 : Math.min(3, nodes);
    NodeConfig node =
        withUsualLimits(founded(node(addresses, replicas, chance), settings), settings);
    RouterConfig router = router(addresses, chance, settings);
    int lanes = chance.chance(0.8) ? 1 : 2;
    int routerLoops = chance.chance(0.8) ? 1 : 2;
    long latency = chance.magnitude(50_000, 5 * MILLI);
    long syncNanos = chance.magnitude(100_000, 5 * MILLI);
    long thinkNanos = chance.magnitude(10 * MILLI, 200 * MILLI);
    boolean lostAreWiped = chance.chance(0.7);
    List<Fault> faults =
        AutoShards.faults(faults(settings, chance.stream("faults"), safety), settings, safety);
    node = withPlacement(withSessions(node, settings, chance), places);
    node = AutoShards.config(node, settings, places);
    if (hasOutages) {
      node = OutagePlans.config(node);
      faults = OutagePlans.faults(faults, safety, chance.stream("outages"));
    }
    return new Plan(
        seed,
        nodes,
        settings.routers(),
        settings.clients(),
        settings.groups(),
        replicas,
        lanes(lanes, faults),
        routerLoops,
        safety,
        latency,
        syncNanos,
        thinkNanos,
        node,
        router,
        lostAreWiped,
        zones,
        faults,
        settings.levels(),
        Lookers.NONE,
        settings.nodesServe(),
        settings.expiring(),
        settings.spread(),
        settings.workers(),
        settings.pipelines());
  }

  /** What the machine of this number, from 1 on, is set to; one that joins needs seeds too. */
  NodeConfig config(int id) {
    NodeConfig own =
        nodeConfig
            .with(NodeConfig.NODE_ID, id)
            .with(NodeConfig.NODE_PORT, FIRST_PORT + id - 1)
            .with(NodeConfig.NODE_ZONE, zones.get(id - 1));
    if (id <= nodes) {
      return own;
    }
    return own.with(NodeConfig.CLUSTER_NODES, List.of());
  }

  /** Where the machine of this number is. */
  NodeAddress address(int id) {
    return address(id, zones);
  }

  public static NodeAddress address(int id, List<String> zones) {
    return new NodeAddress(id, "127.0.0.1", FIRST_PORT + id - 1, zones.get(id - 1));
  }

  /** The same world with such a network, such clients, and such routers. */
  public Plan inAHurry(
      long otherLatency, long otherThinkNanos, Lookers otherLookers, RouterConfig otherRouters) {
    return new Plan(
        seed,
        nodes,
        routers,
        clients,
        groups,
        replicas,
        lanes,
        routerLoops,
        safetyNanos,
        otherLatency,
        syncNanos,
        otherThinkNanos,
        nodeConfig,
        otherRouters,
        lostAreWiped,
        zones,
        faults,
        levels,
        otherLookers,
        nodesServe,
        expiring,
        spread,
        workers,
        pipelines);
  }

  /** The same world with nodes that are set otherwise. */
  public Plan with(NodeConfig others) {
    return new Plan(
        seed,
        nodes,
        routers,
        clients,
        groups,
        replicas,
        lanes,
        routerLoops,
        safetyNanos,
        latency,
        syncNanos,
        thinkNanos,
        others,
        routerConfig,
        lostAreWiped,
        zones,
        faults,
        levels,
        lookers,
        nodesServe,
        expiring,
        spread,
        workers,
        pipelines);
  }

  /** The same world with other faults. */
  public Plan with(List<Fault> others) {
    return new Plan(
        seed,
        nodes,
        routers,
        clients,
        groups,
        replicas,
        lanes,
        routerLoops,
        safetyNanos,
        latency,
        syncNanos,
        thinkNanos,
        nodeConfig,
        routerConfig,
        lostAreWiped,
        zones,
        List.copyOf(others),
        levels,
        lookers,
        nodesServe,
        expiring,
        spread,
        workers,
        pipelines);
  }

  /** In half of the worlds the budget is so small that log tails are dropped all the time. */
  private static long bufferBytes(SimRandom chance) {
    return chance.chance(0.5) ? chance.magnitude(256 << 10, 1 << 20) : 256L << 20;
  }
}
