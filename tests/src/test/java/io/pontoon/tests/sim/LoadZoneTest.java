package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leaders move to the zone whose routers send most commands. Node N is in the zone "zN". */
@Tag("integration")
final class LoadZoneTest extends Scenario {
  /** More than the five windows of 15 s in which the controller watches the load. */
  private static final int LONG_SECONDS = 110;

  private SimNode home;

  /** The nodes in the zones of the first and the second router; neither leads at the start. */
  private List<SimNode> others;

  private void startInZones(LeaderPlacement leaders) {
    start(
        1,
        config ->
            config
                .with(PlacementConfig.LOAD_MIN, 5)
                .with(PlacementConfig.LOAD_AFTER, 1_000)
                .with(PlacementConfig.LEADERS, leaders));
    world.hasIdleProcessors = true;
    for (SimNode node : world.nodes()) {
      node.restartWith(config -> config.with(NodeConfig.NODE_ZONE, zone(node)));
      pass(10 * SECOND);
    }
    check("REBALANCE START", "+OK");
    pass(30 * SECOND);
    home = leader(1);
    others = world.nodes().stream().filter(node -> !node.equals(home)).toList();
    for (int i = 0; i < 2; i++) {
      String zone = zone(others.get(i));
      router(i + 1).reconfigure(world.plan().routerConfig().with(RouterConfig.ZONE, zone));
      router(i + 1).restartWithCurrentNodes();
    }
    pass(10 * SECOND);
  }

  private String zone(SimNode node) {
    return "z" + (world.nodes().indexOf(node) + 1);
  }

  /** Each second, the two routers send so many commands. */
  private void load(int seconds, int first, int second) {
    int[] counts = {first, second};
    SimClient[] clients = {client(), client()};
    for (int time = 0; time < seconds; time++) {
      for (int i = 0; i < 2; i++) {
        if (counts[i] > 0) {
          send(clients[i], router(i + 1), reads(counts[i]));
        }
      }
      pass(SECOND);
    }
  }

  private static String reads(int count) {
    return IntStream.range(0, count).mapToObj(i -> "GET k" + i).collect(Collectors.joining("; "));
  }

  private void assertAllLedBy(SimNode node) {
    assertEquals(
        List.of(node, node), List.of(leader(1), leader(2)), () -> call("REBALANCE STATUS"));
  }

  @Test
  void leadersFollowALastingMajorityOfTheCommands() {
    startInZones(LeaderPlacement.AUTO);
    load(40, 20, 2);
    assertAllLedBy(home);
    load(LONG_SECONDS - 40, 20, 2);
    assertAllLedBy(others.get(0));
    String status = call("REBALANCE STATUS");
    assertTrue(status.contains("$load_zone, $" + zone(others.get(0))), status);
    load(LONG_SECONDS, 2, 20);
    assertAllLedBy(others.get(1));
  }

  @Test
  void aSmallMajorityAndALightLoadMoveNothing() {
    startInZones(LeaderPlacement.AUTO);
    load(LONG_SECONDS, 12, 10);
    assertAllLedBy(home);
    load(LONG_SECONDS, 2, 0);
    assertAllLedBy(home);
  }

  /** After one script, a router renews its lease about twenty times a second for a minute. */
  @Test
  void aRoutersOwnReadsAreNoLoad() {
    startInZones(LeaderPlacement.AUTO);
    for (int i = 0; i < 2; i++) {
      ask(router(2), "EVAL return(1) 0", ":1");
      load(LONG_SECONDS / 2, 6, 0);
    }
    assertAllLedBy(others.get(0));
  }

  @Test
  void theOptionLeaderZoneOutranksTheLoad() {
    startInZones(LeaderPlacement.AUTO);
    load(LONG_SECONDS, 20, 0);
    assertAllLedBy(others.get(0));
    check("CONFIG SET leader-zone " + zone(home), "+OK");
    load(LONG_SECONDS, 20, 0);
    assertAllLedBy(home);
  }

  @Test
  void leadersThatSaturateALaneAreNotConfinedToOneZone() {
    startInZones(LeaderPlacement.AUTO);
    load(LONG_SECONDS, 20, 0);
    assertEquals(zone(others.get(0)), world.watch().map().settings().loadZone());
    world.hasIdleProcessors = false;
    load(20, 20, 0);
    assertEquals("", world.watch().map().settings().loadZone());
  }

  @Test
  void spreadLeadersStaySpread() {
    startInZones(LeaderPlacement.SPREAD);
    load(LONG_SECONDS, 20, 0);
    assertNotEquals(leader(1), leader(2));
  }

  @Test
  void otherZonesLeadWhileThatZoneHasNoNode() {
    startInZones(LeaderPlacement.AUTO);
    load(LONG_SECONDS, 20, 0);
    others.get(0).die(SimProcess.End.KILLED);
    pass(5 * SECOND);
    check("SET " + key(1) + " 1", "+OK");
    check("SET " + key(2) + " 1", "+OK");
    others.get(0).start();
    load(LONG_SECONDS, 20, 0);
    assertAllLedBy(others.get(0));
  }
}
