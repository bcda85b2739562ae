package io.pontoon.tests.sim;

import io.pontoon.node.lane.capacity.BufferBudget;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.NetworkQuality;
import io.pontoon.tests.sim.base.SimRandom;
import org.jspecify.annotations.NullMarked;

/** Injects {@link FaultKind#LAG} and {@link FaultKind#FULL_BUFFERS}. */
@NullMarked
final class Congestion {
  private static final long MILLI = 1_000_000;

  /**
   * A replica count so large that, when a node divides its buffers by it, no batch fits into one
   * replica's share.
   */
  private static final int CROWD = 1 << 28;

  private final SimWorld world;
  private boolean lags;

  Congestion(SimWorld world) {
    this.world = world;
  }

  void lag(SimRandom random) {
    if (!lags) {
      lags = true;
      shiftLag(random);
    }
  }

  /**
   * Picks new links to slow down. Usually only the link from one router to one node is slow, so
   * that commands sent through another router can overtake the delayed ones.
   */
  private void shiftLag(SimRandom random) {
    if (world.nemesis().isHealed()) {
      return;
    }
    NetworkQuality quality = world.network().networkQuality();
    quality.commandsLag = random.chance(0.15) ? 0.01 + 0.1 * random.unit() : 0;
    int router = world.router(random).index();
    int node = leader(random).index();
    long nanos = random.magnitude(15 * MILLI, 150 * MILLI);
    quality.slowLink =
        random.chance(0.8)
            ? new NetworkQuality.SlowLink(router, node, nanos)
            : new NetworkQuality.SlowLink(node, router, nanos);
    world.after(random.between(2, 8) * nanos, () -> shiftLag(random));
  }

  /** The leader of some data group, or else any node. */
  private SimNode leader(SimRandom random) {
    SimNode leader = world.watch().leaderOf(1 + random.below(world.plan().groups() - 1));
    return leader == null ? random.pick(world.nodes()) : leader;
  }

  /** Repeatedly occupies a node's buffers for a moment, as the bursts of other groups would. */
  void fillBuffers(Fault fault, SimRandom random) {
    if (world.time() >= fault.at() + fault.lasts()) {
      return;
    }
    SimNode node = leader(random);
    long nanos = random.magnitude(2 * MILLI, 20 * MILLI);
    if (node.core() != null) {
      BufferBudget budget = node.core().lanes().all().getFirst().parts().buffers();
      crowd(budget, 1);
      world.after(nanos, () -> crowd(budget, -1));
    }
    world.after(random.between(3, 8) * nanos, () -> fillBuffers(fault, random));
  }

  private static void crowd(BufferBudget budget, int sign) {
    budget.add(sign * budget.limit(), 0, 0);
    budget.addReplicas(sign * CROWD);
  }
}
