package io.pontoon.tests.sim.base;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The times at which a leader, a router or a connection between them may have failed or stalled. A
 * pipeline that is in flight then need not keep its order across groups.
 */
@NullMarked
public final class Disruptions {
  /** Faults that disrupt nothing: a pipeline keeps its order through them. */
  public static final Set<FaultKind> HARMLESS =
      FaultKind.parse(
          "lag,duplication,reply-duplication,clock-jump,clock-drift,snapshot,hand-over,move,slots,"
              + "groups,join,leave,rules,auto-shards,maxmemory,packed-leaders,archive,search,"
              + "volatile-eviction,allkeys-eviction,out-of-memory,users,messages,full-buffers,"
              + "tiering,small-disks");

  /**
   * Faults that count as a disruption only if they end a process. The disruption is recorded when
   * the process ends.
   */
  private static final Set<FaultKind> END_A_PROCESS =
      FaultKind.parse(
          "kill,power-cut,power-cut-at-disk,blackout,restart,router-kill,log-rot,snapshot-rot,"
              + "wipe,zone-loss,address,upgrade,cold-rot,cold-read-failure");

  /**
   * The nanoseconds for which a disruption continues after its fault has ended. A leader notices a
   * lost majority within twice the longest election timeout.
   */
  private static final long AFTERMATH = 1_200_000_000;

  /**
   * One disruption. {@code nodes} are the impaired nodes, or null if any link or router may be
   * impaired.
   */
  private record Interval(long from, long to, @Nullable Set<Integer> nodes) {
    boolean overlaps(long begin, long end) {
      return from <= end && begin <= to;
    }
  }

  private final List<Interval> intervals = new ArrayList<>();

  /** Records a fault that begins now and lasts until {@code end}. */
  public void struck(Fault fault, long end) {
    if (!HARMLESS.contains(fault.kind()) && !END_A_PROCESS.contains(fault.kind())) {
      intervals.add(new Interval(fault.at(), end + AFTERMATH, null));
    }
  }

  /** Records that the latest fault impairs only these nodes. */
  public void confineTo(Set<Integer> nodes) {
    Interval last = intervals.removeLast();
    intervals.add(new Interval(last.from, last.to, nodes));
  }

  public void processEnded(long now, boolean isNode) {
    intervals.add(new Interval(now, now + AFTERMATH, isNode ? Set.of() : null));
  }

  public boolean overlap(long from, long to) {
    return intervals.stream().anyMatch(interval -> interval.overlaps(from, to));
  }

  /** Like {@link #overlap}, but ignores disruptions that are confined to some nodes. */
  public boolean overlapUnconfined(long from, long to) {
    return intervals.stream().anyMatch(each -> each.nodes == null && each.overlaps(from, to));
  }

  public boolean impairs(int node, long now) {
    return intervals.stream()
        .anyMatch(
            each -> each.nodes != null && each.overlaps(now, now) && each.nodes.contains(node));
  }
}
