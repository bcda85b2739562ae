package io.pontoon.node.placement;

import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Gives half of a group that is too large, or too busy for one lane, to a new group. */
@NullMarked
final class GroupSplits {
  /** A group is not split for less than this share, as when one slot makes up nearly all of it. */
  private static final double SHARE_MIN = 0.2;

  private final PlanBuilder plan;
  private final ClusterLayout layout;
  private final GroupLoads loads;
  private final GroupCount count;
  private final List<MapChange.AddGroup> added = new ArrayList<>();
  private final List<Integer> split = new ArrayList<>();
  private String reason = "";

  GroupSplits(PlanBuilder plan, GroupLoads loads, GroupCount count) {
    this.plan = plan;
    this.layout = plan.clusterLayout;
    this.loads = loads;
    this.count = count;
  }

  void add() {
    RingEdit ring = new RingEdit(layout.map.ring().wanted());
    NewGroups places = new NewGroups(plan);
    long bytesMax = plan.placementLimits.thresholds().groupBytesMax();
    for (int g = 0; g < layout.holders.length && added.size() < count.room(); g++) {
      if (layout.groups.get(g).isLeaving() || !layout.decides[g]) {
        continue;
      }
      if (loads.busy(g) >= GroupLoads.TOO_BUSY
          && loads.exceedsLane(g)
          && plan.hasLasted(g, LoadBalancer.SLOTS_AFTER)) {
        String why = "takes " + Math.round(100 * loads.busy(g)) + "% of a lane's time";
        split(g, loads.ranges(g), ring, places, why);
      } else if (plan.space.size(g) > bytesMax) {
        String why =
            "holds " + (plan.space.size(g) >> 20) + " MiB, more than placement.group-bytes-max";
        split(g, SlotRange.of(plan.space.sizeQuantiles(g)), ring, places, why);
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

  private void split(int g, List<SlotRange> ranges, RingEdit ring, NewGroups places, String why) {
    int from = layout.groupId(g);
    List<SlotRange> candidates = new ArrayList<>(ranges.reversed());
    candidates.sort(Comparator.comparingDouble(SlotRange::share).reversed());
    List<SlotRange> half = new ArrayList<>();
    double share = 0;
    int slots = 0;
    for (SlotRange range : candidates) {
      int its = ring.count(from, range);
      if (share + range.share() <= 0.5 && its > 0 && slots + its < ring.count(from)) {
        half.add(range);
        share += range.share();
        slots += its;
      }
    }
    if (share < SHARE_MIN) {
      return;
    }
    places.takeFrom(g, (long) (share * plan.space.size(g)));
    List<Integer> nodes = places.next(count.copies());
    if (!nodes.isEmpty()) {
      int id = layout.map.nextGroup() + added.size();
      half.forEach(range -> ring.give(range, from, id));
      added.add(new MapChange.AddGroup(id, nodes));
      split.add(from);
      reason = reason.isEmpty() ? "group " + from + " " + why : reason;
    }
  }
}
