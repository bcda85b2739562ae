package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a full outage, only the logs show which of two wall clocks is wrong. */
@Tag("integration")
final class ExpiryClockTest extends Scenario {
  /**
   * After the outage, the node with the outdated log first meets the node with the wrong clock. The
   * third node starts last, and meets both.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aNodeWithAnOutdatedLogDoesNotAdoptAWallClockThatIsBehindAnotherLog(long seed) {
    start(seed, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 3));
    SimNode wrong = world.nodes().get(0);
    SimNode outdated = world.nodes().get(1);
    SimNode last = world.nodes().get(2);
    outdated.downFor(30 * SECOND);
    outdated.die(SimProcess.End.POWER_CUT);
    pass(19 * SECOND);
    check("SET k v PX 10000", "+OK");
    check("SET other v", "+OK");
    wrong.downFor(11 * SECOND);
    wrong.die(SimProcess.End.POWER_CUT);
    last.downFor(13 * SECOND);
    last.die(SimProcess.End.POWER_CUT);
    wrong.wallOffset(-20 * SECOND);
    pass(15 * SECOND);

    check("EXISTS k", ":0");
  }
}
