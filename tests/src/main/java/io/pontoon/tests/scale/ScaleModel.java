package io.pontoon.tests.scale;

import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.NodeFinder;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.controller.Controller;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.LoadReport;
import io.pontoon.node.placement.PlacementLimits;
import io.pontoon.node.raft.config.GroupConfig;
import io.pontoon.node.server.directory.CurrentMap;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.ClientSettings;
import io.pontoon.router.cluster.group.ReadSettings;
import io.pontoon.router.cluster.group.RouteMeters;
import io.pontoon.router.read.ReadMeters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster of {@link ModelNode}s under the real controller, with one real router loop. It stands
 * in for all Raft groups: the meta group commits what is requested, the first running voter of a
 * group leads it, and all moves that have begun end together at the end of each round.
 */
@NullMarked
public final class ScaleModel implements ScaleCluster {
  static final long ROUND_NANOS = 2_000_000_000;
  static final long COMMIT_NANOS = 100_000_000;

  private static final long CONTROLLER_TICK_NANOS = 250_000_000;
  private static final long LOOP_TIMER_NANOS = 100_000_000;

  private final ModelWorld world = new ModelWorld();
  private final SplittableRandom random;
  private final List<ModelNode> nodes = new ArrayList<>();
  private final Set<MapChange> requests = new LinkedHashSet<>();
  private final ClusterClient loop;
  private ClusterMap map;
  private Controller controller;
  private int controllerNode;
  private int rounds;
  private boolean periodic;

  /**
   * For each node, its groups in the cluster map of epoch {@link #indexedEpoch}. This cache saves
   * each node from scanning the whole map.
   */
  private final Map<Integer, List<GroupInfo>> groupsByNode = new HashMap<>();

  private long indexedEpoch;

  /** {@code size} is the number of nodes, at least {@link #ZONES}. */
  public ScaleModel(int size, long seed) {
    this.random = new SplittableRandom(seed);
    this.map = firstMap(size, random);
    this.controllerNode = map.group(GroupInfo.META).replicas().getFirst().node();
    for (int id = 1; id <= size; id++) {
      startNode();
    }
    this.controller = newController();
    this.loop = startLoop(world, map, random);
    world.after(CONTROLLER_TICK_NANOS, this::tickController);
    world.after(ROUND_NANOS, this::endRound);
  }

  private static NodeInfo info(int id) {
    return new NodeInfo(
        id,
        "node-" + id + ".pontoon",
        id,
        new ClientPorts(6379, ModelNode.LANES),
        ScaleCluster.zoneOf(id),
        id,
        NodeInfo.State.ACTIVE);
  }

  /**
   * Builds the initial cluster map. Each group's followers are placed on random nodes of the other
   * zones. A node then shares groups with as many other nodes as possible, as it would after a long
   * history of moves.
   */
  private static ClusterMap firstMap(int size, SplittableRandom random) {
    List<NodeInfo> nodes = IntStream.rangeClosed(1, size).mapToObj(ScaleModel::info).toList();
    int virtualNodes = NodeConfig.defaults().get(NodeConfig.RING_VIRTUAL_NODES);
    ClusterMap founded = Bootstrap.map("scale", nodes, size * GROUPS_PER_NODE, ZONES, virtualNodes);
    List<List<Integer>> decks =
        IntStream.range(0, ZONES).<List<Integer>>mapToObj(zone -> new ArrayList<>()).toList();
    List<GroupInfo> groups = new ArrayList<>();
    for (GroupInfo group : founded.groups()) {
      int leader = group.id() % size + 1;
      List<GroupInfo.ReplicaInfo> replicas =
          new ArrayList<>(List.of(new GroupInfo.ReplicaInfo(1, leader)));
      for (int i = 1; i < ZONES; i++) {
        int zone = (leader - 1 + i) % ZONES;
        List<Integer> deck = decks.get(zone);
        if (deck.isEmpty()) {
          IntStream.iterate(zone + 1, id -> id <= size, id -> id + ZONES).forEach(deck::add);
          Collections.shuffle(deck, random);
        }
        replicas.add(new GroupInfo.ReplicaInfo(i + 1, deck.removeLast()));
      }
      groups.add(group.with(replicas, group.nextReplica()));
    }
    return founded.next(nodes, groups).next(random.nextLong() | 1);
  }

  private int startNode() {
    ModelNode node = new ModelNode(nodes.size() + 1, this, world, random.split());
    nodes.add(node);
    node.start();
    return nodes.size();
  }

  private ModelNode node(int id) {
    return nodes.get(id - 1);
  }

  private boolean isAlive(int node) {
    return node >= 1 && (node > nodes.size() || !node(node).host().isDead());
  }

  private static ClusterClient startLoop(
      ModelWorld world, ClusterMap map, SplittableRandom random) {
    ModelWorld.Host host = world.new Host(Traffic.ROUTER);
    Metrics metrics = new Metrics(MetricName.Of.ROUTER, "model");
    RouterConfig config = RouterConfig.defaults();
    NodeInfo seed = map.nodes().getFirst();
    ClusterClient client =
        new ClusterClient(
            node -> host,
            new NodeFinder(
                List.of(new NodeAddress(seed.id(), seed.host(), seed.port(), "")), List::of),
            ModelWorld.HEAP,
            host,
            new Hello(Hello.Role.ROUTER, 1, map.cluster()),
            ClientSettings.of(
                config.get(RouterConfig.DEADLINE),
                Math.toIntExact(config.get(RouterConfig.PIECE_BYTES))),
            ReadSettings.STANDARD,
            world,
            random::nextLong,
            RouteMeters.of(metrics),
            new ReadMeters(metrics),
            () -> {});
    client.start(List.of(seed), () -> {});
    host.repeat(
        LOOP_TIMER_NANOS,
        LOOP_TIMER_NANOS,
        () -> {
          client.onTimer(world.monotonicNanos());
          return true;
        });
    return client;
  }

  private Controller newController() {
    ModelNode node = node(controllerNode);
    Controller made =
        new Controller(
            controllerNode,
            PlacementLimits.DEFAULT,
            world,
            this::isAlive,
            1,
            new Surroundings(node));
    made.zoneDeadAfter(60_000); // shortened, since this wait is not measured
    made.pollReportsWith(node::pollReports);
    return made;
  }

  /** As on a real node, the controller knows the leaders of its own node's groups only. */
  private final class Surroundings implements Controller.Environment {
    private final CurrentMap maps;

    Surroundings(ModelNode node) {
      this.maps = node.maps();
    }

    @Override
    public ClusterMap map() {
      return maps.map();
    }

    @Override
    public int leader(int group) {
      GroupInfo info = maps.map().group(group);
      return info == null || info.replicaOn(controllerNode) == null
          ? 0
          : ScaleModel.this.leader(info);
    }

    @Override
    public List<Member> members() {
      return List.of();
    }

    @Override
    public void request(MapChange change) {
      ScaleModel.this.request(change);
    }

    @Override
    public void tell(PeerChannel to) {
      throw new IllegalStateException("no node of the model asks to join");
    }
  }

  private void tickController() {
    int leader = leader(map.group(GroupInfo.META));
    if (leader != controllerNode) {
      controllerNode = leader;
      controller = newController();
    }
    controller.tick();
    world.after(CONTROLLER_TICK_NANOS, this::tickController);
  }

  /** Called when a node has a new map. */
  void onMap(int node, ClusterMap changed) {
    if (node == controllerNode) {
      controller.onMap(changed);
    }
  }

  void onReport(int node, LoadReport report) {
    controller.onReport(node, report);
  }

  /** The group's leader, or 0 if no voter is running. */
  int leader(GroupInfo group) {
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      if (replica.role() != GroupInfo.Role.JOINING && isAlive(replica.node())) {
        return replica.node();
      }
    }
    return 0;
  }

  List<GroupInfo> groupsOn(int node, ClusterMap in) {
    if (in.epoch() != indexedEpoch) {
      indexedEpoch = in.epoch();
      groupsByNode.clear();
      for (GroupInfo group : in.groups()) {
        group
            .replicas()
            .forEach(replica ->
                groupsByNode.computeIfAbsent(replica.node(), none -> new ArrayList<>()).add(group));
      }
    }
    return groupsByNode.getOrDefault(node, List.of());
  }

  @Override
  public void request(MapChange change) {
    if (requests.isEmpty()) {
      world.after(COMMIT_NANOS, this::commit);
    }
    requests.add(change);
  }

  private void commit() {
    map = MapChange.applyAll(map, requests);
    requests.clear();
    for (GroupInfo.ReplicaInfo replica : map.group(GroupInfo.META).replicas()) {
      if (isAlive(replica.node())) {
        node(replica.node()).maps().offer(map);
      }
    }
  }

  private void endRound() {
    List<GroupInfo> moving = map.groups().stream().filter(group -> !group.isSteady()).toList();
    for (GroupInfo group : moving) {
      IntStream staying =
          group.replicas().stream()
              .filter(replica -> replica.role() != GroupInfo.Role.LEAVING)
              .mapToInt(GroupInfo.ReplicaInfo::id);
      // Add a voter ID above all existing IDs. The configuration then counts as newer than every
      // leaving replica.
      int[] voters = IntStream.concat(staying, IntStream.of(group.nextReplica())).toArray();
      request(new MapChange.ConfigReached(group.id(), GroupConfig.of(voters)));
    }
    map.moves().forEach(move -> request(new MapChange.Arrived(move)));
    rounds += moving.isEmpty() ? 0 : 1;
    world.after(ROUND_NANOS, this::endRound);
  }

  @Override
  public long now() {
    return world.monotonicNanos();
  }

  @Override
  public void run(long nanos) {
    world.run(nanos);
  }

  @Override
  public ClusterMap map() {
    return map;
  }

  @Override
  public boolean isMapEverywhere() {
    return loop.table() != null
        && loop.table().map().equals(map)
        && nodes.stream().allMatch(node -> node.host().isDead() || node.maps().map().equals(map));
  }

  @Override
  public void countInto(Traffic traffic) {
    world.countInto(traffic);
  }

  @Override
  public int sockets(int node) {
    return node(node).host().sockets();
  }

  @Override
  public void addNode() {
    NodeInfo node = info(startNode());
    request(
        new MapChange.Joined(
            node.id(), node.host(), node.port(), node.clients(), node.zone(), node.store()));
  }

  @Override
  public void kill(int node) {
    node(node).host().kill();
  }

  @Override
  public void periodicTraffic(boolean on) {
    periodic = on;
    if (on) {
      nodes.forEach(node -> node.startPeriodicTraffic(() -> periodic));
    }
  }

  @Override
  public void useEveryGroup() {
    map.groups().forEach(group -> loop.link(group.id()));
  }

  @Override
  public OptionalInt rounds() {
    return OptionalInt.of(rounds);
  }

  @Override
  public void close() {
    loop.close();
  }
}
