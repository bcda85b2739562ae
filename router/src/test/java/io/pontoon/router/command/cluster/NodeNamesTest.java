package io.pontoon.router.command.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.topology.ClientPorts;
import io.pontoon.common.topology.NodeInfo;
import org.junit.jupiter.api.Test;

class NodeNamesTest {
  /** redis-cli and redis-benchmark take the brackets for a part of the address. */
  @Test
  void clusterNodesHasNoBracketsAndAllElseHas() {
    NodeInfo node = new NodeInfo(1, "::1", 7001, "").at("::1", 7001, new ClientPorts(6379, 1), "");
    assertEquals("::1:6379@0", ClusterMasters.at("id", NodeNames.host(node, 6379)).address());
    assertEquals("[::1]:6379", NodeNames.address(node));
  }
}
