package io.pontoon.node.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.env.Clock;
import io.pontoon.common.membership.Member;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.SlotMove;
import io.pontoon.common.topology.SlotOwners;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.placement.LoadReport;
import io.pontoon.node.placement.PlacementLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A group of 200 MB is split in virtual time, with the default limits and moves of a set cost. */
class MovePaceTest implements Controller.Environment, Clock {
  private static final long BYTES = 200_000_000;
  private static final int STEP_MILLIS = 10;
  private static final int TICK_MILLIS = 250;
  private static final int SLOTS_PER_NODE = 256;

  /** A wave takes this long for its commits, and then a millisecond for every two slots. */
  private static final int WAVE_MILLIS = 50;

  private final Controller controller =
      new Controller(
          1,
          new PlacementLimits(
              60_000,
              PlacementLimits.UNLIMITED,
              2,
              8,
              PlacementLimits.UNLIMITED,
              SLOTS_PER_NODE,
              30_000,
              SLOTS_PER_NODE,
              PlacementLimits.Thresholds.DEFAULT),
          this,
          node -> true,
          77,
          this);
  private final List<MapChange> requested = new ArrayList<>();
  private ClusterMap map =
      Bootstrap.map(
              "pace",
              IntStream.rangeClosed(1, 3).mapToObj(id -> new NodeInfo(id, "h", id, "")).toList(),
              1,
              3,
              150)
          .next(77);
  private long millis;
  private long movingMillis;
  private long waveMillis;

  @Test
  void oneWriterDoesNotSlowASplitDown() {
    split(250);
    assertTrue(millis < 10_000, millis + " ms");
  }

  @Test
  void aBusyConnectionHasNoFrozenSlotsForMostOfTheTime() {
    split(100_000);
    assertTrue(4 * movingMillis < millis, movingMillis + " of " + millis + " ms");
  }

  private void split(long commandsPerSecond) {
    controller.slotsPerSecond(0);
    controller.pollReportsWith(() -> {});
    controller.tick();
    request(new MapChange.AddGroup(2, List.of(1, 2, 3)));
    for (; map.slots().count(2) < SlotOwners.SLOTS / 2; millis += STEP_MILLIS) {
      assertTrue(millis < 600_000, "the split does not end");
      if (millis % TICK_MILLIS == 0) {
        report(commandsPerSecond);
        controller.tick();
      }
      if (controller.hasWaitingMoves()) {
        controller.startMoves();
      }
      advanceMoves();
      if (!requested.isEmpty()) {
        map = MapChange.applyAll(map, requested);
        requested.clear();
        controller.onMap(map);
      }
      assertTrue(map.moves().size() <= SLOTS_PER_NODE, map.moves().size() + " concurrent moves");
    }
    assertEquals(List.of(), List.copyOf(map.moves()));
  }

  private void advanceMoves() {
    if (map.moves().isEmpty()) {
      return;
    }
    movingMillis += STEP_MILLIS;
    waveMillis += STEP_MILLIS;
    if (waveMillis >= WAVE_MILLIS + map.moves().size() / 2) {
      waveMillis = 0;
      for (SlotMove move : map.moves()) {
        request(new MapChange.Arrived(move));
        controller.arrived(move, BYTES / SlotOwners.SLOTS, 12);
      }
    }
  }

  private void report(long commandsPerSecond) {
    for (int node = 1; node <= 3; node++) {
      List<LoadReport.Group> groups = new ArrayList<>();
      for (int group = 1; group <= 2; group++) {
        long slots = map.slots().count(group);
        long work = node == 1 ? commandsPerSecond * slots / SlotOwners.SLOTS : 0;
        long bytes = BYTES * slots / SlotOwners.SLOTS;
        groups.add(new LoadReport.Group(group, bytes, work, 0, List.of(), List.of()));
      }
      controller.onReport(node, new LoadReport(BYTES, 0, false, 0, 0, false, groups));
    }
  }

  @Override
  public ClusterMap map() {
    return map;
  }

  @Override
  public int leader(int group) {
    return 1;
  }

  @Override
  public List<Member> members() {
    return List.of();
  }

  @Override
  public void request(MapChange change) {
    requested.add(change);
  }

  @Override
  public void tell(PeerChannel to) {}

  @Override
  public long monotonicNanos() {
    return millis * 1_000_000;
  }

  @Override
  public long wallMillis() {
    return millis;
  }
}
