package io.pontoon.node.meta;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.GroupInfo.ReplicaInfo;
import io.pontoon.common.topology.Pins;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What becomes of groups and of the slots that they own. */
final class SlotChanges {
  private SlotChanges() {}

  static ClusterMap addGroup(ClusterMap map, MapChange.AddGroup added) {
    List<GroupInfo> groups = new ArrayList<>(map.groups());
    return add(map, added, map.nextGroup(), groups) ? map.next(map.nodes(), groups) : map;
  }

  /** Appends a group, unless its ID is not the expected one or its nodes cannot hold it. */
  private static boolean add(
      ClusterMap map, MapChange.AddGroup added, int id, List<GroupInfo> groups) {
    if (added.group() != id || id > GroupInfo.ID_MAX || added.nodes().isEmpty()) {
      return false;
    }
    List<ReplicaInfo> replicas = new ArrayList<>();
    for (int node : added.nodes()) {
      if (map.node(node) == null || replicas.stream().anyMatch(r -> r.node() == node)) {
        return false;
      }
      replicas.add(new ReplicaInfo(replicas.size() + 1, node));
    }
    return groups.add(GroupInfo.added(id, replicas));
  }

  static ClusterMap reshape(ClusterMap map, MapChange.Reshape reshape) {
    if (!reshape.found().equals(map.ring().wanted()) || reshape.found().equals(reshape.wanted())) {
      return map;
    }
    List<GroupInfo> groups = new ArrayList<>(map.groups());
    Set<Integer> retired = new TreeSet<>(reshape.retired());
    groups.replaceAll(group -> retired.contains(group.id()) ? group.with(0) : group);
    int id = map.nextGroup();
    for (MapChange.AddGroup added : reshape.added()) {
      // An ID may be skipped, because the ID of a group decides its lane.
      id = Math.max(id, added.group());
      if (!add(map, added, id++, groups)) {
        return map;
      }
    }
    BitSet staying = new BitSet();
    groups.forEach(
        group -> staying.set(group.id(), group.id() != GroupInfo.META && !group.isLeaving()));
    if (!Arrays.stream(reshape.wanted().toArray()).allMatch(staying::get)) {
      return map;
    }
    return map.next(map.nodes(), groups, reshape.wanted());
  }

  static ClusterMap weigh(ClusterMap map, MapChange.Weigh weigh) {
    GroupInfo group = map.group(weigh.group());
    if (group == null
        || group.id() == GroupInfo.META
        || group.weight() == weigh.weight()
        || weigh.weight() < 0
        || weigh.weight() == 0 && isLastToStay(map, group)) {
      return map;
    }
    return ReplicaChanges.with(map, group.with(weigh.weight()));
  }

  private static boolean isLastToStay(ClusterMap map, GroupInfo group) {
    for (GroupInfo other : map.groups()) {
      if (other.id() != GroupInfo.META && other.id() != group.id() && !other.isLeaving()) {
        return false;
      }
    }
    return true;
  }

  static ClusterMap removeGroup(ClusterMap map, MapChange.RemoveGroup gone) {
    GroupInfo group = map.group(gone.group());
    if (group == null
        || !group.isLeaving()
        || map.slots().count(group.id()) > 0
        || map.rules().change().isInProgress()) {
      return map;
    }
    for (SlotMove move : map.moves()) {
      if (move.to() == group.id()) {
        return map;
      }
    }
    List<GroupInfo> groups = new ArrayList<>(map.groups());
    groups.remove(group);
    return map.next(map.nodes(), groups);
  }

  static ClusterMap depart(ClusterMap map, MapChange.Depart depart) {
    int slot = depart.slot();
    if (slot < 0
        || slot >= SlotOwners.SLOTS
        || depart.from() == depart.to()
        || map.slots().of(slot) != depart.from()
        || map.group(depart.to()) == null
        || depart.to() == GroupInfo.META
        || map.move(slot) != null
        || map.rules().change().isInProgress()) {
      return map;
    }
    List<SlotMove> moves = new ArrayList<>(map.moves());
    moves.add(new SlotMove(slot, depart.from(), depart.to(), map.epoch() + 1));
    moves.sort(Comparator.comparingInt(SlotMove::slot));
    return map.moving(moves);
  }

  static ClusterMap pinned(ClusterMap map, Pins pins) {
    boolean allowed = map.version() >= ClusterVersion.PINS && pins.isWithinLimits();
    return allowed && !pins.equals(map.ring().pins()) ? map.next(map.ring().with(pins)) : map;
  }

  static ClusterMap arrived(ClusterMap map, SlotMove move) {
    return move.equals(map.move(move.slot())) ? map.moved(move.slot(), move.to()) : map;
  }
}
