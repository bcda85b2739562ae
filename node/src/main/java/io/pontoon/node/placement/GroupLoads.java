package io.pontoon.node.placement;

import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.GroupInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The work of each group, and of each node after the planned leader changes. A group's work is the
 * sum over all its replicas, so it stays the same while its leadership moves.
 */
@NullMarked
final class GroupLoads {
  /** A node is overloaded if its load exceeds this multiple of the mean load. */
  private static final double OVERLOADED = 1.2;

  /**
   * A move must leave the receiving node's load below this fraction of the sending node's, so that
   * noise causes no moves.
   */
  static final double WORTHWHILE = 0.9;

  private static final int HOT_SLOTS_MAX = 5;

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final long[] work;
  private final double[] busy;

  /** The report of the replica that serves most of each group's work. */
  private final LoadReport.Group[] served;

  private final double[] led;
  private final double mean;
  private final long totalWork;
  private final boolean isPacked;
  private final PlacementLimits.Thresholds thresholds;

  /**
   * The share of each lane's time that its planned leaders take, by node and lane. The next field
   * has their work.
   */
  private final double[][] laneBusy;

  private final long[][] laneWork;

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
    isPacked = layout.map.settings().hasPackedLeaders();
    thresholds = plan.placementLimits.thresholds();
    laneBusy = new double[led.length][];
    laneWork = new long[led.length][];
    Arrays.setAll(laneBusy, node -> new double[plan.shares.lanes(node)]);
    Arrays.setAll(laneWork, node -> new long[plan.shares.lanes(node)]);
    for (int g = 0; g < work.length; g++) {
      if (layout.holders[g].length > 0) {
        int node = layout.holders[g][0];
        led[node] += work[g];
        laneBusy[node][plan.shares.lane(g, node)] += busy[g];
        laneWork[node][plan.shares.lane(g, node)] += work[g];
      }
    }
    totalWork = Arrays.stream(work).sum();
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

  long totalWork() {
    return totalWork;
  }

  /** The work per second of these groups at which the busiest of their lanes would be saturated. */
  long capacity(Set<Integer> ids) {
    int[] groups =
        ids.stream()
            .mapToInt(layout::group)
            .filter(g -> g >= 0 && work[g] > 0 && layout.holders[g].length > 0)
            .toArray();
    double busiest = IntStream.of(groups).mapToDouble(this::laneBusy).max().orElse(0);
    return busiest == 0
        ? 0
        : Math.round(IntStream.of(groups).mapToLong(this::work).sum() / busiest);
  }

  /** The share of its time that the lane of a group's leader spends on all its leaders. */
  double leadersBusy(int g) {
    int node = layout.holders[g][0];
    return laneBusy[node][plan.shares.lane(g, node)];
  }

  /** Whether a group with this ID would get a saturated lane on each node of group {@code g}. */
  boolean isSaturatedEverywhere(int id, int g) {
    return IntStream.of(layout.holders[g])
        .allMatch(node ->
            wholeTime(node, ClientPorts.lane(id, plan.shares.lanes(node)))
                >= thresholds.laneBusy());
  }

  /**
   * How busy the lane of a group's leader is; 0 if the lane leads too little work to justify a
   * change.
   */
  double laneBusy(int g) {
    int node = layout.holders[g][0];
    int lane = plan.shares.lane(g, node);
    return matters((double) laneWork[node][lane]) ? wholeTime(node, lane) : 0;
  }

  /** The share of its time that a lane spends on its leaders and its followers. */
  private double wholeTime(int node, int lane) {
    LoadReport report = plan.space.report(node);
    if (report == null || lane >= report.laneMillis().size()) {
      return laneBusy[node][lane];
    }
    return Math.max(laneBusy[node][lane], report.laneMillis().get(lane) / 1000.0);
  }

  boolean isSaturated(int g) {
    return laneBusy(g) >= thresholds.laneBusy();
  }

  /** The reason for relieving the lane of a group's leader. */
  String saturation(int g) {
    return "a lane of node "
        + layout.nodeIds[layout.holders[g][0]]
        + " is "
        + percent(laneBusy(g))
        + " busy";
  }

  /** The number of lanes that may lead and have time for another busy group. */
  int freeLanes() {
    int free = 0;
    for (int node : leaders().toArray()) {
      for (int lane = 0; lane < laneBusy[node].length; lane++) {
        free +=
            laneBusy[node][lane] < thresholds.laneQuiet()
                    && wholeTime(node, lane) < thresholds.laneBusy()
                ? 1
                : 0;
      }
    }
    return free;
  }

  /** The share of its time that the busiest lane of this node would spend on all leaders. */
  double busiestIfLedBy(int node) {
    double[] lanes = new double[plan.shares.lanes(node)];
    for (int g = 0; g < work.length; g++) {
      lanes[plan.shares.lane(g, node)] += busy[g];
    }
    return matters((double) totalWork()) ? Arrays.stream(lanes).max().orElse(0) : 0;
  }

  static String percent(double share) {
    return Math.round(100 * share) + "%";
  }

  /** How a group's work is distributed over its slots; empty if that was not reported. */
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

  /** Like {@link #level(int)}, after adding {@code more} work. */
  double level(int node, double more) {
    return (led[node] + more) / plan.shares.lanes(node);
  }

  /** Counts work that the plan moves. */
  void shift(int from, int to, double amount) {
    led[from] -= amount;
    led[to] += amount;
  }

  /** Whether this amount of work justifies a change. */
  boolean matters(double amount) {
    int floor = plan.placementLimits.thresholds().workMin();
    return floor > 0 && amount >= floor;
  }

  boolean isOverloaded(int node) {
    return matters(led[node]) && isUneven(node);
  }

  /**
   * Whether a node's load as a leader is well above the mean, even if it is small in absolute
   * terms.
   */
  boolean isUneven(int node) {
    return plan.mayLead(node) && level(node) > OVERLOADED * mean;
  }

  /** The nodes that may lead, the least loaded first. */
  List<Integer> coolestFirst() {
    return leaders().boxed().sorted(Comparator.comparingDouble(this::level)).toList();
  }

  /**
   * The IDs of the groups that contribute to an overload. The controller measures how long each
   * stays in this list.
   */
  List<Integer> overloadedGroups() {
    BitSet oneSlot = busyWithOneSlot();
    return IntStream.range(0, work.length)
        .filter(g -> work[g] > 0 && layout.holders[g].length > 0)
        .filter(g -> (!isPacked && isOverloaded(layout.holders[g][0])) || isSaturated(g))
        .filter(g -> !oneSlot.get(layout.holders[g][0]))
        .mapToObj(layout::groupId)
        .toList();
  }

  /**
   * The nodes whose load is nearly all in one slot. No move can relieve such a node, so the
   * controller does not start its overload timer. If the timer ran, the controller would rebalance
   * without the usual delay as soon as other traffic appeared.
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
            && ((!isPacked && its > OVERLOADED * mean) || time >= thresholds.laneBusy())) {
          hot.add(new Plan.HotSlot(range.first(), layout.groupId(g), Math.round(its), time));
        }
      }
    }
    hot.sort(Comparator.comparingLong(Plan.HotSlot::work).reversed());
    return hot.stream().limit(HOT_SLOTS_MAX).toList();
  }
}
