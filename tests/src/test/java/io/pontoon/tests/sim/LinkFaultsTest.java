package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.protocol.Frame;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.common.topology.ZoneRisk;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.LinkShape;
import io.pontoon.tests.sim.base.Settings;
import io.pontoon.tests.sim.link.SteadyWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No single zone, host or link stops a client for more than a few seconds. */
@Tag("integration")
final class LinkFaultsTest extends Scenario {
  private static final LinkShape SMALL = LinkShape.IDEAL.withLargestPacket(1_400);
  private static final long LONG = 3_600 * SECOND;

  private void startInZones(int nodes, int groups, UnaryOperator<NodeConfig> settings) {
    Settings outages =
        new Settings(nodes, 2, 1, groups + 1, 0, FaultKind.parse("outages,packed-leaders"));
    Plan plan = Plan.draw(1, outages);
    boot(plan.with(settings.apply(plan.nodeConfig().with(NodeConfig.CLUSTER_REPLICAS, 3))));
    pass(10 * SECOND);
  }

  private void startInZones() {
    startInZones(3, 1, config -> config);
  }

  private void cut(SimProcess one, SimProcess other, long nanos) {
    world.network().cutFor(one, other, nanos);
    world.network().cutFor(other, one, nanos);
  }

  private void impair(SimProcess host, LinkShape shape) {
    world
        .processes()
        .forEach(other -> world.network().shapes().impairBoth(host, other, shape, LONG));
  }

  private SimNode follower() {
    return world.nodes().get(leader(1).id() % 3);
  }

  /** The problems in the verdict of a router, except those that count failed or slow commands. */
  private List<String> problems(int router) {
    Supplier<String> reply = ask(router(router), "INFO health", null);
    await("INFO", () -> reply.get() != null);
    return reply
        .get()
        .lines()
        .filter(line -> line.startsWith("health_problem") && line.contains("runbooks/"))
        .filter(line -> !line.matches(".*runbooks/(Slow|Failures|WritesUnknown).*"))
        .map(line -> line.substring(line.indexOf(':') + 1))
        .toList();
  }

  /** Lets time pass, and returns how often the leader of group 1 has changed. */
  private int leaderChanges(long nanos) {
    int changes = 0;
    SimNode before = leader(1);
    for (long end = world.time() + nanos; world.time() < end; pass(50 * MILLI)) {
      SimNode now = leader(1);
      changes += now.equals(before) ? 0 : 1;
      before = now;
    }
    return changes;
  }

  @Test
  void foundersGetTheirZonesAndTheVerdictReportsTheRiskUntilReplicasHaveMoved() {
    startInZones(6, 6, config -> config);
    List<String> zones = world.watch().map().nodes().stream().map(NodeInfo::zone).toList();
    assertEquals(world.plan().zones().subList(0, 6), zones);
    assertEquals(List.of(), ZoneRisk.of(world.watch().map()));

    // While a node is down, no replica moves for the sake of balance.
    world.nodes().get(4).downFor(15 * SECOND);
    world.nodes().get(4).die(SimProcess.End.KILLED);
    world.nodes().get(0).restartWith(config -> config.with(NodeConfig.NODE_ZONE, "zone2"));
    pass(10 * SECOND);
    assertTrue(problems(1).toString().contains("The loss of zone zone2 would stop group"));
    pass(30 * SECOND);
    assertEquals(List.of(), problems(1));
  }

  @Test
  void anUpgradedClusterLearnsItsZonesOnlyWhenEveryNodeIsNew() {
    int old = ClusterVersion.STATED_ZONES - 1;
    Plan plan = Plan.draw(1, new Settings(6, 2, 1, 7, 0, FaultKind.parse("outages")));
    boot(
        plan.with(
            plan.nodeConfig()
                .with(NodeConfig.CLUSTER_VERSION, old)
                .with(NodeConfig.CLUSTER_REPLICAS, 3)),
        () -> world.nodes().getLast().knows(old));
    pass(10 * SECOND);
    assertTrue(world.watch().map().nodes().stream().allMatch(node -> node.zone().isEmpty()));

    SteadyWriter writer = new SteadyWriter(world, 1, router(1), 3, 100);
    world.nodes().getLast().knows(ClusterVersion.CURRENT);
    world.nodes().getLast().restartWith(config -> config);
    pass(20 * SECOND);
    assertTrue(world.watch().map().nodes().stream().noneMatch(node -> node.zone().isEmpty()));
    assertEquals(List.of(), ZoneRisk.of(world.watch().map()));
    assertTrue(writer.longestPause() < 2 * SECOND);
  }

  @Test
  void routersOnBothSidesOfACutGiveTheSameAdvice() {
    startInZones();
    SimNode leader = leader(1);
    SimNode follower = follower();
    cut(leader, follower, 20 * SECOND);
    cut(leader, router(1), 20 * SECOND);
    cut(follower, router(2), 20 * SECOND);
    pass(10 * SECOND);

    List<String> problems = problems(1);
    assertEquals(problems, problems(2));
    assertEquals(1, problems.size(), problems::toString);
    int low = Math.min(leader.id(), follower.id());
    int high = Math.max(leader.id(), follower.id());
    String link = "link between node" + low + " and node" + high + " is down";
    assertTrue(problems.getFirst().contains(link), problems::toString);
    pass(20 * SECOND);
    assertEquals(List.of(), problems(1));
  }

  @Test
  void theVerdictNamesAHostThatIsSlowOrDropsLargePackets() {
    startInZones();
    SimNode leader = leader(1);
    impair(leader, LinkShape.IDEAL.withDelay(50 * MILLI));
    pass(10 * SECOND);
    String network = "The network of node" + leader.id();
    assertTrue(
        problems(1).toString().contains(network + " has become slow"), problems(1)::toString);

    impair(leader, SMALL);
    pass(10 * SECOND);
    for (int router = 1; router <= 2; router++) {
      String problems = problems(router).toString();
      assertTrue(problems.contains(network + " drops large packets"), problems);
      assertFalse(problems.contains("NodeDown"), problems);
    }
  }

  @Test
  void theVerdictDoesNotGiveTheSymptomOfOneLinkToAll() {
    startInZones();
    SimNode host = follower();
    impair(host, SMALL);
    cut(host, leader(1), LONG);
    pass(10 * SECOND);
    String fault = "is faulty, and its link with node" + leader(1).id() + " is down";
    assertTrue(problems(1).toString().contains(fault), problems(1)::toString);
  }

  @Test
  void distantZonesAreNoFaultAndMoveNoLeader() {
    Settings settings = new Settings(3, 2, 1, 2, 0, FaultKind.parse("outages,packed-leaders"));
    boot(
        Plan.draw(1, settings),
        () -> {
          // Both routers are beside node 3, which does not lead. All else is 70 ms apart.
          LinkShape far = LinkShape.IDEAL.withDelay(35 * MILLI);
          for (int i = 0; i < 2; i++) {
            for (SimProcess other : world.processes().subList(i + 1, world.processes().size())) {
              world.network().shapes().impairBoth(world.nodes().get(i), other, far, LONG);
            }
          }
        });
    pass(20 * SECOND);

    assertEquals(0, leaderChanges(30 * SECOND));
    assertEquals(world.watch().map().group(1).replicas().getFirst().node(), leader(1).id());
    assertEquals(List.of(), problems(1));
  }

  @Test
  void aRouterThatKeepsLosingTheLeaderStopsMovingItAndIsNotReady() {
    startInZones();
    SteadyWriter healthy = new SteadyWriter(world, 1, router(2), 1, 100);
    List<Integer> changes = new ArrayList<>();
    for (int round = 0; round < 24; round++) {
      cut(router(1), leader(1), 10 * SECOND);
      changes.add(leaderChanges(10 * SECOND - 100 * MILLI));
    }

    assertEquals(List.of(1, 1, 1), changes.subList(0, 3));
    assertTrue(Collections.frequency(changes.subList(12, 24), 0) >= 11, changes::toString);
    assertTrue(router(1).core().isCutOff());
    assertFalse(router(2).core().isCutOff());
    assertTrue(healthy.longestPause() < SECOND);
  }

  @Test
  void anOperatorCanChooseADistantLeaderUntilItsLinksSlowDown() {
    Settings settings = new Settings(3, 2, 1, 2, 0, FaultKind.parse("outages,packed-leaders"));
    LinkShape far = LinkShape.IDEAL.withDelay(20 * MILLI);
    boot(Plan.draw(1, settings), () -> impair(world.nodes().getLast(), far));
    pass(15 * SECOND);
    call("FAILOVER 1 TO node3");
    pass(15 * SECOND);
    assertEquals(3, leader(1).id());

    impair(leader(1), LinkShape.IDEAL.withDelay(50 * MILLI));
    pass(15 * SECOND);
    assertNotEquals(3, leader(1).id());
  }

  @Test
  void routersStayReadyInAnOutageThatStrandsThemAll() {
    startInZones();
    router(2).die(SimProcess.End.KILLED);
    router(2).start(); // Gossip keeps its first run as a dead router.
    pass(10 * SECOND);
    for (SimNode node : world.nodes().subList(1, 3)) {
      node.downFor(LONG);
      node.die(SimProcess.End.KILLED);
    }
    for (int step = 0; step < 100; step++) {
      pass(100 * MILLI);
      assertTrue(world.routers().stream().noneMatch(router -> router.core().isCutOff()));
    }
  }

  @Test
  void aLeaderMovesForARouterAlsoWhenAllNodesAreFull() {
    startInZones(3, 1, config -> config.with(NodeConfig.MEMORY_MAX, 1L << 20));
    for (int i = 0; !call("SETRANGE " + i + " 100000 v").startsWith("-OOM"); i++) {
      assertTrue(i < 100, "the nodes do not fill up");
    }
    pass(10 * SECOND);
    cut(router(2), leader(1), LONG);
    pass(6 * SECOND);
    check("DEL 0", ":1");
  }

  @Test
  void theVerdictNamesTheOnlyNodeWithoutAZone() {
    Plan plan = Plan.draw(1, new Settings(4, 2, 1, 2, 0, FaultKind.parse("outages")));
    plan.zones().set(3, "");
    boot(plan);
    pass(15 * SECOND);
    assertTrue(problems(1).toString().contains("is missing on node4"), problems(1)::toString);
  }

  @Test
  void theOnlyRouterIsAlwaysFollowed() {
    startInZones();
    router(2).stop();
    SteadyWriter writer = new SteadyWriter(world, 1, router(1), 1, 100);
    for (int round = 0; round < 8; round++) {
      cut(router(1), leader(1), 10 * SECOND);
      pass(10 * SECOND);
    }
    assertTrue(writer.longestPause() < 6 * SECOND, writer.longestPause() + " ns");
  }

  @Test
  void aRouterThatCannotReconnectToTheLeaderIsServedElsewhere() {
    startInZones();
    SimNode leader = leader(1);
    SteadyWriter writer = new SteadyWriter(world, 1, router(1), 1, 100);
    world.network().refuseConnections(router(1), leader);
    leader.processRun().ends().stream()
        .filter(end -> end.other().processRun.process() == router(1) && !end.hello().isOfProbes())
        .toList()
        .forEach(world.network()::reset);
    pass(10 * SECOND);
    assertTrue(writer.longestPause() < 6 * SECOND, writer.longestPause() + " ns");
  }

  @Test
  void aRouterThatLosesAllLinksMovesNoLeader() {
    startInZones();
    int changes = 0;
    for (int round = 0; round < 5; round++) {
      world.nodes().forEach(node -> cut(router(1), node, 3 * SECOND));
      changes += leaderChanges(9 * SECOND);
    }
    assertEquals(0, changes);

    SimNode leader = leader(1);
    cut(router(1), leader, LONG);
    pass(6 * SECOND);
    assertNotEquals(leader, leader(1), "those failures must not use up the router's budget");
  }

  @Test
  void theWaitBeforeLeadershipReturnsGrowsWithEachFailure() {
    startInZones();
    SimNode preferred = leader(1);
    List<Long> waits = new ArrayList<>();
    for (int failure = 0; failure < 3; failure++) {
      preferred.downFor(SECOND);
      preferred.die(SimProcess.End.KILLED);
      long start = world.time();
      while (!preferred.equals(leader(1))) {
        assertTrue(world.time() - start < 120 * SECOND, "leadership does not return");
        pass(100 * MILLI);
      }
      waits.add((world.time() - start) / SECOND);
      pass(3 * SECOND);
    }
    assertTrue(
        waits.get(1) >= waits.get(0) + 4 && waits.get(2) >= waits.get(1) + 8, waits::toString);
  }

  @Test
  void aCommandThatReachesNoNodeHoldsUpOthersOnlyUntilItsDeadline() {
    startInZones();
    SteadyWriter other = new SteadyWriter(world, 1, router(1), 1, 10);
    pass(SECOND);
    impair(router(1), SMALL);
    Supplier<String> large = ask(router(1), "SET large " + "v".repeat(4_000), null);
    pass(30 * SECOND);

    assertTrue(large.get().startsWith("-INDETERMINATE"), large.get());
    assertTrue(other.longestPause() < 5_500 * MILLI, other.longestPause() + " ns");
    check("CLIENT OUTCOME " + large.get().split(" ", 3)[1], "[$never]");
  }

  @Test
  void anElementWhoseReplyCannotArriveIsPutBackWhenTheLinkWorks() {
    startInZones();
    check("RPUSH jobs " + "v".repeat(4_000), ":1");
    SteadyWriter other = new SteadyWriter(world, 1, router(1), 1, 10);
    pass(SECOND);
    world.nodes().forEach(n -> world.network().shapes().impair(n, router(1), SMALL, 20 * SECOND));
    SimClient worker = client();
    ask(worker, router(1), "BLPOP jobs 0", null, false);
    pass(15 * SECOND);
    worker.hangUp();
    check("LLEN jobs", ":0");
    assertTrue(other.longestPause() < 6 * SECOND, other.longestPause() + " ns");

    pass(15 * SECOND);
    check("LLEN jobs", ":1");
  }

  @Test
  void largeEntriesOnNarrowLinksCauseNoElection() {
    startInZones(
        3,
        2,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 4L << 20)
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 8L << 20));
    LinkShape narrow = LinkShape.IDEAL.withDelay(35 * MILLI).withRate(5);
    for (SimNode one : world.nodes()) {
      world.nodes().forEach(other -> world.network().shapes().impair(one, other, narrow, LONG));
    }
    pass(10 * SECOND);
    long before = elections();
    SteadyWriter small = new SteadyWriter(world, 1, router(1), 2, 10);
    for (int i = 0; i < 2; i++) {
      check("SET " + key(1) + " " + "v".repeat(1 << 20), "+OK");
      pass(2 * SECOND);
    }

    assertEquals(before, elections());
    assertTrue(small.longestPause() < 3 * SECOND);
  }

  /** With two lanes, the heartbeats do not share the connection that the entries block. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aLeaderWhoseLargeEntriesReachNoFollowerIsReplaced(int lanes) {
    Settings settings = new Settings(3, 2, 1, 2, 0, FaultKind.parse("outages,packed-leaders"));
    boot(
        LongStream.iterate(1, seed -> seed + 1)
            .mapToObj(seed -> Plan.draw(seed, settings))
            .filter(plan -> plan.lanes() == lanes)
            .findFirst()
            .orElseThrow());
    pass(10 * SECOND);
    SimNode leader = leader(1);
    SteadyWriter writer = new SteadyWriter(world, 1, router(1), 1, 20_000);
    pass(SECOND);
    world.nodes().forEach(node -> world.network().shapes().impair(leader, node, SMALL, LONG));
    pass(8 * SECOND);

    assertNotEquals(leader, leader(1));
    assertTrue(writer.longestPause() < 5 * SECOND, writer.longestPause() + " ns");
  }

  /** With several lanes, a large packet can block the heartbeats' connection alone. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderHandsOverToAFollowerThatRepliesWithoutHeartbeats(boolean hostDropsLarge) {
    startInZones();
    SimNode leader = leader(1);
    SteadyWriter writer = new SteadyWriter(world, 1, router(1), 1, 4_000);
    world.network().drop((receiver, kind) -> receiver == leader && kind == Frame.HEARTBEAT);
    pass(3 * SECOND);
    assertEquals(leader, leader(1), "the group's own messages keep the majority");

    if (hostDropsLarge) {
      await("a pause between writes", () -> writer.pause() < 20 * MILLI);
      impair(leader, SMALL);
    } else {
      cut(router(1), leader, LONG);
    }
    pass(10 * SECOND);

    assertNotEquals(leader, leader(1));
    assertTrue(writer.longestPause() < 6 * SECOND, writer.longestPause() + " ns");
  }

  private long elections() {
    return world.nodes().stream()
        .mapToLong(node -> node.core().metrics().sum(MetricName.ELECTIONS))
        .sum();
  }
}
