package io.pontoon.tests.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterRules;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The prefix rules that a cluster is created with. */
class InitialRulesTest extends Scenario {
  private ClusterMap map() {
    return world.watch().map();
  }

  @Test
  void keysOfAQueueShareASlotAndMoveWithItToANewGroup() {
    start(1);
    int slot = slotOf("bull:mail:");
    check("MSET bull:mail:1 a bull:mail:2 b bull:mail:id 2", "+OK");
    check("CLUSTER COUNTKEYSINSLOT " + slot, ":3");
    check("CLUSTER KEYSLOT bull:mail:1", ":" + slotOf("bull:mail:1"));
    assertTrue(call("ROUTE bull:mail:1").contains("bull:*:"));
    assertEquals(slot, map().slotOf("bull:mail:1".getBytes(US_ASCII)));

    world.nemesis().request(new MapChange.AddGroup(3, List.of(1, 2, 3)));
    await("the new group", () -> map().group(3) != null);
    world.nemesis().request(new MapChange.Depart(slot, map().slots().of(slot), 3));
    await("the move", () -> map().slots().of(slot) == 3);
    check("INCR bull:mail:id", ":3");
    check("CLUSTER COUNTKEYSINSLOT " + slot, ":3");
    check("DBSIZE", ":3");
  }

  @Test
  void aClusterMayStartWithoutRules() {
    start(2, config -> config.with(NodeConfig.CLUSTER_PREFIX_RULES, PrefixRules.NONE));
    assertEquals(ClusterRules.NONE, map().rules());
  }

  @Test
  void aClusterOfAnEarlierVersionHasNoRulesAndGetsNoneByAnUpgrade() {
    start(3, config -> config.with(NodeConfig.CLUSTER_VERSION, 5));
    check("SET bull:mail:1 a", "+OK");
    check("UPGRADE FINISH", "+OK");
    assertEquals(ClusterRules.NONE, map().rules());
    check("CLUSTER COUNTKEYSINSLOT " + slotOf("bull:mail:1"), ":1");
  }
}
