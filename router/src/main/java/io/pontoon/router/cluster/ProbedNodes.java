package io.pontoon.router.cluster;

import io.pontoon.common.probe.LinkMonitor;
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
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.NullMarked;

/**
 * A router as its {@link LinkMonitor} sees it. It probes its {@link Neighbors}. In a large cluster
 * it also probes a node that has failed to serve it, until that link has long been good. Used on
 * the first loop, except for the methods that say otherwise.
 */
@NullMarked
public final class ProbedNodes implements LinkMonitor.Local {
  private static final long TROUBLE_NANOS = 60_000_000_000L;
  private static final long LEADERS_VALID_NANOS = 2_000_000_000L;

  /** Leaders get this long to move to a node that this router can use. */
  private static final long STRANDED_NANOS = 2_500_000_000L;

  private record Leaders(List<Integer> nodes, long at) {}

  private final LinkMonitor monitor;
  private final ClusterClient first;

  /** When each node's link has last had trouble. */
  private final Map<Integer, Long> troubled = new ConcurrentSkipListMap<>();

  /** What each node has last said about the leaders. */
  private final Map<Integer, Leaders> leaders = new TreeMap<>();

  private boolean isUnserved;
  private long unservedSince;

  /** {@code first} is the client of the first loop. */
  public ProbedNodes(LinkMonitor monitor, ClusterClient first) {
    this.monitor = monitor;
    this.first = first;
  }

  /** Reports that a node is silent, or that a connection to it has failed. Any thread. */
  void suspect(int node, long now) {
    troubled.put(node, now);
    monitor.suspect(node);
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
    monitor.own().faults().links().forEach(link -> troubled.put(link.node(), now));
    troubled.entrySet().removeIf(n -> now - n.getValue() > TROUBLE_NANOS);
    troubled.keySet().removeIf(node -> map.node(node) == null);
    BitSet nodes = Neighbors.ofRouter(map, 0);
    troubled.keySet().forEach(nodes::set);
    return nodes;
  }

  @Override
  public boolean isPaused(int node, long now) {
    return first.transfers().isPaused(node, now);
  }

  @Override
  public void onReply(int node, Probe reply, long now) {
    leaders.put(node, new Leaders(reply.leaders(), now));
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
    boolean wasUnserved = isUnserved;
    isUnserved = !unusable.isEmpty() && isUnserved(unusable, leaders(now));
    unservedSince = wasUnserved ? unservedSince : now;
    return isUnserved && now - unservedSince >= STRANDED_NANOS;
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
