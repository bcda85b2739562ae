package io.pontoon.node.placement;

import io.pontoon.common.topology.GroupInfo;
import java.util.Arrays;

/**
 * Which node should lead which group: each node its {@linkplain NodeShares share}, at most one
 * more.
 *
 * <p>A group may be led where it has a replica, so this is a matching between groups and nodes, and
 * paths make it as even as it can be. Only as many leads change as that takes. After a {@code
 * FAILOVER} nothing is evened out, because that would undo it; leaders still move off nodes that
 * are dead or leaving.
 *
 * <p>The meta group is not counted: leading it costs little, and it is one.
 */
final class LeaderBalancer {
  private LeaderBalancer() {}

  /** How many groups each node should lead. */
  static int[] count(ClusterLayout clusterLayout) {
    int[] leads = new int[clusterLayout.nodeIds.length];
    for (int g = 0; g < clusterLayout.holders.length; g++) {
      if (counts(clusterLayout, g)) {
        leads[clusterLayout.holders[g][0]]++;
      }
    }
    return leads;
  }

  private static boolean counts(ClusterLayout clusterLayout, int g) {
    return clusterLayout.groupId(g) != GroupInfo.META && clusterLayout.holders[g].length > 0;
  }

  /** The holder that can lead and leads the least; −1 when none can. */
  static int heir(ClusterLayout clusterLayout, int g, int[] leads) {
    int heir = -1;
    for (int holder : clusterLayout.holders[g]) {
      if (clusterLayout.takes[holder]
          && (heir < 0
              || leads[holder] < leads[heir]
              || leads[holder] == leads[heir] && holder < heir)) {
        heir = holder;
      }
    }
    return heir;
  }

  /** {@code evens}: whether leaders are spread, besides leaving nodes that cannot lead. */
  static void add(PlanBuilder planBuilder, boolean evens) {
    ClusterLayout clusterLayout = planBuilder.clusterLayout;
    int[] leads = count(clusterLayout);
    int[] headStarts = planBuilder.shares.leaderHeadStarts(planBuilder);
    Arrays.setAll(leads, node -> leads[node] + headStarts[node]);
    for (int g = 0; g < clusterLayout.holders.length && planBuilder.hasRoomForLeads(); g++) {
      if (clusterLayout.free[g] && !clusterLayout.takes[clusterLayout.holders[g][0]]) {
        int heir = heir(clusterLayout, g, leads);
        if (heir >= 0) {
          leads[clusterLayout.holders[g][0]] -= counts(clusterLayout, g) ? 1 : 0;
          leads[heir] += counts(clusterLayout, g) ? 1 : 0;
          planBuilder.lead(g, heir, planBuilder.whyUnfit(clusterLayout.holders[g][0]));
        }
      }
    }
    if (clusterLayout.map.ring().manualLeaders().isEmpty()) {
      intoLeaderZone(planBuilder, leads);
      if (evens) {
        even(planBuilder, leads);
      }
    }
  }

  private static void intoLeaderZone(PlanBuilder planBuilder, int[] leads) {
    ClusterLayout clusterLayout = planBuilder.clusterLayout;
    for (int g = 0; g < clusterLayout.holders.length && planBuilder.hasRoomForLeads(); g++) {
      if (clusterLayout.free[g]
          && counts(clusterLayout, g)
          && planBuilder.isOutsideLeaderZone(clusterLayout.holders[g][0])) {
        int heir = -1;
        for (int holder : clusterLayout.holders[g]) {
          if (planBuilder.mayLead(holder) && (heir < 0 || leads[holder] < leads[heir])) {
            heir = holder;
          }
        }
        if (heir >= 0) {
          leads[clusterLayout.holders[g][0]]--;
          leads[heir]++;
          planBuilder.lead(g, heir, "it is in the preferred zone");
        }
      }
    }
  }

  private static void even(PlanBuilder planBuilder, int[] leads) {
    ClusterLayout clusterLayout = planBuilder.clusterLayout;
    int[][] led = led(clusterLayout, count(clusterLayout));
    boolean[] full = new boolean[leads.length];
    boolean[] mayLead = new boolean[leads.length];
    for (int node = 0; node < mayLead.length; node++) {
      mayLead[node] = planBuilder.mayLead(node);
    }
    BalancingPaths.Edges edges =
        (node, search) -> {
          for (int g : led[node]) {
            for (int holder : clusterLayout.holders[g]) {
              if (clusterLayout.free[g] && mayLead[holder]) {
                search.reach(holder, node);
              }
            }
          }
        };
    while (planBuilder.hasRoomForLeads()) {
      int[] path = BalancingPaths.find(leads, mayLead, full, edges);
      if (path == null) {
        return;
      }
      // From its end, so that a path for which there is no room is at least a shorter one then.
      for (int i = path.length - 1; i > 0 && planBuilder.hasRoomForLeads(); i--) {
        pass(planBuilder, led[path[i - 1]], path[i], path[path.length - 1]);
        leads[path[i - 1]]--;
        leads[path[i]]++;
      }
    }
  }

  private static void pass(PlanBuilder planBuilder, int[] led, int to, int end) {
    for (int g : led) {
      if (planBuilder.clusterLayout.free[g] && planBuilder.clusterLayout.holds(g, to)) {
        planBuilder.lead(
            g,
            to,
            "node "
                + planBuilder.clusterLayout.nodeIds[end]
                + " leads less than its share of the groups");
        return;
      }
    }
    throw new IllegalStateException("a path without a group to pass along it");
  }

  /** The groups that each node should lead as the plan begins. */
  private static int[][] led(ClusterLayout clusterLayout, int[] leads) {
    int[][] led = new int[leads.length][];
    int[] at = new int[leads.length];
    for (int node = 0; node < leads.length; node++) {
      led[node] = new int[leads[node]];
    }
    for (int g = 0; g < clusterLayout.holders.length; g++) {
      if (counts(clusterLayout, g)) {
        int node = clusterLayout.holders[g][0];
        led[node][at[node]++] = g;
      }
    }
    return led;
  }
}
