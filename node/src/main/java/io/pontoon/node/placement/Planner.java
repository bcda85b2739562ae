package io.pontoon.node.placement;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import java.util.List;

/**
 * What the leader of the meta group asks of the map so that everything comes to be where it should:
 * the same map, liveness and load give the same plan. It is made anew each time from what is, so a
 * plan that was lost, or carried out in part, costs nothing but time; when all is as it should be,
 * it is empty.
 *
 * <p>In this order, and the later only when nothing of the earlier has been left for later, since
 * it would otherwise have to be done twice:
 *
 * <ol>
 *   <li>the {@linkplain GroupCount number of groups};
 *   <li>repairs: replicas of nodes that are lost or leaving, groups with too few or too many;
 *   <li>replicas spread over zones, then evenly over nodes;
 *   <li>leads, {@linkplain LeaderPacking on one node} or evenly over nodes;
 *   <li>while no slot moves: lanes, {@linkplain LoadBalancer load}, {@linkplain GroupSplits splits}
 *       and {@linkplain ReplicaExchange bytes}.
 * </ol>
 *
 * <p>While an active node is dead and may yet be back in time, nothing is evened out. If its place
 * counted as taken, replicas might be sent to it that cannot arrive; if not, others would be given
 * its share, and all of that would be undone when it is back. Waiting costs little, as it either
 * returns or is given up within {@link PlacementLimits#deadAfterMillis}.
 *
 * <p>Slots set out independently of all that. No replica or slot goes to a node that has no room
 * for it; see {@link NodeSpace}.
 */
public final class Planner {
  /**
   * Changes to be applied to this map in this order; {@link MapChange#apply} refuses none of them.
   */
  public List<MapChange> plan(
      ClusterMap map, Liveness liveness, Load load, PlacementLimits placementLimits) {
    return decide(map, liveness, load, placementLimits).changes();
  }

  /** The changes of {@link #plan}, and what is left out because it fits nowhere. */
  public Plan decide(
      ClusterMap map, Liveness liveness, Load load, PlacementLimits placementLimits) {
    ClusterLayout clusterLayout = new ClusterLayout(map, liveness, placementLimits);
    PlanBuilder planBuilder = new PlanBuilder(clusterLayout, load, placementLimits);
    boolean isComplete = !clusterLayout.awaitsSomebody && planBuilder.shares.areKnown();
    boolean mayReshape =
        isComplete && map.ring().rebalancing() && !map.rules().change().isInProgress();
    GroupLoads loads = new GroupLoads(planBuilder);
    List<Integer> overloaded = loads.overloadedGroups();
    List<Plan.HotSlot> hotSlots = loads.hotSlots();
    GroupCount count = new GroupCount(planBuilder, loads);
    GroupSplits splits = new GroupSplits(planBuilder, loads, count);
    LeaderPacking packing = new LeaderPacking(planBuilder, loads);
    if (mayReshape && PlacementOptions.hasAutoShards(map)) {
      count.adjust();
    }
    boolean repaired = ReplicaRepair.add(planBuilder);
    if (repaired
        && !clusterLayout.awaitsSomebody
        && !planBuilder.isReshaped()
        && !planBuilder.shares.areAwaited()
        && ReplicaBalancer.add(planBuilder)) {
      new LoadZone(planBuilder, loads).decide(mayReshape);
      packing.decide(mayReshape);
      if (packing.isPacked()) {
        packing.gather();
      }
      LeaderBalancer.add(planBuilder, !packing.isPacked());
      if (mayReshape
          && planBuilder.isEmpty()
          && clusterLayout.changing == 0
          && load.restMillis() > 0) {
        refine(planBuilder, loads, splits);
      }
    }
    SlotRebalancer slotRebalancer = new SlotRebalancer(planBuilder);
    if (!planBuilder.isReshaped()) {
      slotRebalancer.send();
    }
    slotRebalancer.forgetEmpty();
    int surplus = isComplete ? count.surplus() : Sizing.UNKNOWN;
    Sizing sizing =
        new Sizing(
            isComplete && packing.isQuiet(),
            surplus,
            splits.unproven(),
            count.explain(surplus) + splits.explain(),
            packing.explain());
    return planBuilder.build(overloaded, hotSlots, sizing);
  }

  /** Takes the first step that finds something to do. No step undoes an earlier one. */
  private static void refine(PlanBuilder plan, GroupLoads loads, GroupSplits splits) {
    ClusterMap map = plan.clusterLayout.map;
    boolean isMeasured = plan.isMeasured();
    boolean isAutomatic = map.ring().manualLeaders().isEmpty();
    boolean mayMoveLeaders = isAutomatic && !map.settings().hasPackedLeaders();
    boolean mayExchange = isAutomatic && map.groups().stream().noneMatch(GroupInfo::isLeaving);
    LeaderExchange leaders = new LeaderExchange(plan);
    LoadBalancer balancer = new LoadBalancer(plan, loads, leaders);
    step(plan, mayMoveLeaders, leaders::spreadOverLanes);
    step(plan, mayMoveLeaders, balancer::moveLeaders);
    step(plan, mayMoveLeaders, balancer::moveReplicas);
    step(plan, isMeasured && PlacementOptions.hasAutoShards(map), splits::add);
    step(plan, isMeasured && mayMoveLeaders, balancer::moveSlots);
    step(plan, mayExchange && mayMoveLeaders, () -> new ReplicaExchange(plan).evenLanes());
    step(plan, isMeasured && mayExchange, () -> new ReplicaExchange(plan).evenBytes());
  }

  private static void step(PlanBuilder plan, boolean allowed, Runnable step) {
    if (allowed && plan.isEmpty()) {
      step.run();
    }
  }
}
