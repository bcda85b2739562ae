package io.pontoon.node.placement;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.protocol.SlotUsage;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.MapPatch;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.Pins;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * Tests how slots get pinned together, by feeding synthetic usage reports through the pin planner,
 * the usage history and the cluster map.
 */
@NullMarked
final class PinPlannerTest {
  private static final int HOT = 100;

  private ClusterMap map = cluster(6);
  private final UsageHistory history = new UsageHistory(0);
  private long now;

  private static ClusterMap cluster(int groups) {
    return Bootstrap.map("c", List.of(new NodeInfo(1, "host", 7001, "")), groups, 1, 8);
  }

  /** The {@code n}th slot that the ring gives to a group. */
  private int slot(int group, int n) {
    return IntStream.range(0, Slots.COUNT)
        .filter(slot -> map.ring().wanted().of(slot) == group)
        .skip(n)
        .findFirst()
        .orElseThrow();
  }

  private static SlotUsage usage(int count, Integer... slots) {
    return new SlotUsage(List.of(slots), count);
  }

  /** Sends the same reports in several windows, applies each plan, and returns all changes. */
  private List<MapChange> run(int windows, List<SlotUsage> usages) {
    List<MapChange> all = new ArrayList<>();
    for (int i = 0; i < windows; i++) {
      usages.forEach(usage -> history.add(usage, pins(), now));
      now += UsageHistory.WINDOW_MILLIS;
      assertTrue(history.endWindow(pins(), now));
      List<MapChange> plan = new PinPlanner(map, history).plan();
      map = MapChange.applyAll(map, plan);
      all.addAll(plan);
    }
    return all;
  }

  private Pins pins() {
    return map.ring().pins();
  }

  private long groupsOf(SlotUsage usage) {
    return usage.slots().stream().map(map.ring()::target).distinct().count();
  }

  private Map<Integer, Long> pinnedSlotsByGroup() {
    return pins().slots().stream()
        .collect(Collectors.groupingBy(map.ring()::target, Collectors.counting()));
  }

  private List<SlotUsage> pairs(int count, int skip) {
    return IntStream.range(skip, skip + count)
        .mapToObj(i -> usage(HOT, slot(1, i), slot(2, i)))
        .toList();
  }

  @Test
  void aSetIsPinnedAfterThreeHotWindowsAndStaysPut() {
    SlotUsage set = usage(HOT, slot(1, 0), slot(2, 0), slot(2, 1));
    assertEquals(List.of(), run(2, List.of(set)));
    assertEquals(1, run(1, List.of(set)).size());
    assertEquals(List.of(2, 2, 2), set.slots().stream().map(map.ring()::target).toList());
    assertEquals(List.of(), run(50, List.of(set)));
  }

  @Test
  void burstsAndSetsWithinOneGroupAreNotPinned() {
    for (int i = 0; i < 5; i++) {
      run(2, pairs(1, 0));
      now += UsageHistory.FORGOTTEN_MILLIS;
      run(1, List.of());
    }
    run(10, List.of(usage(HOT, slot(3, 0), slot(3, 1))));
    assertEquals(Pins.NONE, pins());
  }

  /**
   * Reports the usages once every ten seconds. It repeats this for {@code STEADY_WINDOWS} windows,
   * after which the slots count as steadily used.
   */
  private void runRarely(List<SlotUsage> usages) {
    for (int i = 0; i < UsageHistory.STEADY_WINDOWS; i++) {
      now += 10_000;
      run(1, usages);
    }
  }

  @Test
  void aQuietQueueIsPinnedButRareRandomPairsAreNot() {
    SlotUsage queue = usage(1, slot(1, 0), slot(2, 0));
    List<SlotUsage> sets = new ArrayList<>(List.of(queue));
    for (int i = 0; i < 400; i++) {
      sets.add(usage(1, slot(3, i / 20), slot(4, i % 20)));
    }
    runRarely(sets);
    assertEquals(queue.slots(), pins().slots());
  }

  @Test
  void quietSetsLeaveRoomForHotOnes() {
    runRarely(pairs(Pins.SLOTS_MAX, 0).stream().map(set -> new SlotUsage(set.slots(), 1)).toList());
    assertEquals(Pins.SLOTS_MAX / 2, pins().entries().size());
  }

  @Test
  void theReportsOfSeveralRoutersAddUp() {
    SlotUsage half = usage(2, slot(1, 0), slot(2, 0));
    SlotUsage alone = usage(2, slot(3, 0), slot(4, 0));
    run(3, List.of(half, half, alone));
    assertEquals(List.of(1L, 2L), List.of(groupsOf(half), groupsOf(alone)));
  }

  @Test
  void overlappingSetsEndInOnePinInOnePlan() {
    int hub = slot(1, 0);
    List<SlotUsage> sets =
        List.of(
            usage(3 * HOT, hub, slot(1, 1)), // both slots start in one group
            usage(2 * HOT, hub, slot(2, 0), slot(2, 1)),
            usage(HOT, slot(2, 0), slot(3, 0), slot(4, 0)));
    run(3, sets);
    assertEquals(1, pins().byAnchor().size());
    sets.forEach(set -> assertEquals(1, groupsOf(set)));
  }

  @Test
  void separateSetsSpreadOverAllGroups() {
    run(3, pairs(12, 0));
    assertEquals(Map.of(1, 4L, 2, 4L, 3, 4L, 4, 4L, 5, 4L, 6, 4L), pinnedSlotsByGroup());
  }

  @Test
  void aRareQueryDoesNotMergeBusyPins() {
    List<SlotUsage> sets = new ArrayList<>();
    pairs(3, 0).forEach(pair -> sets.add(new SlotUsage(pair.slots(), 10_000)));
    sets.add(usage(HOT, slot(1, 0), slot(1, 1), slot(1, 2)));
    run(10, sets);
    assertEquals(3, pinnedSlotsByGroup().size());
    sets.add(usage(5_000, slot(1, 0), slot(1, 1)));
    run(3, sets);
    assertEquals(2, pins().byAnchor().size());
  }

  @Test
  void aPinStopsGrowingAtItsLimit() {
    run(
        5,
        IntStream.range(0, 200).mapToObj(i -> usage(HOT, slot(1, 0), slot(2 + i % 5, i))).toList());
    assertEquals(Pins.PIN_SLOTS_MAX, pins().entries().size());
  }

  @Test
  void noGroupTakesMoreThanTwiceItsShare() {
    int group = 1;
    List<SlotUsage> grown = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      int base = slot(group, 1_000 + 100 * i);
      map = MapChange.apply(map, new MapChange.Pin(base, List.of(base, slot(6, 1_000 + i))));
      for (int n = 0; n < 40; n++) {
        grown.add(usage(HOT, base, slot(5, 100 * i + n)));
      }
    }
    run(3, grown);
    assertEquals(2L * Pins.SLOTS_MAX / 6, pinnedSlotsByGroup().get(group));
  }

  @Test
  void aFullTableDisplacesOnlyIdlePins() {
    List<SlotUsage> old = pairs(Pins.SLOTS_MAX / 2, 0);
    run(3, old);
    List<SlotUsage> next = new ArrayList<>(pairs(1, 500));
    next.addAll(old.subList(0, 5));
    assertEquals(List.of(), run(5, next));
    now += UsageHistory.WINDOW_MILLIS + PinPlanner.CROWDED_EXPIRY_MILLIS;
    run(2, next);
    assertEquals(6, pins().byAnchor().size());
    next.forEach(set -> assertEquals(1, groupsOf(set)));
  }

  @Test
  void onlyUnusedSlotsExpire() {
    SlotUsage kept = usage(HOT, slot(1, 0), slot(2, 0));
    run(4, List.of(kept, usage(HOT, slot(1, 0), slot(3, 0)), usage(HOT, slot(4, 0), slot(5, 0))));
    assertEquals(5, pins().entries().size());
    now += PinPlanner.EXPIRY_MILLIS / 2;
    assertEquals(List.of(), run(1, List.of(new SlotUsage(kept.slots(), 1))));
    now += PinPlanner.EXPIRY_MILLIS / 2;
    run(1, List.of());
    assertEquals(kept.slots(), pins().slots());
  }

  @Test
  void unpinnedSlotsAreLeftAloneForAnHour() {
    List<SlotUsage> sets = pairs(1, 0);
    history.suppress(sets.getFirst().slots(), now);
    assertEquals(List.of(), run(10, sets));
    now += UsageHistory.SUPPRESSED_MILLIS;
    assertEquals(1, run(1, sets).size());
  }

  @Test
  void pinsStayWholeWhenGroupsComeAndGo() {
    List<SlotUsage> sets = pairs(30, 0);
    run(3, sets);
    Pins before = pins();
    map =
        MapChange.applyAll(
            map,
            List.of(
                new MapChange.AddGroup(7, List.of(1)),
                new MapChange.AddGroup(8, List.of(1)),
                new MapChange.Weigh(1, 0)));
    assertEquals(List.of(), run(5, sets));
    assertEquals(before, pins());
    sets.forEach(set -> assertEquals(1, groupsOf(set)));
    assertFalse(pinnedSlotsByGroup().containsKey(1));
    assertEquals(0, map.ring().targets().count(1));
  }

  @Test
  void pinsNeedTheirClusterVersionAndSurviveEncoding() {
    MapChange pin = new MapChange.Pin(7, List.of(7, 9_000));
    ClusterMap old = map.founded(ClusterVersion.PINS - 1);
    assertSame(old, MapChange.apply(old, pin));
    ClusterMap pinned = MapChange.apply(map, pin);
    assertEquals(pinned, MessageCodec.decode(ClusterMap.class, MessageCodec.encode(pinned)));
    assertNull(MapPatch.between(map, pinned));
  }

  @Test
  void aRingWithoutPinsIsEncodedAsBefore() {
    record EarlierRing(int virtualNodes, int replication, boolean rebalancing, SlotOwners wanted) {}
    ClusterMap.Ring ring = map.ring();
    byte[] earlier =
        MessageCodec.encode(
            new EarlierRing(
                ring.virtualNodes(), ring.replication(), ring.rebalancing(), ring.wanted()));
    assertArrayEquals(earlier, MessageCodec.encode(ring));
    assertEquals(ring.wanted(), MessageCodec.decode(ClusterMap.Ring.class, earlier).targets());
  }

  @Test
  void pinnedSlotsMoveFirstDuringARebalance() {
    int last = slot(1, 2_000);
    map =
        MapChange.applyAll(
            map,
            List.of(
                new MapChange.Weigh(1, 0),
                new MapChange.Pin(slot(2, 0), List.of(slot(2, 0), last))));
    Load load =
        new Load() {
          @Override
          public int leader(int group) {
            return 1;
          }

          @Override
          public long bytes(int group) {
            return 0;
          }

          @Override
          public long emptyMillis(int group) {
            return 0;
          }
        };
    List<MapChange> plan = new Planner().plan(map, node -> 0, load, PlacementLimits.DEFAULT);
    assertEquals(new MapChange.Depart(last, 1, 2), plan.getFirst());
  }
}
