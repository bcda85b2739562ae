package io.pontoon.common.probe;

import io.pontoon.common.probe.ReceivedReports.Reporter;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LinkReport;
import io.pontoon.common.protocol.LinkReport.Link;
import io.pontoon.common.protocol.LinkReport.State;
import io.pontoon.common.topology.GroupInfo;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** All link reports that one process has at one moment, including its own. Immutable. */
@NullMarked
public final class LinkView {
  public static final LinkView EMPTY = new LinkView(List.of());

  /** A busy node's lag lengthens both ends of a write's two round trips. */
  private static final int LAGS_IN_A_WRITE = 4;

  /** What all routers together report about one node. */
  private static final class Routers {
    int cut;
    long firstCut;
    int mutedCut;
    int unstable;
    boolean isMeasured;
    long excessMicros;
  }

  private final Map<Long, LinkReport> ofNodes = new HashMap<>();
  private final Map<Long, LinkReport> ofRouters = new HashMap<>();
  private final Map<Integer, Routers> routers = new HashMap<>();

  /** The nodes at either end of a link that has a fault or is long. */
  private final BitSet doubtful = new BitSet();

  private final Set<Long> slowed = new HashSet<>();

  private final Set<Reporter> lost;
  private final Set<Reporter> silent;

  public LinkView(List<LinkReport> reports) {
    this(reports, Set.of(), Set.of());
  }

  LinkView(List<LinkReport> reports, Set<Reporter> lost, Set<Reporter> silent) {
    this.lost = lost;
    this.silent = silent;
    // A muted router is heard all the same if no other router could be harmed.
    boolean mayMute = reports.stream().anyMatch(each -> each.isOfRouter() && !each.muted());
    for (LinkReport report : reports) {
      if (report.isOfRouter()) {
        ofRouters.put(report.id(), report);
        addRouter(report, mayMute && report.muted());
      } else {
        ofNodes.put(report.id(), report);
      }
      for (Link link : report.links()) {
        if (link.state() == State.SLOW) {
          slowed.add((long) link.node());
        }
        if (link.state() != State.GOOD || link.roundTripMicros() >= Reach.SLOW_MICROS / 4) {
          doubt(link.node());
          doubt(report.isOfRouter() ? 0 : report.id());
        }
      }
    }
  }

  private void doubt(long node) {
    doubtful.set(Math.clamp(node, 0, Character.MAX_VALUE));
  }

  private void addRouter(LinkReport report, boolean isMuted) {
    int[] roundTrips =
        report.links().stream()
            .filter(link -> link.state().isUsable() && link.roundTripMicros() > 0)
            .mapToInt(Link::roundTripMicros)
            .sorted()
            .toArray();
    for (Link link : report.links()) {
      Routers of = routers.computeIfAbsent(link.node(), _ -> new Routers());
      if (isMuted) {
        of.mutedCut += link.state() == State.GOOD ? 0 : 1;
      } else if (!link.state().isUsable()) {
        of.firstCut = of.cut++ == 0 ? report.id() : Math.min(of.firstCut, report.id());
      } else {
        of.unstable += link.state() == State.UNSTABLE ? 1 : 0;
        if (link.roundTripMicros() > 0) {
          long excess = (long) link.roundTripMicros() - roundTrips[roundTrips.length / 2];
          of.excessMicros = of.isMeasured ? Math.max(of.excessMicros, excess) : excess;
          of.isMeasured = true;
        }
      }
    }
  }

  /** Whether the router has fallen silent towards this node, or reports that it cannot use it. */
  public boolean isLost(Hello router) {
    return lost.contains(reporterOf(router));
  }

  /** Whether the router's probes have stopped, even if it has recently returned from a silence. */
  public boolean isSilent(Hello router) {
    return silent.contains(reporterOf(router));
  }

  private static Reporter reporterOf(Hello router) {
    Hello prober = router.prober();
    return new Reporter(prober.role(), prober.id());
  }

  /** Whether the router reports that it cannot use a node that other nodes can use. */
  public boolean hasBrokenLink(Hello router) {
    Hello prober = router.prober();
    LinkReport report = (prober.role() == Hello.Role.NODE ? ofNodes : ofRouters).get(prober.id());
    return report != null
        && report.links().stream()
            .anyMatch(link -> !link.state().isUsable() && isUsedByNodes(link.node()));
  }

  private boolean isUsedByNodes(int node) {
    return ofNodes.values().stream()
        .flatMap(report -> report.links().stream())
        .anyMatch(link -> link.node() == node && link.state().isUsable());
  }

  /** Whether some link to the node has become slower than it was. */
  public boolean hasSlowed(int node) {
    return slowed.contains((long) node);
  }

  /** Whether the node's reach can be troubled in any group. It is cheaper than {@link #reach}. */
  public boolean isDoubtful(int node) {
    return doubtful.get(node);
  }

  /** How well a node could be used as the leader of a group. */
  public Reach reach(int node, GroupInfo group) {
    Routers of = routers.getOrDefault(node, new Routers());
    long[] roundTrips = new long[group.replicas().size()];
    int voters = 0;
    int usable = 0;
    int measured = 0;
    int peersCut = 0;
    int mutedCut = of.mutedCut;
    int unstable = of.unstable;
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      if (replica.role() == GroupInfo.Role.JOINING) {
        continue;
      }
      voters++;
      Link out = link(node, replica.node());
      Link in = link(replica.node(), node);
      if (in.state() != State.GOOD && isMuted(replica.node())) {
        mutedCut++;
      } else {
        peersCut += in.state().isUsable() ? 0 : 1;
        unstable += in.state() == State.UNSTABLE ? 1 : 0;
      }
      if (out.state().isUsable() && in.state().isUsable()) {
        usable++;
        long roundTrip = shorter(out.roundTripMicros(), in.roundTripMicros());
        if (roundTrip > 0 || replica.node() == node) {
          roundTrips[measured++] = roundTrip;
        }
      }
    }
    Arrays.sort(roundTrips, 0, measured);
    long majority = measured > voters / 2 ? roundTrips[voters / 2] : Reach.UNKNOWN;
    long delay = majority + of.excessMicros;
    return new Reach(
        usable <= voters / 2,
        of.cut,
        of.firstCut,
        mutedCut,
        peersCut,
        unstable,
        majority,
        delay > 0 ? Math.max(0, delay - LAGS_IN_A_WRITE * lagMicros(node)) : delay);
  }

  /** The shorter of two round trips, of which 0 is not known. */
  private static long shorter(long one, long other) {
    return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
  }

  private Link link(int from, int to) {
    LinkReport report = ofNodes.get((long) from);
    return report == null ? new Link(to, State.GOOD, 0) : report.to(to);
  }

  private boolean isMuted(int node) {
    LinkReport report = ofNodes.get((long) node);
    return report != null && report.muted();
  }

  private long lagMicros(int node) {
    LinkReport report = ofNodes.get((long) node);
    return report == null ? 0 : report.lagMicros();
  }
}
