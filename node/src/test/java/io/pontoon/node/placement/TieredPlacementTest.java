package io.pontoon.node.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.NodeTiering;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Placement on tiered nodes, whose capacity follows their data and whose files need disk space. */
class TieredPlacementTest {
  private static final long GB = 1 << 30;

  private static NodeTiering tiering(long dataMax, long coldBytes, long diskBytes, int fullDisks) {
    return new NodeTiering(
        1, fullDisks, dataMax, dataMax / 10, 0, 0, 0, 0, coldBytes, diskBytes, 0, 0, 0, 0);
  }

  private static ModelCluster tiered(long groupBytes) {
    ModelCluster cluster = ModelCluster.even(6, 1, 24, 3);
    cluster.lanes = 1;
    for (NodeInfo node : cluster.map.nodes()) {
      cluster.memory.put(node.id(), 16 * GB);
      cluster.tiering.put(node.id(), tiering(16 * GB, 0, 0, 0));
    }
    cluster.map.groups().stream()
        .skip(1)
        .forEach(group -> cluster.bytes.put(group.id(), groupBytes));
    cluster.settle();
    return cluster;
  }

  @Test
  void replicasDoNotFollowADriftingCapacity() {
    ModelCluster cluster = tiered(GB / 8);
    for (long capacity : new long[] {13, 8, 16, 5}) {
      cluster.memory.put(2, capacity * GB);
      assertEquals(List.of(), cluster.plan(), capacity + " GB");
    }
    cluster.tiering.put(2, tiering(5 * GB, 0, 0, 0));
    cluster.settle();
    assertTrue(cluster.report(2).groups().size() < cluster.report(1).groups().size() / 2);
  }

  @Test
  void groupsShrinkWithTheCapacityButNotForAFullDisk() {
    ModelCluster cluster = tiered(GB / 8);
    cluster.configure("auto-shards", "yes");
    cluster.memory.put(2, 4 * GB);
    assertTrue(cluster.decide().toString().contains("splits above 512 MiB"));
    cluster.tiering.put(2, tiering(16 * GB, 0, 0, 1));
    assertTrue(cluster.decide().toString().contains("splits above 2048 MiB"));
  }

  /** Without tiering, a group of 20 bytes needs 160: thrice its size, and a tenth of the disk. */
  @ParameterizedTest
  @CsvSource({"0, 0, 200", "50, 60, 240", "50, 300, 200"})
  void theDiskKeepsRoomForTwiceTheColdBytes(long coldBytes, long diskBytes, long needed) {
    ModelCluster cluster = ModelCluster.of("z z z z", 3, "1 2 4", "1 2 3");
    cluster.bytes.put(1, 20L);
    cluster.tiering.put(4, tiering(1_000, coldBytes, diskBytes, 0));
    cluster.map =
        MapChange.applyAll(cluster.map, List.of(new MapChange.Intended(3, NodeInfo.State.LEAVING)));
    cluster.diskFree.put(4, needed - 1);
    assertTrue(cluster.blocked().reason().contains("free disk space"));
    cluster.diskFree.put(4, needed);
    assertEquals(Plan.Blocked.NOTHING, cluster.blocked());
  }
}
