package io.pontoon.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests which groups split, and on which nodes the new groups are placed. All load consists of
 * writes, which followers execute too.
 */
final class SplitChoiceTest {
  private static final long LANE = 100_000;

  private ModelCluster cluster;
  private Sizing.Past past = Sizing.Past.NONE;

  private void start(String zones, int lanes, String... groups) {
    cluster = ModelCluster.of(zones, 3, groups);
    cluster.placementLimits = PlacementLimits.DEFAULT;
    cluster.lanes = lanes;
    cluster.laneCapacity = LANE;
    cluster.rebalance(true);
    cluster.configure(PlacementOptions.AUTO_SHARDS, "yes");
  }

  /** Spreads a percentage of a lane's work over {@code slots} of a group's slots. */
  private void load(int group, int percent, int slots) {
    IntStream.range(0, SlotOwners.SLOTS)
        .filter(slot -> cluster.map.slots().of(slot) == group)
        .limit(slots)
        .forEach(slot -> cluster.slotWork.put(slot, LANE * percent / 100 / slots));
    cluster.finish();
  }

  private Plan decide() {
    return new Planner().decide(cluster.map, cluster, new Writes(), PlacementLimits.DEFAULT);
  }

  private static List<Integer> added(Plan plan) {
    return plan.changes().stream()
        .filter(MapChange.Reshape.class::isInstance)
        .flatMap(change -> ((MapChange.Reshape) change).added().stream())
        .map(MapChange.AddGroup::group)
        .toList();
  }

  private void apply(Plan plan) {
    plan.changes().forEach(change -> cluster.map = MapChange.apply(cluster.map, change));
    cluster.finish();
    cluster.arriveAll();
    past = new Sizing.Past(0, 0, plan.sizing().split());
  }

  @Test
  void aSplitThatRelievedItsLaneDoesNotKeepOtherGroupsWhole() {
    start("a a a", 8, "1 2 3", "1 2 3", "2 3 1", "3 1 2");
    load(1, 72, 100);
    load(2, 68, 100);
    load(3, 68, 100);
    Plan first = decide();
    assertEquals(List.of(4), added(first));
    apply(first);

    cluster.slotWork.replaceAll((_, work) -> work * 14 / 10);
    cluster.finish();

    Plan second = decide();
    assertFalse(added(second).isEmpty(), second.sizing()::groups);
  }

  @Test
  void thePartOfABusyGroupGetsAnotherLane() {
    start("a a a", 4, "1 2 3", "1 2 3", "2 3 1", "3 1 2", "2 1 3");
    load(1, 80, 100);

    List<Integer> added = added(decide());

    assertEquals(1, added.size());
    assertNotEquals(1, added.getFirst() % 4, "followers execute both parts on the busy lane");
  }

  @Test
  void aQuietGroupIsNotSplitForTheWritesOfAFollowerOnItsLane() {
    start("a a a", 2, "1 2 3", "1 2 3", "3 1 2", "2 3 1");
    load(1, 95, 1);
    load(3, 1, 100);

    Plan plan = decide();

    assertEquals(List.of(), added(plan), plan.decisions()::toString);
  }

  /**
   * Node 1 leads groups 1 and 7 on the same lane. Group 1 has a hot slot, and group 7 is quiet.
   * Every other group has some load, so swapping leaders would not relieve the lane.
   */
  @Test
  void aQuietGroupIsNotSplitForAHotSlotOnItsLane() {
    String[] orders = {"3 1 2", "1 2 3", "2 3 1"};
    start("a a a", 2, IntStream.range(0, 13).mapToObj(id -> orders[id % 3]).toArray(String[]::new));
    load(1, 80, 1);
    IntStream.rangeClosed(2, 12).forEach(group -> load(group, 4, 100));

    for (int round = 0; round < 5; round++) {
      Plan plan = decide();
      assertEquals(List.of(), added(plan), plan.decisions()::toString);
      apply(plan);
    }
  }

  /** The model's load, with the time that each lane spends on leaders and followers. */
  private final class Writes implements Load {
    @Override
    public LoadReport report(int node) {
      int[] millis = new int[cluster.lanes];
      for (GroupInfo group : cluster.map.groups()) {
        if (group.replicaOn(node) != null) {
          millis[group.id() % millis.length] += cluster.measure(group.id()).busyMillis();
        }
      }
      LoadReport its = cluster.report(node);
      return new LoadReport(
          its.memoryUsed(),
          its.memoryMax(),
          false,
          0,
          0,
          false,
          its.groups(),
          its.lanes(),
          its.replicasMax(),
          Arrays.stream(millis).map(each -> Math.min(1000, each)).boxed().toList(),
          NodeTiering.OFF);
    }

    @Override
    public int leader(int group) {
      return cluster.leader(group);
    }

    @Override
    public long bytes(int group) {
      return cluster.bytes(group);
    }

    @Override
    public long emptyMillis(int group) {
      return 0;
    }

    @Override
    public long overloadMillis(int group) {
      return cluster.overloadMillis(group);
    }

    @Override
    public long restMillis() {
      return cluster.restMillis();
    }

    @Override
    public Sizing.Past past() {
      return past;
    }
  }
}
