package io.pontoon.node.legacy;

import io.pontoon.common.ring.HashRing;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotOwners;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The first format's hash ring, which was computed from the groups and not stored in the map. */
@NullMarked
final class LegacyRing {
  private LegacyRing() {}

  /**
   * Computes the owners. Each slot belongs to the group of the first ring point after the slot's
   * hash.
   */
  static SlotOwners owners(List<GroupInfo> groups, int virtualNodes) {
    TreeMap<Long, Integer> points = new TreeMap<>(Long::compareUnsigned);
    for (GroupInfo group : groups) {
      int count = group.id() == GroupInfo.META ? 0 : group.weight() * virtualNodes;
      for (int i = 0; i < count; i++) {
        points.merge(HashRing.hash("group:" + group.id() + ":" + i), group.id(), Math::min);
      }
    }
    if (points.isEmpty()) {
      throw new IllegalArgumentException("a cluster map has no group on its ring");
    }
    int[] owners = new int[SlotOwners.SLOTS];
    for (int slot = 0; slot < owners.length; slot++) {
      Map.Entry<Long, Integer> point = points.ceilingEntry(HashRing.hash("slot:" + slot));
      owners[slot] = (point == null ? points.firstEntry() : point).getValue();
    }
    return new SlotOwners(owners);
  }
}
