package io.pontoon.node.placement;

import io.pontoon.common.ring.HashRing;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Adds groups up to the operator's minimum, and merges those that stay small and quiet. Slots move
 * only to the new groups or from the merged ones, so that earlier splits are not undone.
 */
@NullMarked
final class GroupCount {
  /**
   * The minimum groups per node. Even a node with one lane leads two, so that moving a leader can
   * shift part of its load.
   */
  private static final int PER_NODE_MIN = 2;

  private static final int GROUPS_MIN = 6;

  /** The maximum number of groups. Each needs a slot of its own, and one to give away. */
  private static final int GROUPS_MAX = SlotOwners.SLOTS / 2;

  private static final int ADDED_AT_ONCE = 256;

  /**
   * The hash ring weight that corresponds to one slot. Each group's target number of slots is
   * passed to the ring as a weight.
   */
  private static final int WEIGHT_OF_SLOT = 64;

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final ClusterMap map;
  private final GroupLoads loads;

  /** The data groups that are not leaving. */
  private final List<Integer> staying;

  private final int copies;
  private final int minimum;
  private final long bytesMax;

  /**
   * The number of groups that the nodes can keep busy. While a node leaves, surplus groups merge
   * immediately.
   */
  private int wanted;

  private long replicasMax;

  GroupCount(PlanBuilder plan, GroupLoads loads) {
    this.plan = plan;
    this.loads = loads;
    layout = plan.clusterLayout;
    map = layout.map;
    staying =
        IntStream.range(0, layout.holders.length)
            .filter(g -> layout.groupId(g) != GroupInfo.META && !layout.groups.get(g).isLeaving())
            .boxed()
            .toList();
    copies = Math.min(map.ring().replication(), IntStream.of(layout.takers).sum());
    for (int node = 0; node < layout.takes.length; node++) {
      LoadReport report = plan.space.report(node);
      if (layout.takes[node] && report != null) {

        wanted += Math.min(Math.max(PER_NODE_MIN, report.lanes()), report.replicasMax() / copies);
        replicasMax += report.replicasMax();
      }
    }
    minimum = Math.clamp(map.settings().number(PlacementOptions.MIN_SHARDS), 1, GROUPS_MAX);
    wanted = Math.clamp(wanted, Math.max(minimum, GROUPS_MIN), GROUPS_MAX);
    bytesMax = GroupSize.limit(plan);
  }

  /** The size above which a group is split. */
  long bytesMax() {
    return bytesMax;
  }

  /** The number of replicas of a new group. */
  int copies() {
    return copies;
  }

  /** The number of groups that can still be added. */
  int room() {
    long byHeap = replicasMax / Math.max(1, copies) - layout.holders.length;
    int byIds = GroupInfo.ID_MAX + 1 - map.nextGroup();
    return Math.clamp(
        Math.min(byHeap, Math.min(byIds, GROUPS_MAX - staying.size())), 0, ADDED_AT_ONCE);
  }

  void adjust() {
    if (staying.size() < minimum) {
      add(Math.min(minimum - staying.size(), room()));
    } else if (staying.size() > wanted && isNodeLeaving()) {
      merge(
          staying.size() - wanted, "a node is leaving, and the others need " + wanted + " groups");
    } else if (plan.load.past().surplus() > 0 && plan.load.restMillis() > 0) {
      merge(plan.load.past().surplus(), "they were small and quiet for placement.merge-after");
    }
  }

  /** The number of groups that could be merged into the others now. */
  int surplus() {
    // Merge no groups if an operator has set weights. Also merge none if the cluster version lacks
    // min-shards, because an operator could not prevent the merges then.
    boolean isAutomatic =
        PlacementOptions.hasAutoShards(map)
            && map.version() >= ClusterVersion.GROUPS_ON_DEMAND
            && layout.groups.stream().allMatch(group -> group.weight() <= 1);
    return isAutomatic ? mergeable(small()) : 0;
  }

  private List<Integer> small() {
    double quiet = plan.placementLimits.thresholds().laneQuiet();
    return staying.stream()
        .filter(g -> plan.space.size(g) < bytesMax / 2 && busy(g) < quiet)
        .toList();
  }

  private double busy(int g) {
    return loads.matters((double) loads.totalWork()) ? loads.busy(g) : 0;
  }

  /**
   * How many of the small groups can merge while the others stay well below the limits for a split.
   */
  private int mergeable(List<Integer> small) {
    double needed =
        Math.max(
            small.stream().mapToDouble(plan.space::size).sum() * 2 / bytesMax,
            small.stream().mapToDouble(this::busy).sum()
                / plan.placementLimits.thresholds().laneQuiet());
    int spare = small.size() - Math.max(1, (int) Math.ceil(needed));
    return Math.max(0, Math.min(spare, staying.size() - minimum));
  }

  String explain(int surplus) {
    if (!PlacementOptions.hasAutoShards(map)) {
      return staying.size() + ", because auto-shards is off";
    }
    return staying.size()
        + (staying.size() <= minimum ? ", the minimum (min-shards)" : "")
        + (surplus > 0 ? ", of which " + surplus + " merge if they stay small and quiet" : "")
        + "; a group splits above "
        + (bytesMax >> 20)
        + " MiB, or when its lane is "
        + GroupLoads.percent(plan.placementLimits.thresholds().laneBusy())
        + " busy";
  }

  private boolean isNodeLeaving() {
    return Arrays.stream(layout.holders)
        .flatMapToInt(IntStream::of)
        .anyMatch(node -> !map.nodes().get(node).isActive());
  }

  private void add(int count) {
    NewGroups places = new NewGroups(plan);
    places.takeFromAll(count);
    List<MapChange.AddGroup> added = new ArrayList<>();
    while (added.size() < count) {
      List<Integer> nodes = places.next(copies);
      if (nodes.isEmpty()) {
        break;
      }
      added.add(new MapChange.AddGroup(map.nextGroup() + added.size(), nodes));
    }
    if (added.isEmpty()) {
      return;
    }
    RingEdit ring = new RingEdit(map.ring().wanted());
    SlotOwners next =
        ring(level -> {
          List<HashRing.Member> members = new ArrayList<>();
          for (int g : staying) {
            GroupInfo group = layout.groups.get(g);
            members.add(
                member(group.id(), Math.min(ring.count(group.id()), level * group.weight())));
          }
          added.forEach(group -> members.add(member(group.group(), level)));
          return members;
        });
    plan.reshape(
        new MapChange.Reshape(map.ring().wanted(), next, added, List.of()),
        "add " + PlanBuilder.groups(added.stream().map(MapChange.AddGroup::group).toList()),
        "min-shards is " + minimum);
  }

  private void merge(int most, String why) {
    List<Integer> small = new ArrayList<>(small());
    int count = Math.min(most, mergeable(small));
    if (count <= 0) {
      return;
    }
    List<Integer> retired = retire(small, count);
    RingEdit ring = new RingEdit(map.ring().wanted());
    boolean[] receives = new boolean[layout.holders.length];
    small.forEach(g -> receives[g] = true);
    List<Integer> left = new ArrayList<>(staying);
    left.removeAll(retired);
    SlotOwners next =
        ring(level ->
            left.stream()
                .map(g -> {
                  GroupInfo group = layout.groups.get(g);
                  double filled = receives[g] ? level * group.weight() : 0;
                  return member(group.id(), Math.max(ring.count(group.id()), filled));
                })
                .toList());
    List<Integer> ids = retired.stream().map(layout::groupId).sorted().toList();
    plan.reshape(
        new MapChange.Reshape(map.ring().wanted(), next, List.of(), ids),
        "merge " + PlanBuilder.groups(ids) + " into the others",
        why);
  }

  /**
   * Chooses {@code count} groups to merge away, removes them from {@code small}, and returns them.
   * If all leaders are packed on one node, it takes groups from the lanes with the fewest groups,
   * so that one lane remains. Otherwise it takes them from the lanes with the most groups. Ties go
   * to the smallest group.
   */
  private List<Integer> retire(List<Integer> small, int count) {
    int node =
        IntStream.range(0, layout.takes.length).filter(n -> layout.takes[n]).findFirst().orElse(0);
    int[] onLane = new int[plan.shares.lanes(node)];
    staying.forEach(g -> onLane[plan.shares.lane(g, node)]++);
    int sign = map.settings().hasPackedLeaders() ? 1 : -1;
    Comparator<Integer> order =
        Comparator.<Integer>comparingInt(g -> sign * onLane[plan.shares.lane(g, node)])
            .thenComparingLong(plan.space::size)
            .thenComparing(Comparator.reverseOrder());
    List<Integer> retired = new ArrayList<>();
    while (retired.size() < count) {
      Integer g = small.stream().min(order).orElseThrow();
      small.remove(/* element */ g);
      onLane[plan.shares.lane(g, node)]--;
      retired.add(g);
    }
    return retired;
  }

  private static HashRing.Member member(int group, double slots) {
    return new HashRing.Member(
        group, (int) (WEIGHT_OF_SLOT * Math.clamp(slots, 1, SlotOwners.SLOTS)));
  }

  /**
   * Assigns the slots to groups. {@code shares} gives the groups' weights for a target number of
   * slots per group, and a binary search finds the target at which the weights cover all slots.
   */
  private SlotOwners ring(DoubleFunction<List<HashRing.Member>> shares) {
    double low = 0;
    double high = SlotOwners.SLOTS;
    while (high - low > 1.0 / WEIGHT_OF_SLOT) {
      double level = (low + high) / 2;
      long sum = shares.apply(level).stream().mapToLong(HashRing.Member::weight).sum();
      if (sum < (long) WEIGHT_OF_SLOT * SlotOwners.SLOTS) {
        low = level;
      } else {
        high = level;
      }
    }
    int[] before = map.ring().wanted().toArray();
    return new SlotOwners(HashRing.next(before, shares.apply(high), map.ring().virtualNodes()));
  }
}
