package io.pontoon.node.placement;

import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import java.util.Arrays;

/**
 * Replicas that have to be elsewhere, and groups that have too few or too many. Of those that have
 * lost a replica, the ones that can lose the fewest more come first; then the others in order.
 *
 * <p>A group that cannot decide is left alone: nobody could carry a change out. A replica for which
 * there is no better place stays where it is, dead or not: a group does not become smaller by
 * accidents, only when it has more replicas than the cluster has active nodes for or than were
 * asked for.
 */
final class ReplicaRepair {
  private static final int NOT_URGENT = 1 << 16;

  private final PlanBuilder planBuilder;
  private final ClusterLayout clusterLayout;
  private final int replication;
  private final int active;
  private final int takers;
  private final int[] leads;
  private final int[] counts;
  private boolean done = true;

  private ReplicaRepair(PlanBuilder planBuilder) {
    this.planBuilder = planBuilder;
    clusterLayout = planBuilder.clusterLayout;
    replication = clusterLayout.map.ring().replication();
    active = (int) clusterLayout.map.nodes().stream().filter(node -> node.isActive()).count();
    int living = 0;
    for (boolean takes : clusterLayout.takes) {
      living += takes ? 1 : 0;
    }
    takers = living;
    leads = LeaderBalancer.count(clusterLayout);
    counts = new int[clusterLayout.zoneCount];
  }

  /**
   * @return whether nothing has been left for later
   */
  static boolean add(PlanBuilder planBuilder) {
    ReplicaRepair replicaRepair = new ReplicaRepair(planBuilder);
    for (int g : replicaRepair.inNeed()) {
      replicaRepair.repair(g);
      if (!replicaRepair.done
          && !planBuilder.hasRoomForReplicas()
          && !planBuilder.hasRoomForLeads()) {
        break;
      }
    }
    return replicaRepair.done;
  }

  private int[] inNeed() {
    long[] keys = new long[clusterLayout.holders.length];
    int count = 0;
    for (int g = 0; g < keys.length; g++) {
      if (stranded(g) >= 0) {
        keys[count++] = (long) clusterLayout.margins[g] << 32 | g;
      } else if (clusterLayout.free[g]) {
        int lost = 0;
        int unfit = 0;
        for (int holder : clusterLayout.holders[g]) {
          lost += clusterLayout.lost[holder] ? 1 : 0;
          unfit += clusterLayout.unfit[holder] ? 1 : 0;
        }
        int replicas = clusterLayout.holders[g].length;
        if (unfit > 0 || isTooMany(replicas) || isTooFew(replicas)) {
          keys[count++] = (long) (lost > 0 ? clusterLayout.margins[g] : NOT_URGENT) << 32 | g;
        }
      }
    }
    Arrays.sort(keys, 0, count);
    int[] groups = new int[count];
    for (int i = 0; i < count; i++) {
      groups[i] = (int) keys[i];
    }
    return groups;
  }

  /** The node of a joining replica that will never arrive there; -1 if there is none. */
  private int stranded(int g) {
    if (clusterLayout.stranded[g] >= 0 || clusterLayout.free[g] || !clusterLayout.decides[g]) {
      return clusterLayout.stranded[g];
    }
    for (GroupInfo.ReplicaInfo replica : clusterLayout.groups.get(g).replicas()) {
      int node = clusterLayout.node(replica.node());
      if (replica.role() == GroupInfo.Role.JOINING
          && node >= 0
          && planBuilder.space.cannotArrive(g, node)) {
        return node;
      }
    }
    return -1;
  }

  private boolean isTooMany(int replicas) {
    return replicas > Math.max(1, Math.min(replication, active));
  }

  private boolean isTooFew(int replicas) {
    return replicas < Math.min(replication, takers);
  }

  private void repair(int g) {
    if (!clusterLayout.free[g]) {
      int stranded = stranded(g); // an earlier step of this plan may have made room there
      if (stranded >= 0 && !cancel(g)) {
        put(g, stranded);
      }
      return;
    }
    int first = clusterLayout.holders[g][0];
    int heir =
        clusterLayout.unfit[first] && !clusterLayout.lost[first]
            ? LeaderBalancer.heir(clusterLayout, g, leads)
            : -1;
    if (heir >= 0) {
      giveLead(g, first, heir);
      return;
    }
    if (!done && !planBuilder.hasRoomForReplicas()) {
      return;
    }
    if (isTooMany(clusterLayout.holders[g].length)) {
      shrink(g);
      return;
    }
    int unfit = worst(g);
    if (unfit < 0 || !put(g, unfit)) {
      if (isTooFew(clusterLayout.holders[g].length)) {
        put(g, -1);
      }
    }
  }

  /** Takes back a move to a lost node if no other node can take the replica; returns whether. */
  private boolean cancel(int g) {
    int lost = clusterLayout.stranded[g];
    if (lost < 0
        || clusterLayout.map.version() < ClusterVersion.CANCELLED_MOVES
        || leastCrowded(g, lost, true) >= 0) {
      return false;
    }
    GroupInfo group = clusterLayout.groups.get(g);
    int lostId = clusterLayout.nodeIds[lost];
    if (group.growsOnlyTo(lostId)) {
      planBuilder.cancelGrowth(g, lost);
      return true;
    }
    for (GroupInfo.ReplicaInfo former : group.replicas()) {
      int node = clusterLayout.node(former.node());
      if (node >= 0
          && clusterLayout.isAlive(node)
          && group.mayMoveBack(group.replicaOn(lostId), former)) {
        if (planBuilder.hasRoomForReplicas() && !planBuilder.isFull(node)) {
          planBuilder.moveBack(g, lost, node);
        } else {
          done = false;
        }
        return true;
      }
    }
    return false;
  }

  private void giveLead(int g, int from, int to) {
    if (!planBuilder.hasRoomForLeads()) {
      done = false;
      return;
    }
    planBuilder.lead(g, to, planBuilder.whyUnfit(from));
    if (g != clusterLayout.group(0)) {
      leads[from]--;
      leads[to]++;
    }
  }

  /** Who has to go first: a lost one, then one that does not lead; −1 when all may stay. */
  private int worst(int g) {
    int worst = -1;
    for (int i = clusterLayout.holders[g].length - 1; i >= 0; i--) {
      int holder = clusterLayout.holders[g][i];
      if (clusterLayout.unfit[holder]
          && (worst < 0 || clusterLayout.lost[holder] && !clusterLayout.lost[worst])) {
        worst = holder;
      }
    }
    return worst;
  }

  /** Puts a replica on the best node, in place of that on {@code from}, or of none. */
  private boolean put(int g, int from) {
    int widest = leastCrowded(g, from, false);
    if (widest < 0) {
      if (from >= 0 && !clusterLayout.unfit[from]) {
        planBuilder.blockReplica(g, from);
      }
      return false;
    }
    int zones = leastCrowded(g, from, true);
    // A copy in a crowded zone is better than none, but worse than a live one that can stay.
    boolean canStay = from >= 0 && clusterLayout.free[g] && clusterLayout.isAlive(from);
    if (zones < 0 || (zones > widest && canStay)) {
      planBuilder.blockReplica(g, emptiest(g, widest));
      return true;
    }
    int best = -1;
    for (int node = 0; node < clusterLayout.takes.length; node++) {
      if (clusterLayout.canTake(g, node)
          && counts[clusterLayout.zones[node]] == zones
          && !planBuilder.isFull(node)
          && planBuilder.space.fitsReplica(g, node)
          && (best < 0 || isEmptier(g, node, best))) {
        best = node;
      }
    }
    if (best < 0 || !planBuilder.hasRoomForReplicas()) {
      done = false;
    } else if (from < 0) {
      planBuilder.grow(g, best);
    } else {
      planBuilder.move(g, from, best, planBuilder.whyUnfit(from));
    }
    return true;
  }

  private boolean isEmptier(int g, int one, int other) {
    int more = clusterLayout.load[one] - clusterLayout.load[other];
    boolean hasLanes = planBuilder.shares.lanes(one) > 1;
    return more < 0
        || (more == 0
            && hasLanes
            && planBuilder.shares.crowding(g, one) < planBuilder.shares.crowding(g, other));
  }

  /**
   * How many replicas of the group stand in the zones where it has the fewest and where there is a
   * node for it, full or not: rather late than in a zone that is not the right one. −1 when there
   * is no node at all.
   */
  private int leastCrowded(int g, int from, boolean withRoom) {
    clusterLayout.countZones(g, from, counts);
    int least = -1;
    for (int node = 0; node < clusterLayout.takes.length; node++) {
      int here = counts[clusterLayout.zones[node]];
      if (clusterLayout.canTake(g, node)
          && (least < 0 || here < least)
          && (!withRoom || planBuilder.space.fitsReplica(g, node))) {
        least = here;
      }
    }
    return least;
  }

  /** The emptiest node that could take the group in the zones with so many of its replicas. */
  private int emptiest(int g, int replicas) {
    int emptiest = -1;
    for (int node = 0; node < clusterLayout.takes.length; node++) {
      if (clusterLayout.canTake(g, node) && counts[clusterLayout.zones[node]] == replicas) {
        emptiest = planBuilder.space.emptier(emptiest, node);
      }
    }
    return emptiest;
  }

  private void shrink(int g) {
    clusterLayout.countZones(g, -1, counts);
    int worst = -1;
    for (int i = clusterLayout.holders[g].length - 1; i >= 0; i--) {
      int holder = clusterLayout.holders[g][i];
      if (!clusterLayout.isAlive(holder) && !clusterLayout.unfit[holder]) {
        return; // it may be back in time, and who is too many looks different then
      }
      if (decidesWithout(g, holder) && (worst < 0 || isWorse(holder, worst))) {
        worst = holder;
      }
    }
    if (worst < 0) {
      return;
    }
    if (planBuilder.hasRoomForReplicas()) {
      planBuilder.shrink(g, worst);
    } else {
      done = false;
    }
  }

  private boolean decidesWithout(int g, int node) {
    int replicas = clusterLayout.holders[g].length;
    int living =
        clusterLayout.margins[g] + replicas / 2 + 1 - (clusterLayout.isAlive(node) ? 1 : 0);
    return living >= (replicas - 1) / 2 + 1;
  }

  private boolean isWorse(int one, int other) {
    if (clusterLayout.lost[one] != clusterLayout.lost[other]) {
      return clusterLayout.lost[one];
    }
    if (clusterLayout.unfit[one] != clusterLayout.unfit[other]) {
      return clusterLayout.unfit[one];
    }
    int crowd = counts[clusterLayout.zones[one]] - counts[clusterLayout.zones[other]];
    return crowd != 0 ? crowd > 0 : clusterLayout.load[one] > clusterLayout.load[other];
  }
}
