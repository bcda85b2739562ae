package io.pontoon.ops.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class NodeTableTest {
  @Test
  void podsAreNamedAndTheMetaGroupIsCountedApart() {
    List<String> nodes =
        List.of(
            "Cluster Nodes:",
            "NODE ID ADDRESS ROLE STATE ZONE GROUPS LED LAG CLIENTS INTENT",
            "node1 shop-pontoon-nodes-0.n.a.svc.cluster.local:7001 LEADER ALIVE - 3 1 0 - ACTIVE",
            "node2 10.0.0.2:7001 FOLLOWER ALIVE z1 2 2 7 - LEAVING");
    List<String> shards =
        List.of(
            "GROUP STATE SLOTS ARRIVING LEAVING WEIGHT LEADER NODES KEYS BYTES",
            "1 ACTIVE 8192 0 0 1 node2 2,1 0 0",
            "2 ACTIVE 8192 0 0 1 node2 2,1 0 0",
            "TOTAL 16384 0 0 0 0");
    assertEquals(
        """
        NODE    HOST                 STATE    INTENT   ZONE  SHARDS  LEADS  META      LAG
        node1   shop-pontoon-nodes-0 ALIVE    ACTIVE   -     2       0      leader    0
        node2   10.0.0.2:7001        ALIVE    LEAVING  z1    2       2      -         7\
        """,
        NodeTable.of(nodes, shards));
  }
}
