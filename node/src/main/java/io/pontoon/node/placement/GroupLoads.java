package io.pontoon.node.placement;

import io.pontoon.common.topology.GroupInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The work of each group, and of each node once it leads what the plan says. A group's work is the
 * sum over all its replicas, so it stays the same while its leadership moves.
 */
@NullMarked
final class GroupLoads {
  /** A node is overloaded above this multiple of the mean. */
  private static final double OVERLOADED = 1.2;

  /**
   * A move must leave the receiver below this share of the sender's load, so noise moves nothing.
   */
  static final double WORTHWHILE = 0.9;

  /** A group that takes this share of a lane's time is too busy for one lane. */
  static final double TOO_BUSY = 0.7;

  private static final int HOT_SLOTS_MAX = 5;

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final long[] work;
  private final double[] busy;

  /** The report of the replica that serves most of each group's work. */
  private final LoadReport.Group[] served;

  private final double[] led;
  private final double mean;

  GroupLoads(PlanBuilder plan) {
    this.plan = plan;
    layout = plan.clusterLayout;
    work = new long[layout.holders.length];
    busy = new double[work.length];
    served = new LoadReport.Group[work.length];
    Arrays.fill(served, new LoadReport.Group(GroupInfo.META, 0));
    led = new double[layout.nodeIds.length];
    for (int node = 0; node < led.length; node++) {
      LoadReport report = plan.space.report(node);
      if (report != null) {
        report.groups().forEach(this::read);
      }
    }
    for (int g = 0; g < work.length; g++) {
      if (layout.holders[g].length > 0) {
        led[layout.holders[g][0]] += work[g];
      }
    }
    int lanes = leaders().map(plan.shares::lanes).sum();
    mean = leaders().mapToDouble(node -> led[node]).sum() / Math.max(1, lanes);
  }

  private void read(LoadReport.Group report) {
    int g = layout.group(report.id());
    if (g >= 0) {
      work[g] += report.work();
      if (report.work() > served[g].work()) {
        served[g] = report;
        busy[g] = report.busyMillis() / 1000.0;
      }
    }
  }

  private IntStream leaders() {
    return IntStream.range(0, led.length).filter(plan::mayLead);
  }

  long work(int g) {
    return work[g];
  }

  /** The share of a lane's time that a group's leader takes. */
  double busy(int g) {
    return busy[g];
  }

  /** Where in its slots a group's work lies; empty if that was not reported. */
  List<SlotRange> ranges(int g) {
    return SlotRange.of(served[g].workQuantiles());
  }

  /** The mean work of a lane, over the nodes that may lead. */
  double mean() {
    return mean;
  }

  /** The mean work of a node's lanes. */
  double level(int node) {
    return level(node, 0);
  }

  /** As {@link #level(int)}, with so much more work. */
  double level(int node, double more) {
    return (led[node] + more) / plan.shares.lanes(node);
  }

  /** Counts work that the plan moves. */
  void shift(int from, int to, double amount) {
    led[from] -= amount;
    led[to] += amount;
  }

  /** Whether so much work is enough to act on. */
  boolean matters(double amount) {
    int floor = plan.placementLimits.thresholds().workMin();
    return floor > 0 && amount >= floor;
  }

  boolean isOverloaded(int node) {
    return matters(led[node]) && isUneven(node);
  }

  /** Whether a node leads too much of the load, however small that is. */
  boolean isUneven(int node) {
    return plan.mayLead(node) && level(node) > OVERLOADED * mean;
  }

  /** Whether a group has more work than a lane should have, wherever it is led. */
  boolean exceedsLane(int g) {
    return matters((double) work[g]) && work[g] > OVERLOADED * mean;
  }

  /** The nodes that may lead, the least loaded first. */
  List<Integer> coolestFirst() {
    return leaders().boxed().sorted(Comparator.comparingDouble(this::level)).toList();
  }

  /** The IDs of the groups that contribute to an overload; the controller times them. */
  List<Integer> overloadedGroups() {
    BitSet oneSlot = busyWithOneSlot();
    return IntStream.range(0, work.length)
        .filter(g -> work[g] > 0 && layout.holders[g].length > 0)
        .filter(g -> isOverloaded(layout.holders[g][0]) || (busy[g] >= TOO_BUSY && exceedsLane(g)))
        .filter(g -> !oneSlot.get(layout.holders[g][0]))
        .mapToObj(layout::groupId)
        .toList();
  }

  /**
   * The nodes whose load is nearly all in one slot. No move relieves them, so their overload is not
   * timed: its delay would have passed as soon as some other traffic appears.
   */
  private BitSet busyWithOneSlot() {
    BitSet nodes = new BitSet();
    for (int g = 0; g < work.length; g++) {
      int node = layout.holders[g].length == 0 ? -1 : layout.holders[g][0];
      if (node >= 0 && work[g] > WORTHWHILE * led[node]) {
        for (SlotRange range : ranges(g)) {
          if (range.first() == range.last() && range.share() * work[g] > WORTHWHILE * led[node]) {
            nodes.set(node);
          }
        }
      }
    }
    return nodes;
  }

  /** The reason for relieving a node. */
  String overload(int node) {
    long tenths = Math.round(10 * level(node) / mean);
    return "node "
        + layout.nodeIds[node]
        + " leads "
        + tenths / 10
        + "."
        + tenths % 10
        + " times the mean load";
  }

  /** Slots that by themselves have more work than a lane should have, the busiest first. */
  List<Plan.HotSlot> hotSlots() {
    List<Plan.HotSlot> hot = new ArrayList<>();
    for (int g = 0; g < work.length; g++) {
      for (SlotRange range : matters((double) work[g]) ? ranges(g) : List.<SlotRange>of()) {
        double its = range.share() * work[g];
        double time = range.share() * busy[g];
        if (range.first() == range.last()
            && matters(its)
            && (its > OVERLOADED * mean || time >= TOO_BUSY)) {
          hot.add(new Plan.HotSlot(range.first(), layout.groupId(g), Math.round(its), time));
        }
      }
    }
    hot.sort(Comparator.comparingLong(Plan.HotSlot::work).reversed());
    return hot.stream().limit(HOT_SLOTS_MAX).toList();
  }
}
