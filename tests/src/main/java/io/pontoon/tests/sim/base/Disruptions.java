package io.pontoon.tests.sim.base;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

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
              + "volatile-eviction,allkeys-eviction,out-of-memory,users,messages,full-buffers");

  /** Faults that disrupt only when they end a process, which is recorded then. */
  private static final Set<FaultKind> END_A_PROCESS =
      FaultKind.parse(
          "kill,power-cut,power-cut-at-disk,blackout,restart,router-kill,log-rot,snapshot-rot,"
              + "wipe,zone-loss,address,upgrade");

  /** A leader notices that it has lost its majority within two of the longest election timeouts. */
  private static final long AFTERMATH = 1_200_000_000;

  private record Interval(long from, long to, boolean isNodeEnd) {}

  private final List<Interval> intervals = new ArrayList<>();

  /** A fault begins that lasts until {@code end}. */
  public void struck(Fault fault, long end) {
    if (!HARMLESS.contains(fault.kind()) && !END_A_PROCESS.contains(fault.kind())) {
      intervals.add(new Interval(fault.at(), end + AFTERMATH, false));
    }
  }

  public void processEnded(long now, boolean isNode) {
    intervals.add(new Interval(now, now + AFTERMATH, isNode));
  }

  public boolean overlap(long from, long to) {
    return intervals.stream().anyMatch(interval -> interval.from <= to && from <= interval.to);
  }

  /** As {@link #overlap}, but the end of a node's process does not count. */
  public boolean overlapBesideNodeEnds(long from, long to) {
    return intervals.stream()
        .anyMatch(each -> !each.isNodeEnd && each.from <= to && from <= each.to);
  }
}
