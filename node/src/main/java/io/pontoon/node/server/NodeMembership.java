package io.pontoon.node.server;

import com.codahale.metrics.Counter;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.Membership;
import io.pontoon.common.membership.MembershipSettings;
import io.pontoon.common.membership.NodeFinder;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.server.directory.CurrentMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * This node as a member: what it says of itself, and that it asks for the map when another member
 * knows a newer one.
 */
final class NodeMembership {
  private static final long EPOCH_NANOS = 2_000_000_000;

  /** The map is on its way by itself as a rule: nobody need be asked for a large one twice. */
  private static final long MAP_REQUEST_DELAY_NANOS = 1_500_000_000;

  private final NodeConfig config;
  private final NodePorts ports;
  private final GossipNetwork network;
  private final NodeFinder finder;
  private volatile Membership membership;

  /** The map whose epoch was gossiped last, and when. */
  private ClusterMap told;

  private long toldAt;

  /** {@code trusted}: whether a node is who it says. */
  NodeMembership(
      NodeConfig config, NodePorts ports, Metrics metrics, Predicate<PeerChannel> trusted) {
    this.config = config;
    this.ports = ports;
    Counter dropped = metrics.sharedCounter(MetricName.GOSSIP_DROPPED, "");
    this.network =
        new GossipNetwork(
            ports.network(),
            Hello.Role.NODE,
            config.get(NodeConfig.NODE_ID),
            config.clusterName(),
            trusted,
            dropped::inc);
    this.finder = new NodeFinder(config.clusterNodes(), this::members);
    for (Member.State state : Member.State.values()) {
      metrics.gauge(
          MetricName.MEMBERS,
          state.name().toLowerCase(java.util.Locale.ROOT),
          () -> members().stream().filter(member -> member.state() == state).count());
    }
  }

  /** The peer links, which carry gossip too. */
  GossipNetwork network() {
    return network;
  }

  /** Creates the monitor of this node's links. Its connections carry no gossip. */
  LinkMonitor linkMonitor(Hello self) {
    long run = ports.randomness().nextLong();
    return new LinkMonitor(self, run, ports.network(), finder::node, ports.loops(), ports.clock());
  }

  /** Where the other nodes are. */
  NodeFinder finder() {
    return finder;
  }

  /** Nodes that are not where the map has them, this one among them. */
  List<NodeFinder.Moved> moved(ClusterMap map) {
    List<NodeFinder.Moved> moved = new ArrayList<>(finder.moved());
    ownMove(config, map).ifPresent(moved::add);
    return moved;
  }

  /**
   * What the map has wrong of this node's own address. The others notice a node that has moved when
   * they connect to it, but not when its request to join, sent before it moved, is carried out
   * afterwards.
   */
  static Optional<NodeFinder.Moved> ownMove(NodeConfig config, ClusterMap map) {
    NodeInfo self = map.node(config.get(NodeConfig.NODE_ID));
    if (self == null) {
      return Optional.empty();
    }
    // One whose configuration names no host knows no better than the map.
    boolean knowsHost = !config.ownHost().equals(NodeConfig.NODE_HOST.defaultText());
    String host = knowsHost ? config.ownHost() : self.host();
    HostPort inMap = new HostPort(self.host(), self.port());
    HostPort own = new HostPort(host, config.get(NodeConfig.NODE_PORT));
    return own.equals(inMap)
        ? Optional.empty()
        : Optional.of(new NodeFinder.Moved(self.id(), inMap, own));
  }

  /** Once the node listens. {@code onChange} is called on a loop whenever a member has changed. */
  void join(CurrentMap maps, Hello hello, Runnable onChange) {
    network.openLinksWith(ports.loops().getFirst(), hello, finder::node);
    network.follow(maps.map());
    Membership joined =
        ports
            .membership()
            .join(
                new Membership.Setup(
                    self(maps.agreedEpoch()),
                    MembershipSettings.of(config),
                    network,
                    ports.loops().getFirst(),
                    ports.clock(),
                    nodes(maps.map())));
    membership = joined;
    joined.onChange(member -> {
      onChange.run();
      if (knowsMore(member, maps)) {
        ports.files().schedule(() -> askForMap(member, maps), MAP_REQUEST_DELAY_NANOS);
      }
    });
  }

  private static boolean knowsMore(Member member, CurrentMap maps) {
    return member.role() == Hello.Role.NODE && member.mapEpoch() > maps.agreedEpoch();
  }

  private void askForMap(Member member, CurrentMap maps) {
    if (knowsMore(member, maps)) {
      network.ask(member.id(), Frame.MAP_REQUEST);
    }
  }

  private Member self(long epoch) {
    int metrics = config.get(NodeConfig.METRICS_PORT);
    Member.About about =
        new Member.About(
            ports.clock().wallMillis(),
            config.get(NodeConfig.NODE_ZONE),
            new HostPort(config.ownHost(), config.get(NodeConfig.NODE_PORT)).toString(),
            "",
            metrics < 0 ? "" : HostPort.text(config.get(NodeConfig.METRICS_BIND), metrics),
            Member.About.ownVersion());
    return Member.self(
        Hello.Role.NODE,
        config.get(NodeConfig.NODE_ID),
        about,
        epoch,
        ports.clock().monotonicNanos());
  }

  private static List<Integer> nodes(ClusterMap map) {
    return map.nodes().stream().map(NodeInfo::id).toList();
  }

  /** A map has been agreed on. */
  void mapChanged(ClusterMap map) {
    finder.follow(map.nodes());
    network.follow(map);
    Membership joined = membership;
    if (joined == null) {
      return;
    }
    boolean samePlaces = told != null && map.hasSamePlaces(told);
    long now = ports.clock().monotonicNanos();
    if (!samePlaces) {
      joined.nodes(nodes(map));
    }
    // Slots move often, and gossip is not for that: it is for those who have long heard nothing.
    if (!samePlaces || now - toldAt >= EPOCH_NANOS) {
      if (Neighbors.isMesh(map)) { // else each member would hear of each change from every other
        joined.mapEpoch(map.epoch());
      }
      told = map;
      toldAt = now;
    }
  }

  /** All members as this node sees them; nobody before it has joined. Any thread. */
  List<Member> members() {
    return membership == null ? List.of() : membership.members();
  }

  /** Whether gossip knows a node to be there: who is only suspect still is. Any thread. */
  boolean isAlive(int node) {
    for (Member member : members()) {
      if (member.role() == Hello.Role.NODE && member.id() == node) {
        return member.state() == Member.State.ALIVE || member.state() == Member.State.SUSPECT;
      }
    }
    return false;
  }

  /**
   * Whether gossip misses a process in a large cluster. Routers probe only some of its nodes, so
   * the others have no better sign of a silence. Any thread.
   */
  boolean isMissing(Hello process, ClusterMap map) {
    return !Neighbors.isMesh(map)
        && members().stream()
            .filter(member -> member.role() == process.role() && member.id() == process.id())
            .anyMatch(member -> member.state() != Member.State.ALIVE);
  }

  /** Says that the node ends. */
  void leave() {
    if (membership != null) {
      membership.leave();
    }
  }
}
