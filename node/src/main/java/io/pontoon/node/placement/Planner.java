package io.pontoon.node.placement;

import io.pontoon.common.topology.ClusterMap;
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
 *   <li>repairs: replicas of nodes that are lost or leaving, groups with too few or too many;
 *   <li>replicas spread over zones, then evenly over nodes;
 *   <li>leads, evenly over nodes.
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
    boolean repaired = ReplicaRepair.add(planBuilder);
    if (repaired && !clusterLayout.awaitsSomebody && ReplicaBalancer.add(planBuilder)) {
      LeaderBalancer.add(planBuilder);
    }
    SlotRebalancer slotRebalancer = new SlotRebalancer(planBuilder);
    if (map.ring().rebalancing()) {
      slotRebalancer.send(map.ring().targets().toArray());
    }
    slotRebalancer.forgetEmpty();
    return planBuilder.build();
  }
}
