package io.pontoon.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The number of groups, and placement by the sizes of nodes and groups and by load. */
class SizeAndLoadTest {
  private static final long GB = 1L << 30;

  private static ModelCluster cluster(int nodes, int zones, int groups, int lanes) {
    ModelCluster cluster = ModelCluster.even(nodes, zones, groups, 3);
    cluster.placementLimits = PlacementLimits.DEFAULT;
    cluster.lanes = lanes;
    cluster.rebalance(true);
    return cluster;
  }

  private static ModelCluster automatic(int nodes, int lanes) {
    ModelCluster cluster = cluster(nodes, 1, 6, lanes);
    cluster.configure(PlacementOptions.AUTO_SHARDS, "yes");
    return cluster;
  }

  /**
   * Runs placement until it is stable. Slots move instantly, and empty groups skip their waiting
   * time.
   */
  private static ModelCluster settle(ModelCluster cluster) {
    for (int round = 0; cluster.step() > 0; round++) {
      assertTrue(round < 300, () -> "no end: " + cluster.decide().decisions());
      cluster.finish();
      cluster.arriveAll();
      cluster.map.groups().forEach(group -> cluster.empty.put(group.id(), 60_000L));
    }
    return cluster;
  }

  private static List<GroupInfo> groups(ModelCluster cluster) {
    return cluster.map.groups().subList(1, cluster.map.groups().size());
  }

  private static int leader(GroupInfo group) {
    return group.replicas().getFirst().node();
  }

  private static long[] byNode(ModelCluster cluster, ToLongFunction<NodeInfo> amount) {
    return cluster.map.nodes().stream().filter(NodeInfo::isActive).mapToLong(amount).toArray();
  }

  private static long held(ModelCluster cluster, int node, ToLongFunction<GroupInfo> amount) {
    return groups(cluster).stream()
        .filter(group -> group.replicaOn(node) != null)
        .mapToLong(amount)
        .sum();
  }

  private static double busiestToMean(ModelCluster cluster) {
    long[] led =
        byNode(
            cluster,
            node ->
                held(
                    cluster,
                    node.id(),
                    group -> leader(group) == node.id() ? cluster.measure(group.id()).work() : 0));
    return Arrays.stream(led).max().orElseThrow() / Arrays.stream(led).average().orElseThrow();
  }

  private static void assertEvenSlots(ModelCluster cluster) {
    long[] slots =
        byNode(
            cluster,
            node -> held(cluster, node.id(), group -> cluster.map.slots().count(group.id())));
    for (long held : slots) {
      assertEquals(
          3.0 * SlotOwners.SLOTS / slots.length,
          (double) held,
          0.3 * SlotOwners.SLOTS / slots.length);
    }
    assertEquals(0, ModelCluster.spread(cluster.leads()));
  }

  private static int[] slotsLedBy(ModelCluster cluster, int node) {
    return IntStream.range(0, SlotOwners.SLOTS)
        .filter(slot -> cluster.leader(cluster.map.slots().of(slot)) == node)
        .toArray();
  }

  private static void loadOneNode(ModelCluster cluster, int stride) {
    int[] slots = slotsLedBy(cluster, 1);
    for (int i = 0; i < slots.length; i += stride) {
      cluster.slotWork.put(slots[i], 100L);
    }
    cluster.finish();
    cluster.forget();
  }

  @Test
  void groupsStayWhenNodesJoinAndMergeWhenTheyLeave() {
    ModelCluster cluster = settle(automatic(3, 1));
    assertEquals(List.of(), cluster.history);
    for (int node = 4; node <= 9; node++) {
      cluster.join(node, "a");
      assertEquals(6, groups(settle(cluster)).size());
    }
    cluster.configure(PlacementOptions.MIN_SHARDS, "18");
    assertEquals(18, groups(settle(cluster)).size());
    assertEvenSlots(cluster);
    cluster.configure(PlacementOptions.MIN_SHARDS, "1");
    for (int node = 9; node > 3; node--) {
      cluster.set(node, NodeInfo.State.LEAVING);
      assertEquals(2 * (node - 1), groups(settle(cluster)).size());
      assertEvenSlots(cluster);
    }
  }

  @Test
  void theNumberStaysWithoutTheOptionOrDuringAPause() {
    assertEquals(6, groups(settle(cluster(9, 3, 6, 4))).size());
    ModelCluster paused = automatic(9, 4);
    paused.configure(PlacementOptions.MIN_SHARDS, "36");
    paused.rebalance(false);
    assertEquals(6, groups(settle(paused)).size());
  }

  @ParameterizedTest
  @CsvSource({"3,1,8", "4,1,4", "8,1,8", "9,3,4", "3,3,32"})
  void everyLaneLeadsAGroup(int nodes, int zones, int lanes) {
    ModelCluster cluster = cluster(nodes, zones, 6, lanes);
    cluster.configure(PlacementOptions.AUTO_SHARDS, "yes");
    cluster.configure(PlacementOptions.MIN_SHARDS, Integer.toString(nodes * lanes));
    List<GroupInfo> groups = groups(settle(cluster));
    assertEquals(nodes * lanes, groups.size());
    assertEquals(
        groups.size(),
        groups.stream().map(group -> leader(group) + "/" + group.id() % lanes).distinct().count());
  }

  @Test
  void aSmallHeapBoundsTheGroups() {
    ModelCluster cluster = automatic(3, 32);
    cluster.replicasMax = 64;
    cluster.configure(PlacementOptions.MIN_SHARDS, "96");
    assertEquals(63, groups(settle(cluster)).size());
  }

  @Test
  void aLargeGroupIsSplitUntilItsPartsAreSmallAndStaysSplit() {
    ModelCluster cluster = automatic(4, 1);
    settle(cluster).forget();
    int[] slots = slotsLedBy(cluster, 1);
    for (int i = 0; i < 300; i++) {
      cluster.slotBytes.put(slots[i], GB / 100);
    }
    cluster.finish();
    assertTrue(cluster.decide().decisions().getFirst().contains("placement.group-bytes-max"));
    settle(cluster).join(5, "a");
    settle(cluster).set(5, NodeInfo.State.LEAVING);
    settle(cluster);
    assertTrue(groups(cluster).stream().allMatch(group -> cluster.bytes(group.id()) <= GB));
    assertTrue(groups(cluster).size() <= 12, () -> groups(cluster).size() + " groups");
  }

  @Test
  void oneHugeSlotSplitsNothing() {
    ModelCluster cluster = automatic(3, 1);
    cluster.slotBytes.put(7, 5 * GB);
    cluster.slotBytes.put(9, GB / 10);
    assertEquals(List.of(), cluster.plan());
  }

  @Test
  void aGroupThatIsTooBusyForOneLaneIsSplit() {
    ModelCluster cluster = settle(automatic(3, 2));
    cluster.laneCapacity = 10_000;
    IntStream.range(0, SlotOwners.SLOTS)
        .filter(slot -> cluster.map.slots().of(slot) == 1)
        .limit(90)
        .forEach(slot -> cluster.slotWork.put(slot, 100L));
    cluster.finish();
    assertEquals(7, groups(settle(cluster)).size());
    assertTrue(busiestToMean(cluster) <= 1.3);
  }

  @ParameterizedTest
  @CsvSource({"6,1,6,1", "6,1,12,30", "6,3,24,7", "3,1,6,50", "9,3,18,3"})
  void allTrafficOnOneNodeIsSpread(int nodes, int zones, int groups, int stride) {
    ModelCluster cluster = settle(cluster(nodes, zones, groups, 1));
    loadOneNode(cluster, stride);
    assertTrue(busiestToMean(settle(cluster)) <= 1.3, () -> "" + busiestToMean(cluster));
    assertEquals(0, ModelCluster.spread(cluster.leads()));
    assertEquals(groups, groups(cluster).size());
  }

  @Test
  void oneChangeOfTheRingRelievesEveryUnevenNode() {
    ModelCluster cluster = settle(cluster(6, 1, 6, 1));
    for (int i = 0; i < 150; i++) {
      cluster.slotWork.put(slotsLedBy(cluster, 1)[10 * i], 2L);
      cluster.slotWork.put(slotsLedBy(cluster, 2)[10 * i], 1L); // below placement.load-min
    }
    cluster.finish();
    cluster.forget();
    assertTrue(busiestToMean(settle(cluster)) <= 1.3, () -> "" + busiestToMean(cluster));
    assertEquals(1, cluster.count(MapChange.Reshape.class));
  }

  @ParameterizedTest
  @CsvSource({"0,256", "1000000,64"})
  void fewerLargeSlotsThanSmallOnesMoveAtOnce(long slotBytes, long moves) {
    ModelCluster cluster = settle(cluster(1, 1, 4, 1));
    IntStream.range(0, SlotOwners.SLOTS).forEach(slot -> cluster.slotBytes.put(slot, slotBytes));
    cluster.map = MapChange.apply(cluster.map, new MapChange.Weigh(1, 4));
    assertEquals(moves, cluster.plan().stream().filter(MapChange.Depart.class::isInstance).count());
  }

  @Test
  void leadersMoveFirstThenReplicasThenSlots() {
    ModelCluster cluster = settle(cluster(9, 1, 45, 1));
    loadOneNode(cluster, 5);
    cluster.waitedMillis = 3_999;
    assertEquals(List.of(), cluster.plan());
    cluster.waitedMillis = 4_000;
    assertEquals(List.of("Lead"), List.copyOf(settle(cluster).counts.keySet()));
    cluster.waitedMillis = 6_000;
    assertEquals(0, settle(cluster).count(MapChange.Reshape.class));
    cluster.waitedMillis = 8_000;
    assertTrue(settle(cluster).count(MapChange.Reshape.class) > 0);
  }

  @Test
  void busyGroupsThatShareTheirNodesMoveWithTheirLeaders() {
    ModelCluster cluster =
        ModelCluster.of("z z z z", 1, "1", "1", "1", "2", "2", "3", "3", "4", "4");
    cluster.lanes = 1;
    cluster.rebalance(true);
    loadOneNode(cluster, 10);
    cluster.waitedMillis = 6_000;
    assertEquals(2, settle(cluster).count(MapChange.MoveLeader.class));
    assertFalse(cluster.holders(1).equals(cluster.holders(2)));
  }

  @Test
  void noiseAndLittleLoadMoveNothing() {
    ModelCluster cluster = settle(cluster(6, 3, 12, 1));
    Random random = new Random(1);
    for (int round = 0; round < 10; round++) {
      for (int slot = 0; slot < SlotOwners.SLOTS; slot += 32) {
        cluster.slotWork.put(slot, 50L + random.nextInt(100));
      }
      cluster.finish();
      assertEquals(List.of(), cluster.plan());
    }
    cluster.slotWork.clear();
    cluster.slotWork.put(1, 90L);
    cluster.slotWork.put(2, 90L);
    cluster.finish();
    assertEquals(List.of(), cluster.plan());
  }

  @Test
  void aHotSlotIsNamedAndNotPassedAround() {
    ModelCluster cluster = settle(automatic(4, 1));
    cluster.slotWork.put(77, 900_000L);
    cluster.finish();
    assertEquals(List.of(), cluster.plan());
    assertEquals(
        List.of(new Plan.HotSlot(77, cluster.map.slots().of(77), 900_000, 0.9)),
        cluster.decide().hotSlots());
    assertEquals(List.of(), cluster.decide().overloaded(), "an overload that no move can relieve");
  }

  @Test
  void weightsAndChosenLeadersAreTheOperators() {
    ModelCluster cluster = cluster(3, 1, 3, 1);
    cluster.map = MapChange.apply(cluster.map, new MapChange.Weigh(1, 2));
    loadOneNode(settle(cluster), 10);
    assertEquals(List.of(), cluster.plan());
    cluster = cluster(3, 1, 6, 1);
    cluster.map = MapChange.apply(cluster.map, new MapChange.ManualLead(1, 1));
    loadOneNode(cluster, 10);
    assertEquals(List.of(), cluster.plan());
  }

  @Test
  void largerNodesGetLargerShares() {
    ModelCluster cluster = cluster(6, 1, 47, 2);
    IntStream.rangeClosed(1, 6)
        .forEach(node -> cluster.memory.put(node, node <= 2 ? 16 * GB : 8 * GB));
    cluster.lanesOf.put(1, 6);
    settle(cluster);
    assertEquals(36, cluster.replicas().get(2), 1);
    assertEquals(18, cluster.replicas().get(3), 1);
    assertEquals(18, cluster.leads().get(1), 1);
    assertEquals(6, cluster.leads().get(2), 1);
  }

  @Test
  void largeGroupsAreSpreadOverTheNodes() {
    ModelCluster cluster = cluster(6, 1, 24, 1);
    groups(cluster)
        .forEach(group -> cluster.bytes.put(group.id(), group.replicaOn(1) == null ? GB / 10 : GB));
    settle(cluster);
    long[] bytes =
        byNode(cluster, node -> held(cluster, node.id(), group -> cluster.bytes(group.id())));
    for (long held : bytes) {
      assertEquals(1, held / Arrays.stream(bytes).average().orElseThrow(), 0.2);
    }
  }

  @ParameterizedTest
  @CsvSource({"6,3", "10,5"})
  void leadersGoToThePreferredZoneAndBack(int nodes, int zones) {
    ModelCluster cluster = cluster(nodes, zones, 2 * nodes, 1);
    cluster.configure(PlacementOptions.LEADER_ZONE, "b");
    TreeMap<Integer, Integer> leads = settle(cluster).leads();
    assertEquals(nodes, leads.get(2), 1);
    assertEquals(2 * nodes, leads.get(2) + leads.get(2 + zones));
    cluster.configure(PlacementOptions.LEADER_ZONE, "nowhere");
    assertEquals(0, ModelCluster.spread(settle(cluster).leads()));
  }

  @Test
  void anyClusterComesToRestAndGivesItsReasons() {
    for (int seed = 0; seed < Integer.getInteger("placement.clusters", 10); seed++) {
      Random random = new Random(seed);
      ModelCluster cluster =
          cluster(
              3 + random.nextInt(8),
              1 + random.nextInt(4),
              1 + random.nextInt(20),
              1 + random.nextInt(4));
      cluster.configure(PlacementOptions.AUTO_SHARDS, random.nextBoolean() ? "yes" : "no");
      cluster.configure(PlacementOptions.LEADER_ZONE, random.nextInt(4) == 0 ? "a" : "");
      cluster.laneCapacity = 20_000;
      cluster.lanesOf.put(1, 1 + random.nextInt(8));
      for (int i = random.nextInt(100); i > 0; i--) {
        cluster.slotWork.put(random.nextInt(1 << (4 + seed % 10)), 1L << random.nextInt(13));
        cluster.slotBytes.put(random.nextInt(SlotOwners.SLOTS), 1L << random.nextInt(30));
      }
      Plan first = cluster.decide();
      assertEquals(first.changes().size(), first.decisions().size());
      assertTrue(first.decisions().stream().allMatch(text -> text.contains(", because ")));
      settle(cluster);
    }
  }
}
