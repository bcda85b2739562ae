package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.base.Fault;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.link.AvailabilityCheck;
import io.pontoon.tests.sim.link.Outage;

/** A world in three zones that has one outage of a given kind, and checks its availability. */
public final class OneOutage extends Scenario {
  private OneOutage() {}

  /** Returns the first line of the failure, or null. The outage lasts for {@code seconds}. */
  public static String run(long seed, String outage, int seconds) {
    OneOutage scenario = new OneOutage();
    try {
      scenario.play(seed, Outage.valueOf(outage), seconds * SECOND);
      return null;
    } catch (SimFailure failure) {
      return failure.getMessage().lines().findFirst().orElse("");
    } finally {
      scenario.close();
    }
  }

  private void play(long seed, Outage outage, long nanos) {
    // With three nodes, every placement survives the loss of a zone.
    int nodes = outage == Outage.ZONE_LOST ? 6 : 3;
    int groups = outage == Outage.ZONE_LOST ? 6 : 2;
    Settings settings =
        new Settings(nodes, 2, 1, groups + 1, 0, FaultKind.parse("outages,packed-leaders"));
    Plan plan = Plan.draw(seed, settings);
    boot(plan.with(plan.nodeConfig().with(NodeConfig.CLUSTER_REPLICAS, 3)));
    pass(10 * SECOND);
    Fault fault = new Fault(FaultKind.OUTAGES, world.time(), nanos, 0);
    new AvailabilityCheck(world).strike(outage, fault, chance);
    pass(nanos + 5 * SECOND);

    check("SET after healed", "+OK");
    if (world.routers().stream().anyMatch(router -> router.core().isCutOff())) {
      world.fail("wrong readiness", "a router is not ready after %s has ended", outage);
    }
  }
}
