package io.pontoon.node.placement;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A mutable copy of the ring, in which a plan gives slot ranges to other groups. Groups are
 * identified by their IDs.
 */
@NullMarked
final class RingEdit {
  private final SlotOwners found;
  private final int[] owners;
  private final int[] counts = new int[GroupInfo.ID_MAX + 1];

  RingEdit(SlotOwners found) {
    this.found = found;
    owners = found.toArray();
    for (int owner : owners) {
      counts[owner]++;
    }
  }

  /** The number of slots that a group should own. */
  int count(int group) {
    return counts[group];
  }

  /** The number of a group's slots in a range. */
  int count(int group, SlotRange range) {
    int count = 0;
    for (int slot = range.first(); slot <= range.last(); slot++) {
      count += owners[slot] == group ? 1 : 0;
    }
    return count;
  }

  /**
   * Whether a group has slots in this range, and would still have a slot after giving them away.
   */
  boolean canGive(int group, SlotRange range) {
    int count = count(group, range);
    return count > 0 && count < counts[group];
  }

  void give(SlotRange range, int from, int to) {
    for (int slot = range.first(); slot <= range.last(); slot++) {
      if (owners[slot] == from) {
        owners[slot] = to;
        counts[from]--;
        counts[to]++;
      }
    }
  }

  MapChange.Reshape change(List<MapChange.AddGroup> added) {
    return new MapChange.Reshape(found, new SlotOwners(owners), added, List.of());
  }
}
