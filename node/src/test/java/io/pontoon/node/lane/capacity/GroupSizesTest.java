package io.pontoon.node.lane.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupSizesTest {
  private static final long MAXMEMORY = 1_300;

  private static ClusterMap map(int nodeOfGroupOne) {
    List<NodeInfo> nodes = List.of(new NodeInfo(1, "a", 7001, ""), new NodeInfo(2, "b", 7001, ""));
    ClusterMap first = Bootstrap.map("c", nodes, 2, 1, 8);
    GroupInfo one = new GroupInfo(1, List.of(new GroupInfo.ReplicaInfo(1, nodeOfGroupOne)), 1);
    return first
        .next(nodes, List.of(first.group(0), one, first.group(2)))
        .configured(first.settings().with(Map.of("maxmemory", Long.toString(MAXMEMORY))));
  }

  /** One lane gets the new map before the lane of the group that has left measures again. */
  @Test
  void aGroupThatLeavesTheNodeCountsOnce() {
    GroupSizes sizes = new GroupSizes(1);
    sizes.follow(map(1));
    sizes.measured(1, 1_000, false);
    sizes.told(new GroupSizes.Announcement(List.of(new GroupSizes.Size(1, 1_000))));
    sizes.measured(2, 100, true);

    sizes.follow(map(2));
    assertEquals(0, sizes.excess(MAXMEMORY, false));

    sizes.measured(2, 400, true);
    assertTrue(sizes.excess(MAXMEMORY, false) > 0);
  }
}
