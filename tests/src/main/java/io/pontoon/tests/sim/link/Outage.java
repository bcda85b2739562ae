package io.pontoon.tests.sim.link;

import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.LinkShape;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The kinds of lasting faults, and how each is brought about. */
@NullMarked
public enum Outage {
  /** All nodes of a zone lose power. */
  ZONE_LOST,
  /** A router and a leader cannot reach each other, in one direction or both. */
  ROUTER_CUT,
  /** The same between the leader and another node, and a router on each of the two machines. */
  MACHINES_CUT,
  /** A router reaches only one node. */
  ROUTER_REACHES_ONE,
  /** A leader and a router are cut off from all others. */
  MACHINE_ISOLATED,
  /** One link of a leader drops large packets, in one direction or both. */
  LINK_DROPS_LARGE,
  /** All links of a leader do. */
  HOST_DROPS_LARGE,
  /** Its links to the other nodes do, but not those to the routers. */
  PEER_LINKS_DROP_LARGE,
  /** All links of a leader lose some packets, and are narrow. */
  HOST_CONGESTED,
  /** All links of a leader add 100 ms to a round trip. */
  HOST_SLOW,
  /** A router's link to a leader does. */
  ROUTER_LINK_SLOW,
  /** All links of a leader fail for two seconds, again and again. */
  HOST_FLAPS;

  static final long FLAP_PERIOD = 9_000_000_000L;
  private static final long FLAP_NANOS = 2_000_000_000L;
  private static final LinkShape SLOW = LinkShape.IDEAL.withDelay(50_000_000);
  private static final LinkShape SMALL = LinkShape.IDEAL.withLargestPacket(1_400);

  void strike(SimWorld world, SimNode leader, long nanos, SimRandom random) {
    List<SimProcess> others = new ArrayList<>(world.nodes());
    others.remove(leader);
    SimProcess follower = random.pick(others);
    SimRouter router = world.router(random);
    others.addAll(world.routers());
    switch (this) {
      case ZONE_LOST -> loseZone(world, leader, nanos);
      case ROUTER_CUT -> {
        int directions = 1 + random.below(3);
        world.network().cutFor(leader, router, (directions & 1) == 0 ? 0 : nanos);
        world.network().cutFor(router, leader, (directions & 2) == 0 ? 0 : nanos);
      }
      case MACHINES_CUT -> {
        cut(world, leader, List.of(follower, world.routers().getFirst()), nanos);
        cut(world, follower, List.of(world.routers().getLast()), nanos);
      }
      case ROUTER_REACHES_ONE ->
          cut(world, router, world.nodes().stream().filter(n -> n != follower).toList(), nanos);
      case MACHINE_ISOLATED -> {
        others.remove(router);
        cut(world, leader, others, nanos);
        cut(world, router, others, nanos);
      }
      case LINK_DROPS_LARGE -> {
        SimProcess other = random.chance(0.7) ? router : follower;
        int directions = 1 + random.below(3);
        world.network().shapes().impair(leader, other, SMALL, (directions & 1) == 0 ? 0 : nanos);
        world.network().shapes().impair(other, leader, SMALL, (directions & 2) == 0 ? 0 : nanos);
      }
      case HOST_DROPS_LARGE -> impair(world, leader, others, SMALL, nanos);
      case PEER_LINKS_DROP_LARGE -> impair(world, leader, List.copyOf(world.nodes()), SMALL, nanos);
      case HOST_CONGESTED ->
          impair(world, leader, others, LinkShape.IDEAL.withLoss(0.02).withRate(20), nanos);
      case HOST_SLOW -> impair(world, leader, others, SLOW, nanos);
      case ROUTER_LINK_SLOW -> impair(world, leader, List.of(router), SLOW, nanos);
      case HOST_FLAPS -> {
        for (long at = 0; at + FLAP_NANOS <= nanos; at += FLAP_PERIOD) {
          world.after(at, () -> cut(world, leader, others, FLAP_NANOS));
        }
      }
    }
  }

  private static void loseZone(SimWorld world, SimNode member, long nanos) {
    List<String> zones = world.plan().zones();
    for (SimNode node : world.nodes()) {
      if (zones.get(node.id() - 1).equals(zones.get(member.id() - 1))) {
        node.downFor(nanos);
        node.die(SimProcess.End.POWER_CUT);
      }
    }
  }

  private static void cut(
      SimWorld world, SimProcess one, List<? extends SimProcess> others, long nanos) {
    for (SimProcess other : others) {
      world.network().cutFor(one, other, nanos);
      world.network().cutFor(other, one, nanos);
    }
  }

  private static void impair(
      SimWorld world, SimProcess one, List<SimProcess> others, LinkShape shape, long nanos) {
    others.forEach(other -> world.network().shapes().impairBoth(one, other, shape, nanos));
  }
}
