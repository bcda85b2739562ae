package io.pontoon.node.placement;

import io.pontoon.common.topology.GroupInfo;
import java.util.Arrays;

/**
 * Replicas that could stay, but had better be elsewhere: first so that each group is spread over
 * the zones as evenly as there are nodes for it, then so that all nodes hold their {@linkplain
 * NodeShares shares}, or one more.
 *
 * <p>For the second a replica may go to another node of its zone, or to a zone where its group has
 * fewer: neither makes a group less spread. Which of a node's replicas goes is decided by what it
 * costs: rather one that does not lead, then one that goes from a crowded lane to an empty one,
 * then a small one.
 */
final class ReplicaBalancer {
  private final PlanBuilder planBuilder;
  private final ClusterLayout clusterLayout;
  private final int[] counts;
  private boolean done = true;

  private ReplicaBalancer(PlanBuilder planBuilder) {
    this.planBuilder = planBuilder;
    clusterLayout = planBuilder.clusterLayout;
    counts = new int[clusterLayout.zoneCount];
  }

  /**
   * @return whether nothing has been left for later
   */
  static boolean add(PlanBuilder planBuilder) {
    ReplicaBalancer replicaBalancer = new ReplicaBalancer(planBuilder);
    replicaBalancer.overZones();
    if (replicaBalancer.done) {
      replicaBalancer.overNodes();
    }
    return replicaBalancer.done;
  }

  private void overZones() {
    if (clusterLayout.zoneCount < 2) {
      return;
    }
    for (int g = 0; g < clusterLayout.holders.length; g++) {
      // Where somebody has to go anyway and cannot yet, the zones are looked at when it has gone.
      if (clusterLayout.free[g] && isFit(g)) {
        overZones(g);
        intoLeaderZone(g);
        if (!done && !planBuilder.hasRoomForReplicas()) {
          return;
        }
      }
    }
  }

  private boolean isFit(int g) {
    for (int holder : clusterLayout.holders[g]) {
      if (clusterLayout.unfit[holder]) {
        return false;
      }
    }
    return true;
  }

  private void overZones(int g) {
    clusterLayout.countZones(g, -1, counts);
    int emptiest = -1;
    int fullest = 0;
    for (int zone = 0; zone < counts.length; zone++) {
      // Nobody is dead but not unfit while this runs, so all holders are takers.
      if (clusterLayout.takers[zone] > counts[zone]
          && (emptiest < 0 || counts[zone] < counts[emptiest])) {
        emptiest = zone;
      }
      fullest = counts[zone] > counts[fullest] ? zone : fullest;
    }
    if (emptiest < 0 || counts[fullest] < counts[emptiest] + 2) {
      return;
    }
    int from = -1;
    for (int holder : clusterLayout.holders[g]) {
      if (counts[clusterLayout.zones[holder]] == counts[fullest]
          && (from < 0 || clusterLayout.load[holder] >= clusterLayout.load[from])) {
        from = holder;
      }
    }
    spread(g, from, counts[emptiest]);
  }

  /** With more zones than replicas, a group may have none where it should be led. */
  private void intoLeaderZone(int g) {
    int zone = clusterLayout.leaderZone;
    if (zone < 0
        || counts[zone] > 0
        || !clusterLayout.free[g]
        || clusterLayout.groupId(g) == GroupInfo.META) {
      return;
    }
    int from = clusterLayout.holders[g][clusterLayout.holders[g].length - 1];
    int to = -1;
    for (int node = 0; node < clusterLayout.takes.length; node++) {
      if (clusterLayout.zones[node] == zone
          && planBuilder.mayMove(g, from, node)
          && (to < 0 || clusterLayout.load[node] < clusterLayout.load[to])) {
        to = node;
      }
    }
    if (to >= 0) {
      planBuilder.move(g, from, to, "the group has no replica in the preferred zone");
    }
  }

  /** Moves a replica to a node with room in one of the zones that have so many of its group. */
  private void spread(int g, int from, int replicas) {
    int to = -1;
    int emptiest = -1;
    boolean anyFits = false;
    for (int node = 0; node < clusterLayout.takes.length; node++) {
      if (clusterLayout.takes[node]
          && counts[clusterLayout.zones[node]] == replicas
          && !clusterLayout.holds(g, node)) {
        emptiest = planBuilder.space.emptier(emptiest, node);
        boolean fits = planBuilder.space.fitsReplica(g, node);
        anyFits |= fits;
        if (fits
            && !planBuilder.isFull(node)
            && (to < 0 || clusterLayout.load[node] < clusterLayout.load[to])) {
          to = node;
        }
      }
    }
    if (!anyFits) {
      planBuilder.blockReplica(g, emptiest);
    } else if (to < 0 || !planBuilder.hasRoomForReplicas()) {
      done = false;
    } else {
      planBuilder.move(g, from, to, "the group has too many replicas in one zone");
    }
  }

  private void overNodes() {
    if (isEven()) {
      return;
    }
    Held held = new Held(clusterLayout, planBuilder.space);
    while (true) {
      boolean[] full = new boolean[clusterLayout.takes.length];
      for (int node = 0; node < full.length; node++) {
        full[node] = planBuilder.isFull(node);
      }
      int[] path = BalancingPaths.find(clusterLayout.load, clusterLayout.takes, full, held);
      if (path == null) {
        return;
      }
      boolean moved = false;
      for (int i = path.length - 1; i > 0; i--) {
        int g =
            planBuilder.hasRoomForReplicas() && !full[path[i]]
                ? pass(held, path[i - 1], path[i])
                : -1;
        if (g < 0) {
          break;
        }
        planBuilder.move(
            g,
            path[i - 1],
            path[i],
            "node "
                + clusterLayout.nodeIds[path[path.length - 1]]
                + " holds less than its share of the replicas");
        moved = true;
      }
      if (!moved) {
        done = false;
        return;
      }
    }
  }

  private boolean isEven() {
    int most = 0;
    int least = Integer.MAX_VALUE;
    for (int node = 0; node < clusterLayout.takes.length; node++) {
      if (clusterLayout.takes[node]) {
        most = Math.max(most, clusterLayout.load[node]);
        least = Math.min(least, clusterLayout.load[node]);
      }
    }
    return most - least <= 1;
  }

  /** The group whose replica goes; −1 when a step before has left none. */
  private int pass(Held held, int from, int to) {
    int chosen = -1;
    long least = 0;
    for (int g : held.groups[from]) {
      if (held.mayGo(g, from, to)) {
        long cost = cost(g, from, to);
        if (chosen < 0 || cost < least) {
          chosen = g;
          least = cost;
        }
      }
    }
    return chosen;
  }

  private long cost(int g, int from, int to) {
    long bytes = Math.clamp(planBuilder.load.bytes(clusterLayout.groupId(g)), 0, 1L << 47);
    int crowding = planBuilder.shares.crowding(g, to) - planBuilder.shares.crowding(g, from);
    long lanes = (long) (Math.clamp(crowding, -2048, 2047) + 2048) << 48;
    boolean leads = clusterLayout.holders[g][0] == from;
    return (clusterLayout.groupId(g) == GroupInfo.META ? 1L << 62 : leads ? 1L << 61 : 0)
        + lanes
        + bytes;
  }

  /** What each node holds as the plan begins, and where that could be. */
  private static final class Held implements BalancingPaths.Edges {
    final int[][] groups;

    private final ClusterLayout clusterLayout;
    private final NodeSpace space;
    private final int[][] nodesOfZone;

    Held(ClusterLayout clusterLayout, NodeSpace space) {
      this.space = space;
      this.clusterLayout = clusterLayout;
      groups = new int[clusterLayout.takes.length][];
      int[] at = new int[groups.length];
      for (int[] holders : clusterLayout.holders) {
        for (int holder : holders) {
          at[holder]++;
        }
      }
      for (int node = 0; node < groups.length; node++) {
        groups[node] = new int[at[node]];
      }
      for (int g = clusterLayout.holders.length - 1; g >= 0; g--) {
        for (int holder : clusterLayout.holders[g]) {
          groups[holder][--at[holder]] = g;
        }
      }
      int[] sizes = new int[clusterLayout.zoneCount];
      for (int zone : clusterLayout.zones) {
        sizes[zone]++;
      }
      nodesOfZone = new int[clusterLayout.zoneCount][];
      for (int zone = 0; zone < sizes.length; zone++) {
        nodesOfZone[zone] = new int[sizes[zone]];
      }
      Arrays.fill(sizes, 0);
      for (int node = 0; node < clusterLayout.zones.length; node++) {
        int zone = clusterLayout.zones[node];
        nodesOfZone[zone][sizes[zone]++] = node;
      }
    }

    /** All nodes of a zone are asked about the same few groups: the first fits almost any. */
    @Override
    public void from(int node, BalancingPaths.Search search) {
      for (int zone = 0; zone < nodesOfZone.length; zone++) {
        int[] candidates = mayGoTo(node, zone);
        for (int i = 0; i < nodesOfZone[zone].length && candidates.length > 0; i++) {
          int to = nodesOfZone[zone][i];
          if (clusterLayout.takes[to] && search.isNew(to) && anyFits(candidates, node, to)) {
            search.reach(to, node);
          }
        }
      }
    }

    private boolean anyFits(int[] candidates, int from, int to) {
      for (int g : candidates) {
        if (!clusterLayout.holds(g, to) && space.fitsForBalance(g, from, to)) {
          return true;
        }
      }
      return false;
    }

    private int[] mayGoTo(int node, int zone) {
      int[] fitting = new int[groups[node].length];
      int count = 0;
      for (int g : groups[node]) {
        if (clusterLayout.free[g]
            && clusterLayout.mayChangeZone(g, clusterLayout.zones[node], zone)) {
          fitting[count++] = g;
        }
      }
      return Arrays.copyOf(fitting, count);
    }

    boolean mayGo(int g, int from, int to) {
      return clusterLayout.free[g]
          && !clusterLayout.holds(g, to)
          && clusterLayout.mayChangeZone(g, clusterLayout.zones[from], clusterLayout.zones[to])
          && space.fitsForBalance(g, from, to);
    }
  }
}
