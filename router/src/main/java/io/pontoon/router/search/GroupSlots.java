package io.pontoon.router.search;

import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The slots of one group that a query covers.
 *
 * @param slots must not be modified
 * @param isWhole whether they are all its slots and none is moving, so that they need not be sent
 */
@NullMarked
record GroupSlots(int group, BitSet slots, int count, boolean isWhole) {
  static List<GroupSlots> all(RouteTable routes) {
    BitSet all = new BitSet();
    all.set(0, Slots.COUNT);
    BitSet moving = new BitSet();
    routes
        .map()
        .moves()
        .forEach(move -> {
          moving.set(move.from());
          moving.set(move.to());
        });
    return of(all, routes).stream()
        .map(each -> new GroupSlots(each.group, each.slots, each.count, !moving.get(each.group)))
        .toList();
  }

  static List<GroupSlots> of(BitSet wanted, RouteTable routes) {
    Map<Integer, BitSet> sets = new TreeMap<>();
    wanted.stream()
        .forEach(slot -> sets.computeIfAbsent(routes.groupOf(slot), _ -> new BitSet()).set(slot));
    return sets.entrySet().stream()
        .map(each ->
            new GroupSlots(each.getKey(), each.getValue(), each.getValue().cardinality(), false))
        .toList();
  }

  /**
   * Partitions the groups by the lane that can search them in one request. The keys of the result
   * identify the lanes.
   */
  static Map<Long, List<GroupSlots>> byLane(
      List<GroupSlots> groups, ClusterClient cluster, SearchPort port) {
    ClusterMap map = cluster.table().map();
    ReadTerms.Mode mode = port.terms(groups.getFirst().group).mode();
    // At level ALL each group needs a separate request, because each group holds back its reply
    // until all its voters have caught up.
    boolean joins = map.version() >= ClusterVersion.JOINT_QUERIES && mode != ReadTerms.Mode.ALL;
    Map<Long, List<GroupSlots>> lanes = new LinkedHashMap<>();
    for (GroupSlots each : groups) {
      int leader = cluster.leader(each.group);
      int count = joins ? cluster.lanesOf(leader) : 0;
      long nodes = mode == ReadTerms.Mode.LEASE ? leader : nodesOf(map.group(each.group));
      long lane = count == 0 ? -each.group : (nodes << 16) | ClientPorts.lane(each.group, count);
      lanes.computeIfAbsent(lane, _ -> new ArrayList<>()).add(each);
    }
    return lanes;
  }

  /**
   * Hashes the IDs of the nodes that have the group's replicas. A collision is harmless, because a
   * lane reports the requested groups that it does not have.
   */
  private static long nodesOf(GroupInfo group) {
    long hash = 0;
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      hash ^= (replica.node() * 0x9e3779b97f4a7c15L) >>> 24;
    }
    return hash;
  }

  /** Divides the slots into at most {@code parts} parts. */
  List<GroupSlots> split(int parts) {
    if (parts == 1) {
      return new ArrayList<>(List.of(this));
    }
    int[] all = slots.stream().toArray();
    int size = Math.ceilDiv(count, parts);
    List<GroupSlots> smaller = new ArrayList<>();
    for (int from = 0; from < count; from += size) {
      BitSet some = new BitSet();
      Arrays.stream(all, from, Math.min(count, from + size)).forEach(some::set);
      smaller.add(new GroupSlots(group, some, some.cardinality(), false));
    }
    return smaller;
  }
}
