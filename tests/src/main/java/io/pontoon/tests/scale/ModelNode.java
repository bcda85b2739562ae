package io.pontoon.tests.scale;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.net.PeerHandler;
import io.pontoon.common.net.PeerTarget;
import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LeaderInfo;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.MapPatch;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.node.lane.NodeHeartbeat;
import io.pontoon.node.lane.replicas.Quarantine;
import io.pontoon.node.lane.wire.LeaderBroadcast;
import io.pontoon.node.lane.wire.NodeMessageHandler;
import io.pontoon.node.lane.wire.PeerLinks;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.LoadReport;
import io.pontoon.node.server.MapFeed;
import io.pontoon.node.server.ProbedPeers;
import io.pontoon.node.server.directory.CurrentMap;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A node without replicas or a disk. It is wired like a real one from the real map distribution,
 * links and heartbeat, and acts as if it had the replicas that the map gives it.
 */
@NullMarked
final class ModelNode implements NodeMessageHandler, PeerHandler {
  static final int LANES = 8;

  /**
   * The highest ID of a node that keeps its own copy of the cluster map and applies every patch to
   * it.
   */
  static final int PATCHING_NODES = 30;

  private static final long SECOND = 1_000_000_000;
  private static final long HEARTBEAT_NANOS =
      NodeConfig.defaults().get(NodeConfig.RAFT_ELECTION_TIMEOUT) * 1_000_000L / 2;

  /** The length of a real announcement message. The model reads only its map epoch. */
  private static final int ANNOUNCE_BYTES = 48;

  private static final long GROUP_BYTES = 100L << 20;

  private final int id;
  private final ScaleModel cluster;
  private final ModelWorld world;
  private final ModelWorld.Host host;
  private final SplittableRandom random;
  private final CurrentMap maps;
  private final MapFeed feed;
  private final GossipNetwork network;
  private final List<PeerLinks> lanes = new ArrayList<>();
  private final Quarantine quarantine =
      new Quarantine(Quarantine.State.of(false, 0, List.of()), () -> {});
  private final List<PeerChannel> routers = new ArrayList<>();
  private final Map<Integer, LeaderInfo> leaders = new TreeMap<>();
  private List<GroupInfo> hosted = List.of();
  private @Nullable NodeHeartbeat heartbeat;
  private @Nullable LinkMonitor links;

  ModelNode(int id, ScaleModel cluster, ModelWorld world, SplittableRandom random) {
    this.id = id;
    this.cluster = cluster;
    this.world = world;
    this.random = random;
    this.host = world.new Host(id);
    ClusterMap first = cluster.map();
    this.maps = new CurrentMap(first, first, encoded -> {}, host, ModelNode::fail);
    this.feed = new MapFeed(id, maps, host, () -> true);
    this.network =
        new GossipNetwork(host, Hello.Role.NODE, id, first.cluster(), peer -> true, () -> {});
  }

  private static void fail(Exception cause) {
    throw new IllegalStateException(cause);
  }

  private static InetSocketAddress address(int node) {
    return InetSocketAddress.createUnresolved("model", node);
  }

  private static PeerTarget target(int node) {
    return PeerTarget.anybodyAt(address(node));
  }

  void start() {
    Hello hello = new Hello(Hello.Role.NODE, id, maps.map().cluster(), random.nextLong());
    network.openLinksWith(host, hello, ModelNode::target);
    LinkMonitor monitor =
        new LinkMonitor(hello, hello.store(), host, ModelNode::target, List.of(host), world);
    links = monitor;
    network.listen(address(id), hello, loop -> monitor.accepting(this));
    for (int lane = 0; lane < LANES; lane++) {
      lanes.add(new PeerLinks(network, ModelNode::target, host, hello, this, 1 << 20));
    }
    maps.onChange(this::onMap);
    maps.start();
    follow(maps.map());
  }

  ModelWorld.Host host() {
    return host;
  }

  CurrentMap maps() {
    return maps;
  }

  private void onMap(ClusterMap before, ClusterMap map) {
    follow(map);
    boolean leadsMeta = cluster.leader(map.group(GroupInfo.META)) == id;
    feed.publish(
        before,
        map,
        leadsMeta,
        (node, kind, body) -> lanes.getFirst().send(node, frame(kind, body)));
    cluster.onMap(id, map);
  }

  private static ByteBuf frame(byte kind, byte[] body) {
    return Frame.finish(Frame.begin(ModelWorld.HEAP, kind, body.length).writeBytes(body));
  }

  private void follow(ClusterMap map) {
    hosted = cluster.groupsOn(id, map);
    lanes.getFirst().follow(map, Neighbors.ofNode(map, id, true));
    for (int i = 1; i < LANES; i++) {
      int lane = i;
      List<GroupInfo> own =
          hosted.stream().filter(group -> ClientPorts.lane(group.id(), LANES) == lane).toList();
      lanes.get(lane).follow(map, Neighbors.ofGroups(map, own));
    }
    hosted.forEach(this::elect);
  }

  /**
   * Simulates an election: routers first learn that there is no leader, and then learn the new one.
   */
  private void elect(GroupInfo group) {
    LeaderInfo known = leaders.get(group.id());
    int leader = cluster.leader(group);
    if (known == null || known.leader() != leader) {
      LeaderInfo elected = new LeaderInfo(group.id(), maps.map().epoch(), leader);
      leaders.put(group.id(), elected);
      for (PeerChannel router : routers) {
        sendLeaders(router, List.of(new LeaderInfo(group.id(), elected.term(), 0)));
        sendLeaders(router, List.of(elected));
      }
    }
  }

  private static void sendLeaders(PeerChannel router, List<LeaderInfo> groups) {
    router.send(Frame.of(router.alloc(), Frame.LEADER_INFO, new LeaderInfo.Groups(groups)));
  }

  /** Sends heartbeats, probes, announcements and gossip for as long as {@code on} holds. */
  void startPeriodicTraffic(BooleanSupplier on) {
    NodeHeartbeat.Settings settings =
        new NodeHeartbeat.Settings(
            HEARTBEAT_NANOS, 3 * HEARTBEAT_NANOS, 2 * HEARTBEAT_NANOS, 10, random.nextLong() | 1);
    Metrics metrics = new Metrics(MetricName.Of.NODE, Integer.toString(id));
    NodeHeartbeat started =
        new NodeHeartbeat(
            id, settings, world, ModelWorld.HEAP, lanes.getFirst(), quarantine, metrics);
    started.follow(maps.map(), world.monotonicNanos());
    heartbeat = started;
    LinkMonitor monitor = Objects.requireNonNull(links);
    monitor.start(new ProbedPeers(id, maps::map, started, new LeaderBroadcast()));
    host.repeat(
        random.nextLong(HEARTBEAT_NANOS),
        HEARTBEAT_NANOS,
        () -> {
          started.tick(world.monotonicNanos());
          heartbeat = on.getAsBoolean() ? started : null;
          if (heartbeat == null) {
            monitor.stop();
          }
          return heartbeat != null;
        });
    host.repeat(
        random.nextLong(SECOND),
        SECOND,
        () -> {
          lanes.getFirst().sendAll(this::announcement);
          return on.getAsBoolean();
        });
    network.follow(maps.map());
    new ModelGossip(network, host, random).start(maps.map().nodes().size(), on);
  }

  private ByteBuf announcement() {
    return frame(
        Frame.ANNOUNCE, ByteBuffer.allocate(ANNOUNCE_BYTES).putLong(maps.agreedEpoch()).array());
  }

  /** Asks every node for its load, as the controller does. */
  void pollReports() {
    lanes.getFirst().sendAll(() -> frame(Frame.LOAD_REQUEST, new byte[0]));
    cluster.onReport(id, report());
  }

  private LoadReport report() {
    List<LoadReport.Group> groups =
        hosted.stream().map(group -> new LoadReport.Group(group.id(), GROUP_BYTES)).toList();
    return new LoadReport(
        groups.size() * GROUP_BYTES, 16L << 30, false, 900L << 30, 1L << 40, false, groups);
  }

  @Override
  public void onUp(PeerChannel peer) {
    if (peer.hello().role() == Hello.Role.ROUTER) {
      routers.add(peer);
      feed.onRouterUp(peer);
      sendLeaders(peer, List.copyOf(leaders.values()));
    } else {
      peer.send(announcement());
    }
  }

  @Override
  public void onDown(PeerChannel peer) {
    routers.remove(peer);
    feed.onRouterDown(peer);
  }

  @Override
  public void onFrame(PeerChannel from, byte kind, ByteBuf body) {
    int node = (int) from.hello().id();
    switch (kind) {
      case Frame.HEARTBEAT -> {
        if (heartbeat != null) {
          heartbeat.onFrame(node, body);
        }
      }
      case Frame.ANNOUNCE -> feed.onEpoch(from, body.readLong());
      case Frame.LOAD_REQUEST -> from.send(Frame.of(from.alloc(), Frame.LOAD_REPORT, report()));
      case Frame.LOAD_REPORT -> cluster.onReport(node, Frame.message(LoadReport.class, body));
      case Frame.IDLE -> {}
      case Frame.MAP_PATCH -> onPatch(from, body);
      default -> feed.read(from, kind, body);
    }
  }

  /**
   * Applies a map patch. Most nodes share one map, because a thousand copies would take gigabytes.
   */
  private void onPatch(PeerChannel from, ByteBuf body) {
    MapPatch patch = Frame.message(MapPatch.class, body.duplicate());
    if (id > PATCHING_NODES
        && patch.follows(maps.map())
        && patch.epoch() == cluster.map().epoch()) {
      maps.offer(cluster.map());
    } else {
      feed.read(from, Frame.MAP_PATCH, body);
    }
  }

  @Override
  public boolean isListenedTo(PeerChannel node) {
    return true;
  }

  @Override
  public Quarantine quarantine() {
    return quarantine;
  }

  @Override
  public void toSelf(byte kind, int group, ByteBuf body) {
    throw new IllegalStateException("the model has no replica that could take a frame");
  }

  @Override
  public void arrived(SlotMove move, long bytes, int keys) {
    request(new MapChange.Arrived(move));
  }

  @Override
  public void request(MapChange change) {
    cluster.request(change);
  }
}
