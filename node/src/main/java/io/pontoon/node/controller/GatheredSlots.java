package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GatherRequest;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.placement.Load;
import io.pontoon.node.placement.LoadReport;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The slots that routers need in one group for a script. Each has a lease, which overrides the
 * ring, its pins and a pause of rebalancing. Leases are not replicated: a waiting router repeats
 * its request, so a new controller learns them. Times are monotonic nanoseconds.
 */
@NullMarked
final class GatheredSlots {
  /** The lease outlasts the router's wait, so that the next calls find the slots together. */
  static final long LEASE_NANOS = 30_000_000_000L;

  private record Lease(int group, long until) {}

  private final NavigableMap<Integer, Lease> bySlot = new TreeMap<>();

  void clear() {
    bySlot.clear();
  }

  /**
   * Whether each node of the group has room for the slots of the groups that it does not host.
   * Sizes are estimated by those groups' averages. If there is no room, a cluster with one group
   * would be nearly full, so the request is refused before any slot moves in vain.
   */
  static boolean fit(BitSet slots, GroupInfo group, ClusterMap map, Load load) {
    Map<Integer, Integer> byOwner = new HashMap<>();
    slots.stream().forEach(slot -> byOwner.merge(map.slots().of(slot), 1, Integer::sum));
    for (GroupInfo.ReplicaInfo replica : group.replicas()) {
      long arriving = 0;
      for (Map.Entry<Integer, Integer> each : byOwner.entrySet()) {
        GroupInfo owner = map.group(each.getKey());
        if (owner != null && owner.replicaOn(replica.node()) == null) {
          arriving += load.bytes(owner.id()) * each.getValue() / map.slots().count(owner.id());
        }
      }
      LoadReport report = load.report(replica.node());
      if (arriving > 0 && report != null && !report.hasRoomFor(arriving)) {
        return false;
      }
    }
    return true;
  }

  /**
   * The group that gets the slots. Among existing leases the lowest group wins, so overlapping
   * requests cannot move a slot back and forth.
   */
  GroupInfo target(GatherRequest request, ClusterMap map) {
    IntStream leased =
        request.slots().stream()
            .mapToObj(bySlot::get)
            .mapMultiToInt(
                (lease, to) -> to.accept(lease == null ? GroupInfo.META : lease.group()));
    IntStream others =
        IntStream.concat(
            IntStream.of(request.group()), map.groups().stream().mapToInt(GroupInfo::id));
    return IntStream.concat(leased.sorted(), others)
        .filter(id -> takesSlots(map, id))
        .mapToObj(map::group)
        .findFirst()
        .orElseThrow();
  }

  /** Leases the slots to the group, and returns whether that is new for any of them. */
  boolean add(BitSet slots, int group, long now) {
    Lease lease = new Lease(group, now + LEASE_NANOS);
    boolean isNew = false;
    for (int slot : slots.stream().toArray()) {
      Lease before = bySlot.put(slot, lease);
      isNew |= before == null || before.group() != group;
    }
    return isNew;
  }

  /** Drops the leases that have ended, and returns the group of each remaining slot. */
  SortedMap<Integer, Integer> targets(ClusterMap map, long now) {
    bySlot.values().removeIf(lease -> now - lease.until() > 0 || !takesSlots(map, lease.group()));
    SortedMap<Integer, Integer> targets = new TreeMap<>();
    bySlot.forEach((slot, lease) -> targets.put(slot, lease.group()));
    return targets;
  }

  private static boolean takesSlots(ClusterMap map, int id) {
    GroupInfo group = map.group(id);
    return id != GroupInfo.META && group != null && !group.isLeaving();
  }
}
