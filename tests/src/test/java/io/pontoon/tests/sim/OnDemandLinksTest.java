package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.MembershipConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.Neighbors;
import io.pontoon.node.meta.MapChange;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a cluster that is too large to connect every pair of nodes. It has few groups, so most
 * nodes are empty.
 */
@Tag("integration")
final class OnDemandLinksTest extends Scenario {
  private static final int NODES = Neighbors.MESH_NODES_MAX + 2;
  private static final int GROUP = 7;

  private void startLarge() {
    Plan plan =
        Plan.draw(1, new Settings(NODES, 2, 1, GROUP + 1, SECOND, EnumSet.noneOf(FaultKind.class)));
    plan =
        plan.inAHurry(
            MILLI / 4,
            plan.thinkNanos(),
            plan.lookers(),
            plan.routerConfig().with(RouterConfig.DEADLINE, 5_000));
    boot(
        plan.with(
            plan.nodeConfig()
                .with(NodeConfig.CLUSTER_REPLICAS, 3)
                .with(NodeConfig.RAFT_ELECTION_TIMEOUT, 300)
                .with(NodeConfig.RAFT_HEARTBEAT, 50)
                .with(PlacementConfig.DEAD_AFTER, 600_000)
                .with(MembershipConfig.PROBE_INTERVAL, 2_000)));
    pass(65 * SECOND); // lets the links from startup close
  }

  private static BitSet linkedNodes(SimProcess process) {
    BitSet nodes = new BitSet();
    for (SimConnection.End end : process.processRun().ends()) {
      if (end.other().processRun.process() instanceof SimNode node) {
        nodes.set(node.id());
      }
    }
    return nodes;
  }

  private ClusterClient loop(int router) {
    return router(router).core().clientGateway().loops().getFirst().clusterClient();
  }

  @Test
  void linksOpenOnDemandAndServeAsAMeshDoes() {
    startLarge();
    onlyNeighborsAreLinked();
    aLeaderMoveReachesEachLoopOnceAsAPatch();
    aGroupInUseFailsOverAtOnceAndAnUnusedOneIsNotShownAtADeadNode();
    assertFalse(
        call("NODES").contains("suspect"), "a status request opens the links that it needs");
  }

  private void onlyNeighborsAreLinked() {
    ClusterMap map = world.watch().map();
    assertEquals(Neighbors.ofRouter(map, 0), linkedNodes(router(2)));
    for (SimNode node : world.nodes()) {
      BitSet neighbors = Neighbors.ofNode(map, node.id(), true);
      neighbors.clear(node.id());
      assertEquals(neighbors, linkedNodes(node), node.name());
    }
  }

  private void aLeaderMoveReachesEachLoopOnceAsAPatch() {
    List<Byte> kinds = new ArrayList<>();
    world
        .network()
        .tapEnds((from, packet) -> {
          if (from.other().processRun.process() == router(2)
              && (packet.kind() == Frame.MAP || packet.kind() == Frame.MAP_PATCH)) {
            kinds.add(packet.kind());
          }
        });
    int to = world.watch().map().group(GROUP).replicas().getLast().node();
    world.nemesis().request(new MapChange.ManualLead(GROUP, to));
    pass(2 * SECOND);
    assertEquals(Collections.nCopies(world.plan().routerLoops(), Frame.MAP_PATCH), kinds);
    assertEquals(to, leader(GROUP).id());
    assertEquals(to, loop(2).leader(GROUP));
  }

  private void aGroupInUseFailsOverAtOnceAndAnUnusedOneIsNotShownAtADeadNode() {
    String key = key(GROUP);
    check("SET " + key + " 1", "+OK");
    SimNode dead = leader(GROUP);
    dead.downFor(3_600 * SECOND);
    dead.die(SimProcess.End.KILLED);
    long killedAt = world.time();
    check("INCR " + key, ":2");
    assertTrue(world.time() - killedAt < SECOND, "the new leader was not heard of at once");
    pass(15 * SECOND);
    assertFalse(loop(1).nodes().isUp(dead.id()));
    assertNotEquals(dead.id(), loop(1).leader(GROUP));
    assertNotEquals(0, loop(1).leader(GROUP));
  }
}
