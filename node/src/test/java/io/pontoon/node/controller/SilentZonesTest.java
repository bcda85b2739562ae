package io.pontoon.node.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SilentZonesTest {
  private static final long SECOND = 1_000_000_000;

  /** Nodes 1 and 2 are in zone 1, nodes 3 and 4 in zone 2, and node 5 is alone in zone 3. */
  private final ClusterMap map =
      Bootstrap.map(
          "test",
          IntStream.rangeClosed(1, 5)
              .mapToObj(id -> new NodeInfo(id, "host", 7000 + id, "zone" + (id + 1) / 2))
              .toList(),
          2,
          3,
          10);

  private final SilentZones zones = new SilentZones(60_000, 0);
  private final TreeMap<Integer, Long> deadSince = new TreeMap<>();
  private long now;

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now += SECOND;
      zones.postpone(map, deadSince, now);
    }
  }

  private boolean isLost(int node) {
    return now - deadSince.get(node) > 60 * SECOND;
  }

  @Test
  void aWholeZoneIsGivenTenTimesAsLong() {
    deadSince.put(3, now);
    deadSince.put(4, now);
    pass(598);
    assertEquals(1, zones.count());
    assertFalse(isLost(3) || isLost(4));
    pass(4);
    assertTrue(isLost(3) && isLost(4));
  }

  @Test
  void theSlowerNodeOfAReturningZoneGetsTheUsualTime() {
    deadSince.put(3, now);
    deadSince.put(4, now);
    pass(300);
    deadSince.remove(3);
    pass(60);
    assertFalse(isLost(4));
    pass(1);
    assertTrue(isLost(4));
  }

  @Test
  void singleNodesAreNotWaitedFor() {
    deadSince.put(3, now);
    deadSince.put(5, now);
    pass(61);
    assertTrue(isLost(3) && isLost(5));
    deadSince.put(4, now);
    pass(1);
    assertTrue(isLost(3), "a node that was lost before its zone stays lost");
  }
}
