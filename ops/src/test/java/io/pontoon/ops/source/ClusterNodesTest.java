package io.pontoon.ops.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterNodesTest {
  private static final HostPort ASKED = new HostPort("seed", 6379);
  private static final String NODES =
      """
      a :7000@17000 myself,master - 0 0 1 connected 0-99 101 [101->-b]
      b 10.0.0.2:7001@17001,b.example master - 0 0 2 connected 102-16383
      c ::1:7002@17002 slave b 0 0 2 connected
      d :0@0 master,fail,noaddr - 0 0 3 disconnected
      e 10.0.0.5:7004 master - 0 0 0 connected
      """;

  @Test
  void mastersIncludeAnEmptyOneButNotAFailedOne() {
    ClusterNodes nodes = ClusterNodes.parse(NODES, ASKED, false);
    assertEquals(
        List.of(ASKED, new HostPort("10.0.0.2", 7001), new HostPort("10.0.0.5", 7004)),
        nodes.masters().stream().map(ClusterNodes.Node::place).toList());
    assertEquals(Set.of("b", "c"), nodes.shardOf(nodes.masters().get(1)));
    assertEquals(1, nodes.unassignedSlots());
    assertTrue(nodes.isMigrating());
  }

  @Test
  void withTlsAnAnnouncedNameIsPreferred() {
    assertEquals(
        "b.example", ClusterNodes.parse(NODES, ASKED, true).masters().get(1).place().host());
  }
}
