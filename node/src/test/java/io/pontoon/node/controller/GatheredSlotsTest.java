package io.pontoon.node.controller;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.FourNodes;
import io.pontoon.node.placement.Load;
import io.pontoon.node.placement.LoadReport;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Slots are gathered whenever one group's nodes can hold them, whatever their size. */
class GatheredSlotsTest {
  private static final long GIB = 1L << 30;
  private static final long GROUP_BYTES = 10 * GIB;

  /** Each node has a replica of {@code replicas} of the four groups. */
  private static boolean fit(int slotCount, int replicas, long memoryMax) {
    ClusterMap map = FourNodes.map(4, replicas);
    BitSet slots = new BitSet();
    slots.set(0, slotCount);
    return GatheredSlots.fit(
        slots, map.group(1), map, new EvenLoad(replicas * GROUP_BYTES, memoryMax));
  }

  @Test
  void allSlotsFitIfOneNodeCouldHoldAllData() {
    assertTrue(fit(SlotOwners.SLOTS, 3, 50 * GIB));
    assertTrue(fit(SlotOwners.SLOTS, 1, 50 * GIB));
    assertTrue(fit(SlotOwners.SLOTS, 1, 0));
  }

  @Test
  void nodesThatHaveAllGroupsNeedNoRoom() {
    assertTrue(fit(SlotOwners.SLOTS, 4, 40 * GIB));
  }

  @Test
  void onlySomeSlotsFitIfTheDataExceedsOneNode() {
    assertFalse(fit(SlotOwners.SLOTS, 1, 30 * GIB));
    assertTrue(fit(SlotOwners.SLOTS / 4, 1, 30 * GIB));
  }

  private record EvenLoad(long memoryUsed, long memoryMax) implements Load {
    @Override
    public int leader(int group) {
      return 1;
    }

    @Override
    public long bytes(int group) {
      return GROUP_BYTES;
    }

    @Override
    public long emptyMillis(int group) {
      return 0;
    }

    @Override
    public LoadReport report(int node) {
      return new LoadReport(memoryUsed, memoryMax, false, 0, 0, false, List.of());
    }
  }
}
