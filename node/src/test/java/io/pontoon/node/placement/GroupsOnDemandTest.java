package io.pontoon.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.env.Clock;
import io.pontoon.common.membership.Member;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.AdminRequest;
import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.controller.Controller;
import io.pontoon.node.meta.MapChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the real controller with default settings on a model of three nodes with eight lanes. In the
 * model, a lane serves {@link #LANE} commands per second, which its leaders share.
 */
@Tag("integration")
final class GroupsOnDemandTest {
  private static final long LANE = 100_000;
  private static final int LANES = 8;
  private static final long GB = 1L << 30;
  private static final long HOUR = 3_600;
  private static final int STRIDE = 64;

  private ModelCluster cluster = ModelCluster.of("a a a", 3, "1 2 3", "2 3 1");
  private final List<MapChange> changes = new ArrayList<>();
  private final Controller controller;
  private long millis;

  /**
   * The commands per second that clients try to send, and the commands per second that the cluster
   * can serve.
   */
  private long demand;

  private long capacity = Long.MAX_VALUE;
  private long bytes;
  private long memory = 64 * GB;
  private boolean writes;
  private int hotSlot = -1;
  private long served;

  GroupsOnDemandTest() {
    cluster.rebalance(true);
    cluster.configure(PlacementOptions.AUTO_SHARDS, "yes");
    cluster.configure(ClusterSettings.LEADERS_PACKED, "yes");
    Clock clock =
        new Clock() {
          @Override
          public long monotonicNanos() {
            return millis * 1_000_000;
          }

          @Override
          public long wallMillis() {
            return millis;
          }
        };
    controller = new Controller(1, PlacementLimits.DEFAULT, clock, _ -> true, 1, new Around());
    controller.slotsPerSecond(0);
    controller.pollReportsWith(() -> {});
  }

  private final class Around implements Controller.Environment {
    @Override
    public ClusterMap map() {
      return cluster.map;
    }

    @Override
    public int leader(int group) {
      return cluster.leader(group);
    }

    @Override
    public List<Member> members() {
      return List.of();
    }

    @Override
    public void tell(PeerChannel to) {
      throw new AssertionError("no node joins");
    }

    @Override
    public void request(MapChange change) {
      cluster.map = MapChange.apply(cluster.map, change);
      if (!(change instanceof MapChange.Depart)) {
        changes.add(change);
      }
    }
  }

  private List<GroupInfo> groups() {
    return cluster.map.groups().stream()
        .filter(group -> group.id() != 0 && !group.isLeaving())
        .toList();
  }

  private int laneOf(int group) {
    return cluster.leader(group) * LANES + group % LANES;
  }

  private long leadingLanes() {
    return groups().stream().map(group -> laneOf(group.id())).distinct().count();
  }

  private void report() {
    TreeMap<Integer, TreeMap<Integer, Long>> slots = new TreeMap<>();
    long[] wanted = new long[4 * LANES];
    int count = hotSlot < 0 ? SlotOwners.SLOTS / STRIDE : 1;
    for (int i = 0; i < count; i++) {
      int slot = hotSlot < 0 ? i * STRIDE + STRIDE - 1 : hotSlot;
      int group = cluster.map.slots().of(slot);
      slots.computeIfAbsent(group, _ -> new TreeMap<>()).put(slot, 1L);
      wanted[laneOf(group)] += demand / count;
    }
    long possible = LongStream.of(wanted).map(work -> Math.min(work, LANE)).sum();
    double shared = Math.min(1, (double) capacity / Math.max(1, possible));
    served = Math.round(possible * shared);
    for (int node = 1; node <= 3; node++) {
      List<LoadReport.Group> held = new ArrayList<>();
      List<Integer> laneMillis =
          IntStream.range(0, LANES).mapToObj(lane -> followerMillis(wanted, lane)).toList();
      for (int group : slots.keySet()) {
        long size = bytes / count * slots.get(group).size();
        long work =
            demand / count * slots.get(group).size() * LANE / Math.max(LANE, wanted[laneOf(group)]);
        List<Integer> quantiles = LoadReport.quantiles(slots.get(group));
        held.add(
            cluster.leader(group) == node
                ? new LoadReport.Group(
                    group,
                    size,
                    Math.round(work * shared),
                    (int) (1000 * work / LANE),
                    quantiles,
                    quantiles)
                : new LoadReport.Group(group, size));
      }
      controller.onReport(
          node,
          new LoadReport(
              bytes, memory, false, 0, 0, false, held, LANES, 1_000, laneMillis, NodeTiering.OFF));
    }
  }

  /**
   * The milliseconds that a lane spends on its follower replicas. In the model, every node has a
   * replica of every group and executes all writes.
   */
  private int followerMillis(long[] wanted, int lane) {
    long work = IntStream.rangeClosed(1, 3).mapToLong(node -> wanted[node * LANES + lane]).sum();
    return writes ? (int) Math.min(1000, 1000 * work / LANE) : 0;
  }

  /**
   * Runs the model. A slot takes 50 ms to move. While nothing changes, ticks are up to five minutes
   * apart.
   */
  private void run(long seconds, LongUnaryOperator demandAt) {
    int calm = 0;
    for (long end = millis + 1000 * seconds; millis < end; ) {
      millis +=
          Math.min(
              end - millis,
              cluster.map.slots().equals(cluster.map.ring().targets())
                  ? calm < 60 ? 250 : 300_000
                  : 50);
      demand = demandAt.applyAsLong(millis / 1000);
      List<SlotMove> moves = cluster.map.moves();
      if (!moves.isEmpty()) {
        cluster.finish();
        moves.forEach(move -> controller.arrived(move, 0, 0));
      }
      ClusterMap before = cluster.map;
      report();
      controller.tick();
      calm = cluster.map.equals(before) && moves.isEmpty() ? calm + 1 : 0;
    }
  }

  private String status() {
    StringBuilder text = new StringBuilder();
    controller.ask(
        new AdminRequest(1, List.of("REBALANCE", "STATUS")), reply -> text.append(reply.text()));
    return text.toString();
  }

  private void assertStatus(String expected) {
    assertTrue(status().contains(expected), this::status);
  }

  private void assertAtRest() {
    assertEquals(cluster.map.ring().targets(), cluster.map.slots(), this::status);
  }

  @Test
  void aLoadThatFitsOneLaneKeepsOneGroup() {
    run(HOUR, _ -> LANE * 6 / 10);

    assertEquals(List.of(), changes);
    assertStatus("groups_reason:1, the minimum");
    assertStatus("leaders_reason:packed on node 2");
    assertStatus("hot_slots:none");
  }

  @Test
  void aLoadOfEightLanesIsBalancedWithinAMinuteAndStaysSoForTwoDays() {
    run(46, _ -> 8 * LANE);

    assertAtRest();
    assertEquals(8 * LANE, served, this::status);
    assertEquals(groups().size(), leadingLanes());
    assertEquals(
        1, changes.stream().filter(MapChange.Reshape.class::isInstance).count(), this::status);
    changes.clear();
    Random noise = new Random(1);
    // The load swings between a twentieth and all of its peak each day.
    run(
        48 * HOUR,
        second ->
            (long)
                (7.5
                    * LANE
                    * (0.525 + 0.475 * Math.cos(second * Math.PI / 12 / HOUR))
                    * (0.95 + 0.05 * noise.nextDouble())));
    assertEquals(
        List.of(),
        changes.stream()
            .filter(
                change -> change instanceof MapChange.Reshape || change instanceof MapChange.Move)
            .toList(),
        this::status);

    assertTrue(changes.size() <= 4 * groups().size(), this::status);
  }

  @Test
  void quietGroupsGatherAfterAMinuteAndMergeAfterTheDelay() {
    run(60, _ -> 2 * LANE);
    int split = groups().size();
    assertTrue(split > 2, this::status);

    run(200, _ -> LANE / 100);
    assertEquals(
        1,
        groups().stream().map(group -> cluster.leader(group.id())).distinct().count(),
        this::status);
    run(35 * HOUR, _ -> LANE / 100);
    assertEquals(split, groups().size());
    assertStatus("merge if they stay small and quiet");
    run(2 * HOUR, _ -> LANE / 100);
    assertEquals(1, groups().size(), this::status);
    assertAtRest();
  }

  @Test
  void aClusterOfTheLastReleaseKeepsItsGroupsUntilTheMergeDelayAfterItsUpgrade() {
    cluster =
        ModelCluster.of("a a a", 3, "1 2 3", "2 3 1", "3 1 2", "1 2 3", "2 3 1", "3 1 2", "1 2 3");
    cluster.rebalance(true);
    cluster.configure(PlacementOptions.AUTO_SHARDS, "yes");
    cluster.map = cluster.map.founded(ClusterVersion.GROUPS_ON_DEMAND - 1);
    run(40 * HOUR, _ -> LANE / 100);
    assertEquals(6, groups().size());
    assertStatus("leaders_reason:spread, because the upgrade is not finished");

    cluster.map = cluster.map.upgraded(ClusterVersion.GROUPS_ON_DEMAND);
    run(35 * HOUR, _ -> LANE / 100);
    assertEquals(6, groups().size());
    assertStatus("leaders_reason:packed");
    run(2 * HOUR, _ -> LANE / 100);
    assertEquals(1, groups().size(), this::status);
  }

  @Test
  void aSplitThatDoesNotRaiseTheRateIsTheLast() {
    capacity = LANE;

    run(600, _ -> 30 * LANE);

    assertEquals(
        1, changes.stream().filter(MapChange.Reshape.class::isInstance).count(), this::status);
    assertStatus("not split, because the last split did not raise its capacity");
  }

  @Test
  void oneHotKeySplitsNothing() {
    hotSlot = 77;

    run(600, _ -> 3 * LANE);

    assertEquals(List.of(), changes);
    assertStatus("not split, because its load is in one slot");
  }

  @Test
  void groupsThatSplitForSizeKeepOneLaneUntilItIsBusy() {
    bytes = 13 * GB;

    run(120, _ -> LANE / 10);
    assertEquals(5, groups().size(), this::status);
    assertEquals(1, leadingLanes(), this::status);
    assertEquals(0, changes.stream().filter(MapChange.Lead.class::isInstance).count());

    run(60, _ -> LANE);
    assertEquals(5, groups().size(), this::status);
    assertEquals(3, leadingLanes(), this::status);
    assertStatus("leaders_reason:spread");
  }

  @Test
  void writesThatFillTheSameLaneOfEveryNodeGetOtherLanes() {
    bytes = 9 * GB;
    writes = true;
    run(120, _ -> LANE / 10);
    assertEquals(1, leadingLanes(), this::status);

    run(120, _ -> LANE);

    assertTrue(
        groups().stream().map(group -> group.id() % LANES).distinct().count() > 1, this::status);
  }

  @ParameterizedTest
  @ValueSource(ints = {56, 160})
  void manyGroupsOfOneLaneLeaveItWhenWritesFillIt(int gigabytes) {
    bytes = gigabytes * GB;
    memory = 4 * bytes;
    writes = true;
    run(600, _ -> LANE / 10);
    assertTrue(groups().size() >= 20, this::status);
    assertEquals(1, leadingLanes(), this::status);

    run(300, _ -> LANE * 85 / 100);
    assertFalse(status().contains("is busy but not split"), this::status);

    run(300, _ -> 3 * LANE);
    assertEquals(3.0 * LANE, (double) served, 0.01 * LANE, this::status);
  }

  @Test
  void aLargeSlotIsNamedAsTheReasonForALargeGroup() {
    hotSlot = 77;
    bytes = 9 * GB;
    run(60, _ -> LANE / 10);
    assertStatus("is large but not split, because its data is in one slot");
  }
}
