package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.Trace;
import io.pontoon.tests.sim.work.WorldClients;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A cluster whose nodes have all been replaced, one after the other: who starts then finds it by
 * those that are there now.
 */
@Tag("integration")
final class FoundersLeaveTest {
  private static final long SECOND = 1_000_000_000;
  private static final int FOUNDERS = 3;
  private static final long ENDS = 25 * SECOND;

  private final SimWorld world =
      new SimWorld(Plan.draw(1, new Settings(FOUNDERS, 2, 2, 3, ENDS, Set.of())), new Trace(false));
  private boolean restarted;
  private int removedReplicas;

  @Test
  void routersAndNodesThatStartAfterwardsFindTheOthers() {
    for (int i = 1; i <= Plan.SPARES; i++) {
      world.at(SECOND + i * SECOND / 2, world::joins);
    }
    world.at(4 * SECOND, this::replace);
    try {
      new WorldClients(world).run();
    } finally {
      world.close();
    }
    assertTrue(restarted, "the founders have not left in time");
    assertTrue(removedReplicas > 0);
  }

  private void replace() {
    ClusterMap map = world.watch().map();
    boolean gone = true;
    for (SimNode node : world.machines().subList(0, FOUNDERS)) {
      assertKnowsOnlyItsOwnLeaders(node);
      NodeInfo info = map.node(node.id());
      if (info != null) {
        gone = false;
        node.leaving();
        world
            .nemesis()
            .request(
                info.isActive()
                    ? new MapChange.Intended(node.id(), NodeInfo.State.LEAVING)
                    : new MapChange.Removed(node.id()));
      } else {

        world.leaves(node);
      }
    }
    if (gone) {
      restart();
    } else {
      world.after(SECOND / 2, this::replace);
    }
  }

  /** A controller takes an outdated leader for a transfer in progress, and starts no others. */
  private void assertKnowsOnlyItsOwnLeaders(SimNode node) {
    List<Lane> lanes = node.core() == null ? List.of() : node.core().lanes().all();
    for (GroupInfo group : world.watch().map().groups()) {
      if (!lanes.isEmpty()
          && lanes.stream().allMatch(lane -> lane.replicas().find(group.id()) == null)) {
        assertEquals(0, lanes.getFirst().parts().leaderBroadcast().leader(group.id()));
        removedReplicas++;
      }
    }
  }

  private void restart() {
    restarted = true;
    for (SimRouter router : world.routers()) {
      router.die(SimProcess.End.KILLED);
      assertNull(router.core());
      world.after(SECOND / 10, router::start);
    }
    SimNode wiped = world.nodes().getFirst();
    world.losses().mayStrike(wiped).wipe();
  }
}
