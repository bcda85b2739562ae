package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrong wall clocks do not change when keys expire, also after an outage. */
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

  /** A small error gets the shortest wait for the third node, and a large error the longest. */
  @ParameterizedTest
  @CsvSource({"30, 1000", "3600, 6000"})
  void twoRestartedNodesWaitForTheOneThatKeptRunning(int aheadSeconds, int unreachableMillis) {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 3));
    SimNode running = world.nodes().getFirst();
    check("SET k v EX 25", "+OK");
    for (SimNode node : world.nodes().subList(1, 3)) {
      node.downFor(2 * SECOND);
      node.die(SimProcess.End.KILLED);
      node.wallOffset(aheadSeconds * SECOND);
      world.network().cutFor(running, node, 2 * SECOND + unreachableMillis * MILLI);
      world.network().cutFor(node, running, 2 * SECOND + unreachableMillis * MILLI);
    }
    pass(15 * SECOND);

    check("GET k", "$v");
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "1, 2", "2, 2"})
  void nodesThatJoinTakeTheFoundersTime(long seed, int joiners) {
    nodeCount = 1;
    start(seed, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 3));
    String key = key(1);
    check("SET " + key + " v EX 3600", "+OK");
    List<SimNode> added = world.machines().subList(1, 1 + joiners);
    for (SimNode node : added) {
      node.wallOffset(7_200 * SECOND);
      world.joins();
    }
    pass(20 * SECOND);
    SimNode next = added.getFirst();
    check("FAILOVER 1 TO " + next.id(), "+OK");
    await("the handover", () -> leader(1) == next);
    pass(2 * SECOND);

    check("GET " + key, "$v");
  }

  /** The peer's first lane stalls, so its votes arrive from the other lane, but no heartbeats. */
  @ParameterizedTest
  @CsvSource({"1, 4", "2, 4", "3, 4", "1, 45"})
  void aNodeDoesNotLeadBeforeItHasComparedItsClock(long seed, int stalledSeconds) {
    start(seed, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 3).with(NodeConfig.LANES, 2));
    SimNode wrong = leader(1);
    List<SimNode> others = world.nodes().stream().filter(node -> node != wrong).toList();
    SimNode peer = others.getFirst();
    String key = key(1);
    check("SET " + key + " v EX 600", "+OK");
    // The peer misses a write, so only the node with the wrong clock can win the election.
    peer.downFor(3 * SECOND);
    peer.die(SimProcess.End.KILLED);
    check("APPEND " + key + " w", ":2");
    others.getLast().downFor((stalledSeconds + 26) * SECOND);
    others.getLast().die(SimProcess.End.KILLED);
    wrong.downFor(6 * SECOND);
    wrong.die(SimProcess.End.KILLED);
    wrong.wallOffset(3_600 * SECOND);
    pass(5 * SECOND);
    peer.loops().getFirst().stallAtClockRead(1, stalledSeconds * SECOND);
    pass((stalledSeconds + 4) * SECOND);

    check("GET " + key, "$vw");
  }
}
