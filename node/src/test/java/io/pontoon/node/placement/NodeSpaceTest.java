package io.pontoon.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.meta.MapChange.Move;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Placement never puts more on a node than it has room for. Nodes have 100 bytes of memory. */
class NodeSpaceTest {
  private static final long LOST = 60_001;

  private static ModelCluster sized(ModelCluster cluster, long groupBytes) {
    cluster.map.nodes().forEach(node -> cluster.memory.put(node.id(), 100L));
    cluster.map.groups().stream()
        .skip(1)
        .forEach(group -> cluster.bytes.put(group.id(), groupBytes));
    return cluster;
  }

  /** A cluster in which three nodes hold three groups, and a fourth node is empty. */
  private static ModelCluster withSpare(long groupBytes) {
    return sized(ModelCluster.of("z z z z", 3, "1 2 4", "1 2 3", "2 3 1", "3 1 2"), groupBytes);
  }

  private static long used(ModelCluster cluster, int node) {
    return cluster.report(node).memoryUsed();
  }

  private static void change(ModelCluster cluster, MapChange... changes) {
    cluster.map = MapChange.applyAll(cluster.map, List.of(changes));
  }

  @Test
  void aLostZoneIsNotRebuiltOnFullNodes() {
    ModelCluster cluster = sized(ModelCluster.even(6, 3, 12, 3), 13);
    cluster.dead.put(3, LOST);
    cluster.dead.put(6, LOST);
    cluster.settle();
    for (int node : new int[] {1, 2, 4, 5}) {
      assertTrue(used(cluster, node) <= 91, "node " + node);
    }
    assertEquals(12, cluster.blocked().replicas());
    assertTrue(cluster.blocked().reason().contains("% of its memory.max; add a node"));
    cluster.dead.clear();
    cluster.settle();
    assertEquals(Plan.Blocked.NOTHING, cluster.blocked());
  }

  @Test
  void movesInFlightCount() {
    ModelCluster cluster = withSpare(20);
    cluster.memory.put(4, 30L);
    cluster.dead.put(3, LOST);
    assertEquals(List.of(new Move(1, 3, 4)), replicaMoves(cluster));
    change(cluster, new Move(1, 3, 4));
    assertEquals(List.of(), replicaMoves(cluster));
    assertEquals(2, cluster.blocked().replicas());
  }

  private static List<MapChange> replicaMoves(ModelCluster cluster) {
    return cluster.plan().stream().filter(change -> change instanceof Move).toList();
  }

  @Test
  void aNearlyFullNodeIsReplacedByAnEqualOne() {
    ModelCluster cluster = withSpare(32);
    cluster.dead.put(3, LOST);
    cluster.settle();
    assertEquals(96, used(cluster, 4));
  }

  @Test
  void aCacheAtItsLimitIsRepairedOnAnEmptyNodeButEvictsNothingForIt() {
    ModelCluster cluster = withSpare(34);
    cluster.evicts = true;
    cluster.dead.put(3, LOST);
    cluster.memory.put(4, 80L);
    cluster.settle();
    assertEquals(68, used(cluster, 4));
    cluster.memory.put(4, 100L);
    cluster.settle();
    assertEquals(102, used(cluster, 4));
  }

  @Test
  void aDecommissionWaitsForDiskSpace() {
    ModelCluster cluster = withSpare(20);
    cluster.diskFree.put(4, 150L);
    change(cluster, new MapChange.Intended(3, NodeInfo.State.LEAVING));
    cluster.settle();
    assertEquals(60, used(cluster, 3));
    assertTrue(cluster.blocked().reason().contains("free disk space"));
    cluster.diskFree.put(4, 900L);
    cluster.settle();
    assertEquals(0, used(cluster, 3));
  }

  @Test
  void aNodeWithoutAReportGetsNothing() {
    ModelCluster cluster = withSpare(20);
    cluster.dead.put(3, LOST);
    cluster.unreported.add(4);
    cluster.awaitsReports = true;
    assertEquals(List.of(), cluster.plan());
    assertEquals(Plan.Blocked.NOTHING, cluster.blocked());
    cluster.awaitsReports = false;
    assertEquals(List.of(), replicaMoves(cluster));
    assertTrue(cluster.blocked().reason().contains("node 4 does not report"));
  }

  @Test
  void aGroupOfUnknownSizeStays() {
    ModelCluster cluster = withSpare(20);
    cluster.dead.put(3, LOST);
    cluster.unreported.addAll(List.of(1, 2));
    assertEquals(List.of(), replicaMoves(cluster));
  }

  @Test
  void balancingSparesASmallNodeWithoutAnAlert() {
    ModelCluster cluster = withSpare(10);
    cluster.memory.put(4, 13L);
    cluster.settle();
    assertEquals(0, used(cluster, 4));
    assertEquals(Plan.Blocked.NOTHING, cluster.blocked());
  }

  @Test
  void aJoiningReplicaThatNoLongerFitsGoesElsewhere() {
    ModelCluster cluster = sized(ModelCluster.of("z z z z z", 3, "1 2 3", "1 2 3"), 50);
    change(cluster, new Move(1, 3, 4));
    cluster.memory.put(4, 40L);
    assertTrue(cluster.plan().contains(new Move(1, 4, 5)));
  }

  @Test
  void slotsDoNotOverfillTheNodesOfTheirNewGroup() {
    ModelCluster cluster = sized(ModelCluster.of("z z", 1, "1", "1", "2"), 90);
    change(cluster, new MapChange.Weigh(1, 0), new MapChange.Rebalance(true));
    assertEquals(List.of(), cluster.plan());
    assertEquals(cluster.map.slots().count(1), cluster.blocked().slots());
    cluster.memory.put(2, 300L);
    assertFalse(cluster.plan().isEmpty());
  }

  @Test
  void slotsMoveFreelyBetweenGroupsOnTheSameNodes() {
    ModelCluster cluster = sized(ModelCluster.of("z", 1, "1", "1", "1"), 49);
    change(cluster, new MapChange.Weigh(1, 0), new MapChange.Rebalance(true));
    assertFalse(cluster.plan().isEmpty());
    assertEquals(List.of(1), new NewGroups(cluster.map, cluster, cluster, 1).next(1));
  }

  @Test
  void aNewGroupAvoidsNodesWithoutRoom() {
    ModelCluster cluster = withSpare(20);
    cluster.memory.put(4, 10L);
    assertEquals(List.of(3, 1, 2), new NewGroups(cluster.map, cluster, cluster, 1).next(3));
    NewGroups refused = new NewGroups(cluster.map, cluster, cluster, 1);
    assertEquals(List.of(), refused.next(4));
    assertTrue(refused.refusal().startsWith("node 4 would use 150%"), refused.refusal());
  }

  @Test
  void anUnfitNodeIsGivenNoLeadership() {
    ModelCluster cluster = ModelCluster.of("z z z", 3, "1 2 3", "1 2 3", "1 2 3", "1 2 3");
    cluster.unfit.add(3);
    assertEquals(List.of(new MapChange.Lead(1, 2)), cluster.plan());
  }

  @Test
  void randomClustersComeToRestWithinTheirLimits() {
    for (int seed = 0; seed < 30; seed++) {
      Random random = new Random(seed);
      int nodes = random.nextInt(4, 9);
      ModelCluster cluster = sized(ModelCluster.even(nodes, random.nextInt(1, 4), 10, 3), 1);
      cluster.bytes.replaceAll((_, _) -> random.nextLong(1, 50));
      cluster.memory.replaceAll((node, _) -> used(cluster, node) * 5 / 4 + random.nextLong(1, 80));
      cluster.dead.put(random.nextInt(1, nodes + 1), LOST);
      cluster.settle();
      for (int node = 1; node <= nodes; node++) {
        assertTrue(used(cluster, node) <= 0.85 * cluster.memory.get(node), "seed " + seed);
      }
    }
  }
}
