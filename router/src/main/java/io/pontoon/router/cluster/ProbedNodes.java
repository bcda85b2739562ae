package io.pontoon.router.cluster;

import io.pontoon.common.membership.Member;
import io.pontoon.common.probe.LinkMonitor;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.Probe;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A router as its {@link LinkMonitor} sees it. It probes its {@link Neighbors}. In a large cluster
 * it also probes a node that has failed to serve it, until that link has long been good, and the
 * nodes that share a group with it. Used on the first loop, except for the methods that say
 * otherwise.
 */
@NullMarked
public final class ProbedNodes implements LinkMonitor.Local {
  private static final long TROUBLE_NANOS = 60_000_000_000L;

  /** A node's last reply is no longer valid when its next probe times out. */
  private static final long LEADERS_VALID_NANOS = 1_400_000_000L;

  /** Leaders get this long to move to a node that this router can use. */
  private static final long STRANDED_NANOS = 2_500_000_000L;

  private record Leaders(List<Integer> nodes, boolean knowsServedRouter, long at) {}

  private final LinkMonitor monitor;
  private final ClusterClient first;

  /** When each node's link has last had trouble. */
  private final Map<Integer, Long> troubled = new ConcurrentSkipListMap<>();

  /** The nodes that have been suspected since the last call of {@link #nodes}. */
  private final Set<Integer> suspected = new ConcurrentSkipListSet<>();

  /** What each node has last said about the leaders. */
  private final Map<Integer, Leaders> leaders = new TreeMap<>();

  private final Supplier<List<Member>> members;
  private long servedAt;
  private boolean wasWorseOff;
  private volatile boolean isCutOff;

  /** {@code first} is the client of the first loop. */
  public ProbedNodes(LinkMonitor monitor, ClusterClient first, Supplier<List<Member>> members) {
    this.members = members;
    this.monitor = monitor;
    this.first = first;
  }

  /** Reports that a node is silent, or that a connection to it has broken. Any thread. */
  void suspect(int node, boolean isBroken, long now) {
    troubled.put(node, now);
    suspected.add(node);
    if (isBroken) {
      monitor.onBroken(node);
    } else {
      monitor.suspect(node);
    }
  }

  /**
   * Whether this router has for some time been unable to use a leader, while another router may be
   * able to. If all routers are stranded, they all stay ready: they still serve the other groups,
   * and explain the outage. Any thread.
   */
  public boolean isCutOff() {
    return isCutOff;
  }

  /** The state of the link to a node. Any thread. */
  LinkReport.State state(int node) {
    return monitor.own().to(node).state();
  }

  @Override
  public BitSet nodes(long now) {
    RouteTable table = first.table();
    if (table == null || table.map().version() < ClusterVersion.LINK_PROBES) {
      return new BitSet();
    }
    ClusterMap map = table.map();
    BitSet doubtful = new BitSet();
    for (LinkReport.Link link : monitor.own().faults().links()) {
      troubled.put(link.node(), now);
      doubtful.set(link.node());
    }
    // Peers are probed from the first suspicion, or a leader could move to an unreachable one.
    for (int node : List.copyOf(suspected)) {
      suspected.remove(node);
      doubtful.set(node);
    }
    if (!doubtful.isEmpty() && !Neighbors.isMesh(map)) {
      peersOfLive(doubtful, map).stream().forEach(node -> troubled.put(node, now));
    }
    troubled.entrySet().removeIf(n -> now - n.getValue() > TROUBLE_NANOS);
    troubled.keySet().removeIf(node -> map.node(node) == null);
    BitSet nodes = Neighbors.ofRouter(map, 0);
    troubled.keySet().forEach(nodes::set);
    return nodes;
  }

  /**
   * The nodes that share a group with these, unless gossip shows them as gone. Only such peers can
   * relay this router's report to a leader, and they need it to keep the leadership afterwards.
   */
  private BitSet peersOfLive(BitSet nodes, ClusterMap map) {
    BitSet live = (BitSet) nodes.clone();
    members.get().stream()
        .filter(member -> member.role() == Hello.Role.NODE)
        .filter(node -> node.state() == Member.State.DEAD || node.state() == Member.State.LEFT)
        .forEach(node -> live.clear((int) node.id()));
    return Neighbors.ofGroups(
        map,
        map.groups().stream()
            .filter(group -> group.replicas().stream().anyMatch(each -> live.get(each.node())))
            .toList());
  }

  @Override
  public boolean isPaused(int node, long now) {
    return first.transfers().isPaused(node, now);
  }

  @Override
  public void onReply(int node, Probe reply, long now) {
    leaders.put(node, new Leaders(reply.leaders(), reply.knowsServedRouter(), now));
  }

  @Override
  public List<Integer> leaders(long now) {
    leaders.values().removeIf(each -> now - each.at > LEADERS_VALID_NANOS);
    return leaders.values().stream().flatMap(each -> each.nodes.stream()).distinct().toList();
  }

  @Override
  public boolean isStranded(LinkReport own, long now) {
    BitSet unusable = new BitSet();
    own.links().forEach(link -> unusable.set(link.node(), !link.state().isUsable()));
    boolean isStranded = !unusable.isEmpty() && isUnserved(unusable, leaders(now));
    boolean isWorseOff = isStranded && mayOthersBeServed();
    servedAt = wasWorseOff ? servedAt : now;
    wasWorseOff = isWorseOff;
    isCutOff = isWorseOff && now - servedAt >= STRANDED_NANOS;
    return isStranded;
  }

  /** Routers that gossip has lost together with most nodes may be beyond a partition. */
  private boolean mayOthersBeServed() {
    return leaders.values().stream().anyMatch(Leaders::knowsServedRouter)
        || (monitor.areMostSilent() && members.get().stream().anyMatch(ProbedNodes::isLostRouter));
  }

  private static boolean isLostRouter(Member member) {
    return member.role() == Hello.Role.ROUTER
        && (member.state() == Member.State.SUSPECT || member.state() == Member.State.DEAD);
  }

  /**
   * Whether a leader is out of reach, or may be. A router that reaches only a minority of a group
   * cannot see whether the majority has a leader.
   */
  private boolean isUnserved(BitSet unusable, List<Integer> leading) {
    if (leading.stream().anyMatch(unusable::get)) {
      return true;
    }
    for (GroupInfo group : first.table().map().groups()) {
      long lost = group.replicas().stream().filter(each -> unusable.get(each.node())).count();
      boolean mayBeLedElsewhere =
          lost == group.replicas().size()
              || (2 * lost > group.replicas().size() && leading.contains(0));
      if (group.id() != GroupInfo.META && mayBeLedElsewhere) {
        return true;
      }
    }
    return false;
  }
}
