package io.pontoon.node.placement;

import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.List;

/**
 * A plan while it is made: the changes so far, and how much there is still room for. No group is
 * changed twice in one plan.
 */
final class PlanBuilder {
  final ClusterLayout clusterLayout;
  final Load load;
  final NodeSpace space;
  final PlacementLimits placementLimits;

  private final List<MapChange> changes = new ArrayList<>();
  private int leadMoves;
  private int blockedReplicas;
  private int blockedSlots;
  private String reason = "";

  PlanBuilder(ClusterLayout clusterLayout, Load load, PlacementLimits placementLimits) {
    this.clusterLayout = clusterLayout;
    this.load = load;
    this.placementLimits = placementLimits;
    space = new NodeSpace(clusterLayout, load);
    leadMoves = handingOver();
  }

  /** Groups that are led by another than should lead them, although that one is there. */
  private int handingOver() {
    int count = 0;
    for (int g = 0; g < clusterLayout.holders.length; g++) {
      int leader = clusterLayout.node(load.leader(clusterLayout.groupId(g)));
      if (leader >= 0 && clusterLayout.free[g]) {
        int first = clusterLayout.holders[g][0];
        count +=
            leader != first && clusterLayout.isAlive(first) && space.isFitToLead(first) ? 1 : 0;
      }
    }
    return count;
  }

  Plan build() {
    return new Plan(List.copyOf(changes), new Plan.Blocked(blockedReplicas, blockedSlots, reason));
  }

  /** A replica of this group has to be placed, and does not fit even on this node. */
  void blockReplica(int g, int node) {
    blockedReplicas++;
    if (reason.isEmpty()) {
      reason =
          "no room for a replica of group "
              + clusterLayout.groupId(g)
              + ": "
              + space.whyNoReplica(g, node);
    }
  }

  /** A slot of so many bytes has to move to this group, and does not fit on this node. */
  void blockSlot(int g, int node, long bytes) {
    blockedSlots++;
    if (reason.isEmpty()) {
      reason =
          "no room for more slots in group "
              + clusterLayout.groupId(g)
              + ": "
              + space.whyNot(node, bytes);
    }
  }

  /** Whether a node may be given leaderships. */
  boolean mayLead(int node) {
    return clusterLayout.takes[node] && space.isFitToLead(node);
  }

  void add(MapChange change) {
    changes.add(change);
  }

  boolean hasRoomForReplicas() {
    return clusterLayout.changing < placementLimits.replicaMoves();
  }

  boolean hasRoomForLeads() {
    return leadMoves
        < (long) placementLimits.leadMoves() * Math.ceilDiv(clusterLayout.nodeIds.length, 8);
  }

  /** Whether a node receives as much as it may, or its first report is still awaited. */
  boolean isFull(int node) {
    return clusterLayout.receiving[node] >= placementLimits.replicaMovesPerNode()
        || space.isAwaited(node);
  }

  void move(int g, int from, int to) {
    changes.add(
        new MapChange.Move(
            clusterLayout.groupId(g), clusterLayout.nodeIds[from], clusterLayout.nodeIds[to]));
    space.move(g, from, to);
    clusterLayout.move(g, from, to);
  }

  void grow(int g, int to) {
    changes.add(new MapChange.Grow(clusterLayout.groupId(g), clusterLayout.nodeIds[to]));
    space.move(g, -1, to);
    clusterLayout.move(g, -1, to);
  }

  void shrink(int g, int from) {
    changes.add(new MapChange.Shrink(clusterLayout.groupId(g), clusterLayout.nodeIds[from]));
    clusterLayout.move(g, from, -1);
  }

  void lead(int g, int node) {
    changes.add(new MapChange.Lead(clusterLayout.groupId(g), clusterLayout.nodeIds[node]));
    clusterLayout.lead(g, node);
    leadMoves++;
  }
}
