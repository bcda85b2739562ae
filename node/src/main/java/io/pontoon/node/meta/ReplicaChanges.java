package io.pontoon.node.meta;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import io.pontoon.common.topology.GroupInfo.Role;
import io.pontoon.node.raft.config.GroupConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** What becomes of the replicas of a group. */
final class ReplicaChanges {
  private ReplicaChanges() {}

  static ClusterMap move(ClusterMap map, MapChange.Move move) {
    ClusterMap moved = replace(map, move);
    return moved.epoch() == map.epoch() ? moveBack(map, move) : moved;
  }

  /**
   * The former replica joins again, since only the group knows whether it is still a member. It
   * becomes a voter in the map once the replica that was to replace it is gone.
   */
  private static ClusterMap moveBack(ClusterMap map, MapChange.Move move) {
    GroupInfo group = map.group(move.group());
    ReplicaInfo joining = group == null ? null : group.replicaOn(move.from());
    ReplicaInfo leaving = group == null ? null : group.replicaOn(move.to());
    if (map.version() < ClusterVersion.CANCELLED_MOVES
        || joining == null
        || leaving == null
        || map.node(move.to()) == null
        || !group.mayMoveBack(joining, leaving)) {
      return map;
    }
    List<ReplicaInfo> replicas = new ArrayList<>(group.replicas());
    replicas.set(replicas.indexOf(joining), joining.with(Role.LEAVING));
    replicas.set(replicas.indexOf(leaving), leaving.with(Role.JOINING));
    return with(map, group.with(replicas, group.nextReplica()));
  }

  private static ClusterMap replace(ClusterMap map, MapChange.Move move) {
    GroupInfo group = map.group(move.group());
    ReplicaInfo replaced = group == null ? null : group.replicaOn(move.from());
    if (replaced == null
        || !group.isSteady() && replaced.role() != Role.JOINING
        || map.node(move.to()) == null
        || group.replicaOn(move.to()) != null) {
      return map;
    }
    List<ReplicaInfo> replicas = new ArrayList<>();
    for (ReplicaInfo replica : group.replicas()) {
      replicas.add(replica.node() == move.from() ? replica.with(Role.LEAVING) : replica);
    }
    replicas.add(new ReplicaInfo(group.nextReplica(), move.to(), Role.JOINING));
    return with(map, group.with(replicas, group.nextReplica() + 1));
  }

  static ClusterMap moveLeader(ClusterMap map, MapChange.MoveLeader move) {
    ClusterMap moved = replace(map, new MapChange.Move(move.group(), move.from(), move.to()));
    if (moved == map) {
      return map;
    }
    GroupInfo group = moved.group(move.group());
    List<ReplicaInfo> replicas = new ArrayList<>(group.replicas());
    replicas.addFirst(replicas.removeLast());
    return with(map, group.with(replicas, group.nextReplica()));
  }

  static ClusterMap grow(ClusterMap map, MapChange.Grow grow) {
    GroupInfo group = map.group(grow.group());
    if (group == null
        || !group.isSteady()
        || map.node(grow.to()) == null
        || group.replicaOn(grow.to()) != null) {
      return map;
    }
    List<ReplicaInfo> replicas = new ArrayList<>(group.replicas());
    replicas.add(new ReplicaInfo(group.nextReplica(), grow.to(), Role.JOINING));
    return with(map, group.with(replicas, group.nextReplica() + 1));
  }

  static ClusterMap shrink(ClusterMap map, MapChange.Shrink shrink) {
    GroupInfo group = map.group(shrink.group());
    if (group == null
        || !(group.isSteady()
            || (map.version() >= ClusterVersion.CANCELLED_MOVES
                && group.growsOnlyTo(shrink.from())))
        || group.replicas().size() == 1
        || group.replicaOn(shrink.from()) == null) {
      return map;
    }
    List<ReplicaInfo> replicas = new ArrayList<>();
    for (ReplicaInfo replica : group.replicas()) {
      replicas.add(replica.node() == shrink.from() ? replica.with(Role.LEAVING) : replica);
    }
    return with(map, group.with(replicas, group.nextReplica()));
  }

  static ClusterMap lead(ClusterMap map, MapChange.Lead lead) {
    GroupInfo group = map.group(lead.group());
    ReplicaInfo chosen = group == null ? null : group.replicaOn(lead.node());
    if (chosen == null || chosen.role() != Role.VOTER || group.replicas().getFirst() == chosen) {
      return map;
    }
    List<ReplicaInfo> replicas = new ArrayList<>(group.replicas());
    replicas.remove(chosen);
    replicas.addFirst(chosen);
    return with(map, group.with(replicas, group.nextReplica()));
  }

  static ClusterMap manualLead(ClusterMap map, MapChange.ManualLead lead) {
    ClusterMap led = lead(map, new MapChange.Lead(lead.group(), lead.node()));
    TreeSet<Integer> groups = new TreeSet<>(map.ring().manualLeaders());
    return led == map || !groups.add(lead.group())
        ? led
        : led.next(led.ring().withManualLeaders(List.copyOf(groups))).after(map);
  }

  static ClusterMap configReached(ClusterMap map, MapChange.ConfigReached reached) {
    GroupInfo group = map.group(reached.group());
    if (group == null) {
      return map;
    }
    boolean mayCancel = map.version() >= ClusterVersion.CANCELLED_MOVES;
    if (mayCancel
        && group.replicas().stream()
            .anyMatch(replica ->
                replica.role() == Role.JOINING && reached.config().hasRemoved(replica.id()))) {
      return with(map, withoutRemoved(group, reached.config()));
    }
    List<ReplicaInfo> replicas = new ArrayList<>();
    for (ReplicaInfo replica : group.replicas()) {
      // A voter never becomes a learner again and who was removed never returns, so this stays true
      // however late it is heard.
      boolean gone =
          replica.role() == Role.LEAVING
              && !reached.config().isMember(replica.id())
              && reached.config().newest() >= replica.id();
      boolean votes =
          replica.role() == Role.JOINING
              && reached.config().isVoter(replica.id())
              && !(mayCancel && isBeingRestored(group, replica, reached.config()));
      if (!gone) {
        replicas.add(votes ? replica.with(Role.VOTER) : replica);
      }
    }
    if (replicas.isEmpty() || replicas.equals(group.replicas())) {
      return map;
    }
    return with(map, group.with(replicas, group.nextReplica()));
  }

  /** While its replacement is a member, a leader with the older map may still remove it. */
  private static boolean isBeingRestored(GroupInfo group, ReplicaInfo joining, GroupConfig config) {
    return group.replicas().stream()
        .anyMatch(other ->
            other.role() == Role.LEAVING
                && other.id() > joining.id()
                && !config.hasRemoved(other.id()));
  }

  /** The group has completed a move before it has heard that the move is taken back. */
  private static GroupInfo withoutRemoved(GroupInfo group, GroupConfig config) {
    List<ReplicaInfo> replicas = new ArrayList<>();
    for (ReplicaInfo replica : group.replicas()) {
      if (!config.hasRemoved(replica.id())) {
        boolean stays =
            replica.role() == Role.LEAVING
                && replica.node() != ReplicaInfo.NOWHERE
                && config.isVoter(replica.id());
        replicas.add(stays ? replica.with(Role.JOINING) : replica);
      }
    }
    return group.with(replicas, group.nextReplica());
  }

  static ClusterMap with(ClusterMap map, GroupInfo changed) {
    List<GroupInfo> groups = new ArrayList<>();
    for (GroupInfo group : map.groups()) {
      groups.add(group.id() == changed.id() ? changed : group);
    }
    return map.next(map.nodes(), groups);
  }
}
