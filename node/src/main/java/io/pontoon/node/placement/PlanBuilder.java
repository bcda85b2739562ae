package io.pontoon.node.placement;

import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A plan while it is made: the changes so far, and how much there is still room for. No group is
 * changed twice in one plan.
 */
final class PlanBuilder {
  final ClusterLayout clusterLayout;
  final Load load;
  final NodeSpace space;
  final NodeShares shares;
  final PlacementLimits placementLimits;

  private final List<MapChange> changes = new ArrayList<>();
  private final List<String> decisions = new ArrayList<>();
  private final boolean prefersZone;
  private boolean reshaped;
  private int leadMoves;
  private int blockedReplicas;
  private int blockedSlots;
  private String reason = "";

  PlanBuilder(ClusterLayout clusterLayout, Load load, PlacementLimits placementLimits) {
    this.clusterLayout = clusterLayout;
    this.load = load;
    this.placementLimits = placementLimits;
    space = new NodeSpace(clusterLayout, load);
    shares = new NodeShares(clusterLayout, space);
    leadMoves = handingOver();
    prefersZone =
        IntStream.range(0, clusterLayout.zones.length)
            .anyMatch(node -> clusterLayout.zones[node] == clusterLayout.leaderZone && isFit(node));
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

  Plan build(List<Integer> overloaded, List<Plan.HotSlot> hotSlots, Sizing sizing) {
    Plan.Blocked blocked = new Plan.Blocked(blockedReplicas, blockedSlots, reason);
    return new Plan(
        List.copyOf(changes), List.copyOf(decisions), blocked, overloaded, hotSlots, sizing);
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
    return isFit(node) && !isOutsideLeaderZone(node);
  }

  boolean isOutsideLeaderZone(int node) {
    return prefersZone && clusterLayout.zones[node] != clusterLayout.leaderZone;
  }

  boolean isFit(int node) {
    return clusterLayout.takes[node] && space.isFitToLead(node);
  }

  void depart(int slot, int from, int to) {
    changes.add(new MapChange.Depart(slot, from, to));
  }

  void add(MapChange change, String what, String why) {
    changes.add(change);
    decisions.add(what + ", because " + why);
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

  /** Whether a replica that could stay may move now, and keeps its group as spread as it is. */
  boolean mayMove(int g, int from, int to) {
    return clusterLayout.free[g]
        && hasRoomForReplicas()
        && !isFull(to)
        && clusterLayout.canTake(g, to)
        && clusterLayout.mayChangeZone(g, clusterLayout.zones[from], clusterLayout.zones[to])
        && space.fitsForBalance(g, from, to);
  }

  /** Whether a group has contributed to an overload for so many times the usual delay. */
  boolean hasLasted(int g, double delays) {
    return load.overloadMillis(clusterLayout.groupId(g))
        >= delays * placementLimits.thresholds().afterMillis();
  }

  void move(int g, int from, int to, String why) {
    add(
        new MapChange.Move(clusterLayout.groupId(g), id(from), id(to)),
        "move the replica of " + group(g) + " from node " + id(from) + " to node " + id(to),
        why);
    count(g, from, to);
  }

  /** Moves the replica that should lead a group, with its leadership. */
  void moveLeader(int g, int to, String why) {
    int from = clusterLayout.holders[g][0];
    add(
        new MapChange.MoveLeader(clusterLayout.groupId(g), id(from), id(to)),
        "move the leading replica of " + group(g) + " from node " + id(from) + " to node " + id(to),
        why);
    count(g, from, to);
    clusterLayout.lead(g, to);
  }

  void grow(int g, int to) {
    add(
        new MapChange.Grow(clusterLayout.groupId(g), id(to)),
        "add a replica of " + group(g) + " on node " + id(to),
        "the group has too few");
    count(g, -1, to);
  }

  void shrink(int g, int from) {
    add(
        new MapChange.Shrink(clusterLayout.groupId(g), id(from)),
        "remove the replica of " + group(g) + " from node " + id(from),
        "the group has too many");
    count(g, from, -1);
  }

  void moveBack(int g, int lost, int former) {
    add(
        new MapChange.Move(clusterLayout.groupId(g), id(lost), id(former)),
        "keep the replica of " + group(g) + " on node " + id(former),
        whyUnfit(lost));
    shares.move(g, lost, former);
    clusterLayout.move(g, lost, former);
  }

  void cancelGrowth(int g, int lost) {
    add(
        new MapChange.Shrink(clusterLayout.groupId(g), id(lost)),
        "give up the new replica of " + group(g) + " on node " + id(lost),
        whyUnfit(lost));
    count(g, lost, -1);
  }

  private void count(int g, int from, int to) {
    if (to >= 0) {
      space.move(g, from, to);
    }
    shares.move(g, from, to);
    clusterLayout.move(g, from, to);
  }

  void lead(int g, int node, String why) {
    add(
        new MapChange.Lead(clusterLayout.groupId(g), id(node)),
        "let node " + id(node) + " lead " + group(g),
        why);
    clusterLayout.lead(g, node);
    leadMoves++;
  }

  /** Changes the ring; a plan does so once at most. */
  void reshape(MapChange.Reshape change, String what, String why) {
    add(change, what, why);
    reshaped = true;
  }

  /** Whether the plan changes the ring, which the rest of it does not see. */
  boolean isReshaped() {
    return reshaped;
  }

  boolean isEmpty() {
    return changes.isEmpty();
  }

  private int id(int node) {
    return clusterLayout.nodeIds[node];
  }

  private String group(int g) {
    return "group " + clusterLayout.groupId(g);
  }

  /** Names a few groups by their IDs, and counts many. */
  static String groups(List<Integer> ids) {
    return ids.size() > 6
        ? ids.size() + " groups"
        : ids.stream()
            .map(String::valueOf)
            .collect(Collectors.joining(", ", ids.size() == 1 ? "group " : "groups ", ""));
  }

  /** Why a node cannot keep what it has. */
  String whyUnfit(int node) {
    String state = clusterLayout.isAlive(node) ? " has no room" : " is dead";
    return "node "
        + id(node)
        + (clusterLayout.map.nodes().get(node).isActive() ? state : " is leaving");
  }

  /** Sizes and loads are measured over some seconds, so they lag behind slots that have moved. */
  boolean isMeasured() {
    return load.restMillis()
        >= LoadBalancer.SLOTS_AFTER * placementLimits.thresholds().afterMillis();
  }
}
