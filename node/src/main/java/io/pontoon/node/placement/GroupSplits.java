package io.pontoon.node.placement;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Gives parts of a group that is too large, or too busy for its lane, to new groups. */
@NullMarked
final class GroupSplits {
  /** A group is not split for less than this share, as when one slot makes up nearly all of it. */
  private static final double SHARE_MIN = 0.2;

  /** Above this multiple of the threshold a lane no longer shows how much load is waiting. */
  private static final double EXHAUSTED = 1.3;

  /** The most parts of one split. Each round moves slots for half a minute, so it is generous. */
  private static final int PARTS_MAX = 12;

  /** A split has helped if the work that the cluster can serve has risen to this multiple. */
  private static final double HELPED = 1.1;

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final GroupLoads loads;
  private final GroupCount count;
  private final List<MapChange.AddGroup> added = new ArrayList<>();
  private final List<Integer> split = new ArrayList<>();
  private String reason = "";
  private final int freeLanes;
  private final long capacity;
  private long splitAt;

  GroupSplits(PlanBuilder plan, GroupLoads loads, GroupCount count) {
    this.plan = plan;
    this.layout = plan.clusterLayout;
    this.loads = loads;
    this.count = count;
    freeLanes = loads.freeLanes();
    capacity = loads.capacity();
  }

  void add() {
    RingEdit ring = new RingEdit(layout.map.ring().wanted());
    NewGroups places = new NewGroups(plan);
    boolean isPacked = layout.map.settings().hasPackedLeaders();
    List<Integer> busy =
        busyGroups()
            .filter(g -> obstacle(g).isEmpty() && plan.hasLasted(g, LoadBalancer.SLOTS_AFTER))
            .boxed()
            .toList();
    int free = freeLanes;
    for (int i = 0; i < busy.size() && free > 0; i++) {
      int g = busy.get(i);
      boolean isExhausted =
          loads.laneBusy(g) > EXHAUSTED * plan.placementLimits.thresholds().laneBusy();
      int more = isExhausted ? Math.min(PARTS_MAX - 1, Math.ceilDiv(free, busy.size() - i)) : 1;
      free -= split(g, divide(loads.ranges(g), more + 1), false, ring, places, loads.saturation(g));
    }
    splitAt = added.isEmpty() ? 0 : capacity;
    for (int g : splittable().toArray()) {
      long size = plan.space.size(g);
      if (size > count.bytesMax() && !split.contains(layout.groupId(g))) {
        int parts = Math.clamp(Math.ceilDiv(size, count.bytesMax() * 3 / 4 + 1), 2, PARTS_MAX);
        String why =
            "group "
                + layout.groupId(g)
                + " holds "
                + (size >> 20)
                + " MiB, more than placement.group-bytes-max";
        split(
            g,
            divide(SlotRange.of(plan.space.sizeQuantiles(g)), parts),
            isPacked,
            ring,
            places,
            why);
      }
    }
    if (!added.isEmpty()) {
      List<Integer> ids = added.stream().map(MapChange.AddGroup::group).toList();
      plan.reshape(
          ring.change(added),
          "split " + PlanBuilder.groups(split) + " into new " + PlanBuilder.groups(ids),
          reason);
    }
  }

  /** See {@link Sizing#splitAt}. */
  long splitAt() {
    return splitAt;
  }

  /** Why a busy group stays whole, after a semicolon; empty if there is no such group. */
  String explain() {
    return busyGroups()
        .filter(g -> PlacementOptions.hasAutoShards(layout.map) && !obstacle(g).isEmpty())
        .mapToObj(
            g -> "; group " + layout.groupId(g) + " is busy but not split, because " + obstacle(g))
        .findFirst()
        .orElse("");
  }

  private IntStream splittable() {
    return IntStream.range(0, layout.holders.length)
        .filter(g -> layout.groupId(g) != GroupInfo.META && layout.holders[g].length > 0)
        .filter(g -> !layout.groups.get(g).isLeaving() && layout.decides[g]);
  }

  /** The busiest group of each saturated lane. */
  private IntStream busyGroups() {
    TreeMap<Long, Integer> byLane = new TreeMap<>();
    for (int g : splittable().filter(loads::isSaturated).toArray()) {
      int node = layout.holders[g][0];
      byLane.merge(
          (long) node << 32 | plan.shares.lane(g, node),
          g,
          (a, b) -> loads.work(b) > loads.work(a) ? b : a);
    }
    return byLane.values().stream().mapToInt(Integer::intValue);
  }

  private String obstacle(int g) {
    if (capacity < HELPED * plan.load.past().splitAt()) {
      return "the last split did not raise the rate of commands";
    } else if (freeLanes == 0) {
      return "no other lane has time for it; add nodes or processors";
    }
    return divide(loads.ranges(g), 2).isEmpty()
        ? "its load is in one slot, or in commands without keys"
        : "";
  }

  /**
   * Divides the ranges into about equal parts, and returns all but the one that stays, which has
   * the heaviest range. Parts consist of adjacent ranges where possible.
   */
  private static List<List<SlotRange>> divide(List<SlotRange> ranges, int parts) {
    List<SlotRange> sorted = new ArrayList<>(ranges);
    sorted.sort(Comparator.comparingDouble(SlotRange::share).reversed());
    List<List<SlotRange>> all = new ArrayList<>();
    // Work without a slot stays with the group.
    double share = 1 - share(ranges);
    double left = 1;
    List<SlotRange> part = new ArrayList<>();
    for (SlotRange range : sorted) {
      if (share > 0.001 && share + range.share() / 2 > left / (parts - all.size())) {
        all.add(part);
        part = new ArrayList<>();
        left -= share;
        share = 0;
      }
      part.add(range);
      share += range.share();
    }
    all.add(part);
    List<List<SlotRange>> leaving = all.subList(1, all.size());
    return leaving.stream().mapToDouble(GroupSplits::share).sum() < SHARE_MIN ? List.of() : leaving;
  }

  private static double share(List<SlotRange> ranges) {
    return ranges.stream().mapToDouble(SlotRange::share).sum();
  }

  /** Returns how many of the parts have got a new group. */
  private int split(
      int g,
      List<List<SlotRange>> parts,
      boolean keepsLane,
      RingEdit ring,
      NewGroups places,
      String why) {
    int from = layout.groupId(g);
    int before = added.size();
    for (List<SlotRange> part : parts) {
      int slots = part.stream().mapToInt(range -> ring.count(from, range)).sum();
      if (slots == 0 || slots >= ring.count(from) || added.size() >= count.room()) {
        continue;
      }
      int id = nextId(g, keepsLane);
      places.takeFrom(g, (long) (share(part) * plan.space.size(g)), id);
      List<Integer> nodes = places.next(count.copies());
      if (nodes.isEmpty()) {
        break;
      }

      part.forEach(range -> ring.give(range, from, id));
      added.add(new MapChange.AddGroup(id, nodes));
    }
    if (added.size() > before) {
      split.add(from);
      reason = reason.isEmpty() ? why : reason;
    }
    return added.size() - before;
  }

  /** A group's ID decides its lane. IDs are not reused, so only their lower half is skipped. */
  private int nextId(int g, boolean keepsLane) {
    int next = added.isEmpty() ? layout.map.nextGroup() : added.getLast().group() + 1;
    if (!keepsLane || next > GroupInfo.ID_MAX / 2) {
      return next;
    }
    return next + Math.floorMod(layout.groupId(g) - next, plan.shares.lanes(layout.holders[g][0]));
  }
}
