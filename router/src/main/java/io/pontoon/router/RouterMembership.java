package io.pontoon.router;

import com.codahale.metrics.Counter;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.membership.GossipNetwork;
import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.Membership;
import io.pontoon.common.membership.MembershipSettings;
import io.pontoon.common.membership.NodeFinder;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.sentinel.ServedRouter;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * This router as a member: what it says of itself, and that it hears of nodes that know a newer
 * map.
 */
final class RouterMembership {
  /** Nodes tell routers of a new map by themselves: this is for when that was lost. */
  private static final long MAP_WAIT_NANOS = 1_500_000_000;

  private final RouterConfig config;
  private final RouterPorts ports;
  private final long id;
  private final long startedAt;
  private final GossipNetwork network;
  private final NodeFinder finder;
  private final LinkMonitor links;
  private volatile Membership membership;
  private final AtomicReference<ClusterMap> map = new AtomicReference<>();

  /** {@code id}: under which it greets. */
  RouterMembership(RouterConfig config, RouterPorts ports, Metrics metrics, long id) {
    this.config = config;
    this.ports = ports;
    this.id = id;
    this.startedAt = ports.clock().wallMillis();
    Counter dropped = metrics.sharedCounter(MetricName.ROUTER_GOSSIP_DROPPED, "");
    this.network =
        new GossipNetwork(
            ports.network(),
            Hello.Role.ROUTER,
            id,
            config.clusterName(),
            node -> true,
            dropped::inc);
    this.finder = new NodeFinder(config.get(RouterConfig.CLUSTER_NODES), this::members);
    Hello hello = new Hello(Hello.Role.ROUTER, id, config.clusterName());
    network.openLinksWith(ports.loops().getFirst(), hello, finder::node);
    this.links =
        new LinkMonitor(
            hello, id, ports.network(), finder::node, ports.loops().subList(0, 1), ports.clock());
    metrics.gauge(MetricName.ROUTER_LINKS_FAULTY, () -> links.faultyLinks(members()));
    for (Member.State state : Member.State.values()) {
      metrics.gauge(
          MetricName.ROUTER_MEMBERS,
          state.name().toLowerCase(java.util.Locale.ROOT),
          () -> members().stream().filter(member -> member.state() == state).count());
    }
  }

  /** The monitor of this router's links, which probes nothing until it is started. */
  LinkMonitor links() {
    return links;
  }

  /** The peer links, which carry gossip too. */
  GossipNetwork network() {
    return network;
  }

  /**
   * Once it listens for clients.
   *
   * @param clients where it does
   * @param sentinel the address of its Sentinel port; empty for none
   * @param newer called, on a loop, with a node that knows a newer map
   */
  void join(String clients, String sentinel, Consumer<Member> newer) {
    Membership joined =
        ports
            .membership()
            .join(
                new Membership.Setup(
                    self(clients, sentinel),
                    MembershipSettings.of(config),
                    network,
                    ports.loops().getFirst(),
                    ports.clock(),
                    config.get(RouterConfig.CLUSTER_NODES).stream().map(NodeAddress::id).toList()));
    joined.onChange(member -> {
      if (knowsMore(member)) {
        ports.loops().getFirst().schedule(() -> ask(member, newer), MAP_WAIT_NANOS);
      }
    });
    membership = joined;
    follow();
  }

  private boolean knowsMore(Member member) {
    ClusterMap known = map.get();
    return member.role() == Hello.Role.NODE && known != null && member.mapEpoch() > known.epoch();
  }

  private void ask(Member member, Consumer<Member> newer) {
    if (knowsMore(member)) {
      newer.accept(member);
    }
  }

  private Member self(String clients, String sentinel) {
    int metrics = config.get(RouterConfig.METRICS_PORT);
    Member.About about =
        new Member.About(
            startedAt,
            "",
            sentinel,
            clients,
            metrics < 0 ? "" : HostPort.text(config.get(RouterConfig.METRICS_BIND), metrics),
            Member.About.ownVersion());
    return Member.self(Hello.Role.ROUTER, id, about, 0, ports.clock().monotonicNanos());
  }

  /** A loop has got this map; another loop may have had a newer one. */
  void mapChanged(ClusterMap changed) {
    ClusterMap before =
        map.getAndUpdate(
            known -> known == null || changed.epoch() > known.epoch() ? changed : known);
    // Gossip is not for each slot.
    if (before == null
        || (changed.epoch() > before.epoch()
            && (!changed.hasSamePlaces(before) || changed.version() != before.version()))) {
      follow();
    }
  }

  /** Repeats if the map has changed meanwhile, so that the newest one is gossiped last. */
  private void follow() {
    Membership joined = membership;
    ClusterMap told = null;
    while (joined != null && told != map.get()) {
      told = map.get();
      joined.nodes(told.nodes().stream().map(NodeInfo::id).toList());
      finder.follow(told.nodes());
      network.follow(told);
      if (Neighbors.isMesh(told)) {
        joined.mapEpoch(told.epoch());
      }
    }
  }

  /** All members as this router sees them; nobody before it has joined. Any thread. */
  List<Member> members() {
    return membership == null ? List.of() : membership.members();
  }

  /** See {@link Membership#hasMemberList}; false before it has joined. Any thread. */
  boolean hasMemberList() {
    return membership != null && membership.hasMemberList();
  }

  long id() {
    return id;
  }

  /** The peer addresses of the nodes that every router keeps a link to. Needs a map. */
  List<HostPort> neighbors() {
    ClusterMap known = map.get();
    BitSet neighbors = Neighbors.ofRouter(known, 0);
    return known.nodes().stream()
        .filter(node -> neighbors.get(node.id()))
        .map(node -> new HostPort(node.host(), node.port()))
        .toList();
  }

  /** How many of those nodes are connected and not suspected. Only after {@link #join}. */
  ServedRouter.Reach reach() {
    BitSet nodes = Neighbors.ofRouter(map.get(), 0);
    int all = nodes.cardinality();
    for (Member member : members()) {
      if (member.role() == Hello.Role.NODE && member.state() != Member.State.ALIVE) {
        nodes.clear(Math.toIntExact(member.id()));
      }
    }
    long reached =
        nodes.stream()
            .filter(node -> network.isConnected(Member.name(Hello.Role.NODE, node)))
            .count();
    return new ServedRouter.Reach((int) reached, all, membership.hasMemberList());
  }

  /** Says that the router ends. */
  void leave() {
    links.stop();
    if (membership != null) {
      membership.leave();
    }
  }
}
