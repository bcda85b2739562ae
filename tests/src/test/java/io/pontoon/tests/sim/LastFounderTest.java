package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.sim.work.AddressRepair;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A founder whose settings name only nodes that have left. */
@Tag("integration")
final class LastFounderTest extends Scenario {
  @Test
  void itRejoinsBySeedsWithAnEmptyDiskAtANewAddress() {
    SimNode last = replaceTwoFounders();

    last.moves();
    last.wipe();
    AddressRepair repair = new AddressRepair(world);
    await("a stranded node", () -> repair.strandedNodes().equals(List.of(last)));
    repair.start();

    await("the rejoin", () -> last.core() != null && last.core().isInMap());
    check("GET k", "$v");
  }

  /**
   * A node with an empty disk relays no gossip, so the other two nodes can find each other only
   * through their seed addresses.
   */
  @Test
  void twoNodesWithNewAddressesFindEachOtherBesideOneWithAnEmptyDisk() {
    SimNode founder = replaceTwoFounders();
    SimNode joined = world.machines().get(3);
    pass(2 * SECOND);
    for (SimRouter router : world.routers()) {
      world.nodes().forEach(node -> separate(router, node)); // Routers would relay the gossip.
    }
    for (SimNode node : List.of(founder, joined)) {
      node.moves();
      node.downFor(2 * SECOND);
      node.die(SimProcess.End.KILLED);
    }

    world.machines().get(4).wipe();
    pass(2 * SECOND);

    await("a majority", () -> world.watch().leaderOf(0) != null);
    await(
        "the rejoin",
        () ->
            world.nodes().stream().allMatch(node -> node.core() != null && node.core().isInMap()));
  }

  /** The two nodes' settings name only each other's old addresses and the third node. */
  @Test
  void aNodeWithAnEmptyDiskTellsTwoOthersWhereTheyHaveMoved() {
    SimNode founder = replaceTwoFounders();
    List<SimNode> joined = world.machines().subList(3, 5);
    pass(2 * SECOND);
    for (SimRouter router : world.routers()) {
      world.nodes().forEach(node -> separate(router, node)); // Routers would relay the gossip.
    }
    for (SimNode node : world.nodes()) {
      node.downFor(3_600 * SECOND);
      node.die(SimProcess.End.KILLED);
    }
    founder.wipe();
    for (SimNode node : joined.reversed()) {
      node.moves();
      node.start();
      pass(SECOND);
    }
    founder.seedWithAll();
    founder.start();
    await("a running founder", () -> founder.core() != null);
    assertEquals(List.of(), new AddressRepair(world).strandedNodes());

    await("a majority", () -> world.watch().leaderOf(0) != null);
    await("the rejoin", () -> founder.core().isMember());
  }

  @Test
  void aRouterThatKnowsOnlyRemovedNodesAndOldAddressesIsRestarted() {
    SimNode founder = replaceTwoFounders();
    SimNode joined = world.joins();
    await("a new node", () -> joined.core() != null && joined.core().isInMap());
    remove(founder);
    pass(2 * SECOND);
    assertFalse(router(2).isStranded());
    for (SimNode node : world.nodes()) {
      node.moves();
      node.die(SimProcess.End.KILLED);
    }
    pass(2 * SECOND);
    assertTrue(router(2).isStranded());

    new AddressRepair(world).start();
    pass(5 * SECOND);
    check("GET k", "$v");
  }

  /**
   * The router can reach only one node. That node was wiped, so the router's cluster map still has
   * the ID of its former data directory.
   */
  @Test
  void aRouterGetsTheMapFromANamedNodeThatWasWipedAndHasMoved() {
    SimNode founder = replaceTwoFounders();
    pass(2 * SECOND);
    world.nodes().forEach(node -> separate(router(2), node));
    for (SimNode node : List.copyOf(world.nodes())) {
      node.moves();
      node.seedWithAll();
      if (node.equals(founder)) {
        node.wipe();
      } else {
        node.die(SimProcess.End.KILLED);
      }
      await(
          "the new address in the map",
          () ->
              node.core() != null
                  && node.core().isInMap()
                  && node.core().map().node(node.id()).port() == node.port());
      pass(2 * SECOND);
    }

    world.network().heal();
    pass(3 * SECOND);
    check("GET k", "$v");
  }

  /** Replaces two of the founding nodes by new nodes, and returns the founder that stays. */
  private SimNode replaceTwoFounders() {
    start(1);
    check("SET k v", "+OK");
    for (int id : new int[] {1, 3}) {
      SimNode joined = world.joins();
      await("a new node", () -> joined.core() != null && joined.core().isInMap());
      remove(world.machines().get(id - 1));
    }
    return world.machines().get(1);
  }

  private void remove(SimNode node) {
    node.leaving();
    await(
        "the removal",
        () -> {
          NodeInfo info = world.nodes().get(world.nodes().size() - 1).core().map().node(node.id());
          if (info != null) {
            world
                .nemesis()
                .request(
                    info.isActive()
                        ? new MapChange.Intended(node.id(), NodeInfo.State.LEAVING)
                        : new MapChange.Removed(node.id()));
          }
          return info == null;
        });
    world.leaves(node);
  }
}
