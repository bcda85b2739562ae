package io.pontoon.node.placement;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Gives parts of a group that is too large, or too busy for its lane, to new groups. */
@NullMarked
final class GroupSplits {
  /**
   * The smallest share of a group that is worth splitting off. The movable share can be lower, for
   * example if one slot makes up nearly all of the group.
   */
  private static final double SHARE_MIN = 0.2;

  /**
   * A lane whose utilization exceeds the busy threshold by this factor is fully saturated, so its
   * utilization no longer shows the real demand.
   */
  private static final double EXHAUSTED = 1.3;

  /**
   * The maximum number of parts in one split. It is high, because each round of splits moves slots
   * for half a minute.
   */
  private static final int PARTS_MAX = 12;

  /**
   * If a busy lane's leaders take less than this fraction of the busy threshold, its load comes
   * from followers, and its groups are not split.
   */
  private static final double LEADERS_MIN = 0.15;

  /**
   * A split counts as successful if the resulting groups can serve this multiple of the work that
   * was possible before.
   */
  private static final double HELPED = 1.1;

  private static final String NO_ROOM =
      "the nodes can hold no more replicas; raise memory.buffers-max or add nodes";

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final GroupLoads loads;
  private final GroupCount count;
  private final List<MapChange.AddGroup> added = new ArrayList<>();
  private final List<Integer> split = new ArrayList<>();

  /** For each group, why the nodes have no room for a part of it. */
  private final Map<Integer, String> refusals = new TreeMap<>();

  private String reason = "";
  private final int freeLanes;
  private Sizing.Split unproven;

  GroupSplits(PlanBuilder plan, GroupLoads loads, GroupCount count) {
    this.plan = plan;
    this.layout = plan.clusterLayout;
    this.loads = loads;
    this.count = count;
    freeLanes = loads.freeLanes();
    Sizing.Split past = plan.load.past().split();
    boolean hasHelped =
        plan.isMeasured() && loads.capacity(past.groups()) >= HELPED * past.capacity();
    unproven = hasHelped ? Sizing.Split.NONE : past;
  }

  void add() {
    RingEdit ring = new RingEdit(layout.map.ring().wanted());
    NewGroups places = new NewGroups(plan);
    boolean isPacked = layout.map.settings().hasPackedLeaders();
    relieveLanes(ring, places);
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

  private void relieveLanes(RingEdit ring, NewGroups places) {
    List<List<Integer>> lanes =
        busyLanes().stream()
            .map(groups ->
                groups.stream()
                    .filter(
                        g -> obstacle(g).isEmpty() && plan.hasLasted(g, LoadBalancer.SLOTS_AFTER))
                    .toList())
            .filter(groups -> !groups.isEmpty())
            .toList();
    int free = freeLanes;
    for (int i = 0; i < lanes.size() && free > 0; i++) {
      int g = lanes.get(i).getFirst();
      if (!isMainLoad(g)) {
        moveHalf(lanes.get(i), ring, places);
        free--;
        continue;
      }
      boolean isExhausted =
          loads.laneBusy(g) > EXHAUSTED * plan.placementLimits.thresholds().laneBusy();
      int more = isExhausted ? Math.min(PARTS_MAX - 1, Math.ceilDiv(free, lanes.size() - i)) : 1;
      free -= split(g, divide(loads.ranges(g), more + 1), false, ring, places, loads.saturation(g));
    }
    if (!added.isEmpty()) {
      Set<Integer> groups = new TreeSet<>(unproven.groups());
      groups.addAll(split);
      added.forEach(group -> groups.add(group.group()));
      unproven = new Sizing.Split(groups, loads.capacity(groups));
    }
  }

  /**
   * Moves half of the load away from a lane that leads many groups. A group cannot change its lane,
   * so its slots move instead. Each chosen group keeps its busiest slot range, and gives the other
   * ranges to a new group. The small groups that remain are merged later.
   */
  private void moveHalf(List<Integer> groups, RingEdit ring, NewGroups places) {
    double left = loads.leadersBusy(groups.getFirst()) / 2;
    for (int g : groups) {
      List<SlotRange> part = heaviestFirst(loads.ranges(g)).stream().skip(1).toList();
      double time = share(part) * loads.busy(g);
      if (time / 2 < left && time > 0) {
        left -= time * split(g, List.of(part), false, ring, places, loads.saturation(g));
      }
    }
  }

  /** See {@link Sizing#split}. */
  Sizing.Split unproven() {
    return unproven;
  }

  /**
   * Explains why a busy or large group is not split. The text starts with a semicolon, and is empty
   * if there is no such group.
   */
  String explain() {
    if (!PlacementOptions.hasAutoShards(layout.map)) {
      return "";
    }
    Stream<String> busy =
        busyLanes().stream()
            .filter(groups -> groups.stream().noneMatch(g -> obstacle(g).isEmpty()))
            .map(groups -> notSplit(groups.getFirst(), "busy", obstacle(groups.getFirst())));
    Stream<String> large =
        splittable()
            .filter(g -> plan.space.size(g) > count.bytesMax() && !sizeObstacle(g).isEmpty())
            .mapToObj(g -> notSplit(g, "large", sizeObstacle(g)));
    return Stream.concat(busy, large).findFirst().orElse("");
  }

  private String notSplit(int g, String state, String why) {
    return "; group " + layout.groupId(g) + " is " + state + " but not split, because " + why;
  }

  private IntStream splittable() {
    return IntStream.range(0, layout.holders.length)
        .filter(g -> layout.groupId(g) != GroupInfo.META && layout.holders[g].length > 0)
        .filter(g -> !layout.groups.get(g).isLeaving() && layout.decides[g]);
  }

  /**
   * Lists the groups that each saturated lane leads, busiest first. If one group has half of a
   * lane's load, only that group is listed.
   */
  private List<List<Integer>> busyLanes() {
    TreeMap<Long, List<Integer>> byLane = new TreeMap<>();
    for (int g : splittable().filter(loads::isSaturated).toArray()) {
      int node = layout.holders[g][0];
      byLane
          .computeIfAbsent((long) node << 32 | plan.shares.lane(g, node), _ -> new ArrayList<>())
          .add(g);
    }
    byLane.values().forEach(groups -> groups.sort(Comparator.comparingLong(g -> -loads.work(g))));
    return byLane.values().stream()
        .map(groups -> isMainLoad(groups.getFirst()) ? groups.subList(0, 1) : groups)
        .toList();
  }

  private boolean isMainLoad(int g) {
    return 2 * loads.busy(g) >= loads.leadersBusy(g);
  }

  private String sizeObstacle(int g) {
    List<SlotRange> ranges = SlotRange.of(plan.space.sizeQuantiles(g));
    if (!ranges.isEmpty() && divide(ranges, 2).isEmpty()) {
      return "its data is in one slot";
    }
    return count.room() == 0 ? NO_ROOM : refusals.getOrDefault(g, "");
  }

  private String obstacle(int g) {
    if (loads.leadersBusy(g) < LEADERS_MIN * plan.placementLimits.thresholds().laneBusy()) {
      return "its lane is busy with followers of other groups";
    } else if (count.room() == 0) {
      return NO_ROOM;
    } else if (unproven.groups().contains(layout.groupId(g))) {
      return "the last split did not raise its capacity";
    } else if (freeLanes == 0) {
      return "no other lane has time for it; add nodes or processors";
    }
    return divide(loads.ranges(g), 2).isEmpty()
        ? "its load is in one slot, or in commands without keys"
        : "";
  }

  /**
   * Divides a group's slot ranges into parts of about equal weight, and returns the parts for new
   * groups. The part with the heaviest range stays, and is not returned. Parts consist of adjacent
   * ranges where possible.
   */
  private static List<List<SlotRange>> divide(List<SlotRange> ranges, int parts) {

    List<List<SlotRange>> all = new ArrayList<>();
    // The work of commands without a key stays with the group.
    double share = 1 - share(ranges);
    double left = 1;
    List<SlotRange> part = new ArrayList<>();
    for (SlotRange range : heaviestFirst(ranges)) {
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

  private static List<SlotRange> heaviestFirst(List<SlotRange> ranges) {
    return ranges.stream().sorted(Comparator.comparingDouble(SlotRange::share).reversed()).toList();
  }

  private static double share(List<SlotRange> ranges) {
    return ranges.stream().mapToDouble(SlotRange::share).sum();
  }

  /** Returns how many of the parts were given a new group. */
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
        refusals.put(g, places.refusal());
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

  /**
   * Chooses a new group's ID. The ID determines the group's lane, so some IDs may be skipped to
   * reach a better lane. IDs are never reused, so skipping stops once half of all IDs are used up.
   */
  private int nextId(int g, boolean keepsLane) {
    int next = added.isEmpty() ? layout.map.nextGroup() : added.getLast().group() + 1;
    int lanes = plan.shares.lanes(layout.holders[g][0]);
    if (next > GroupInfo.ID_MAX / 2) {
      return next;
    } else if (keepsLane) {
      return next + Math.floorMod(layout.groupId(g) - next, lanes);
    }
    // Avoid a lane that is saturated on every node, as followers also execute the writes.
    return IntStream.range(next, next + lanes)
        .filter(id -> !loads.isSaturatedEverywhere(id, g))
        .findFirst()
        .orElse(next);
  }
}
