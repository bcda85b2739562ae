package io.pontoon.tests.network;

import static io.pontoon.tests.network.SteadyClients.LARGE;
import static io.pontoon.tests.network.SteadyClients.SMALL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Clients go on while a fault lasts, and no acknowledged write is lost. How soon they go on is
 * measured by {@code ops/bench/run network}. A failed test keeps its cluster's directory.
 */
@Tag("integration")
@Tag("long")
@Isolated("a cluster that is starved of processors looks like one with slow links")
class NetworkFaultsTest {
  /** Many times the targets, and shorter than the time after which a node is given up. */
  private static final Duration SOON = Duration.ofSeconds(45);

  private static final int WRITES_IN_A_ROW = 200;
  private static final int PACKET_MAX = 1_400;

  private final Path directory = Places.newDirectory("network");
  private ProductionCluster cluster;
  private Hosts hosts;

  @RegisterExtension
  final TestWatcher cleaner =
      new TestWatcher() {
        @Override
        public void testSuccessful(ExtensionContext context) {
          Places.delete(directory);
        }
      };

  @BeforeAll
  static void requireNamespaces() {
    String obstacle = Hosts.whyNot();
    assumeTrue(obstacle == null, () -> "needs root, gcc and iproute2: " + obstacle);
  }

  @AfterEach
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void sixFoundersSurviveTheLossOfEachZone() throws Exception {
    start(
        Setup.THREE_MACHINES
            .withNodes(6)
            .withSetting("cluster.shards", "6")
            .withSetting("placement.leaders", "spread"));
    String nodes = String.join("\n", cluster.ask(1, "NODES"));
    assertTrue(nodes.contains(" z1 ") && nodes.contains(" z2 ") && nodes.contains(" z3 "), nodes);

    for (int lost : cluster.routers()) {
      try (SteadyClients clients = writers(cluster.routersApartFrom(lost), SMALL)) {
        cluster.loseZoneOf(lost);
        assertClientsGoOn("without the zone of db" + lost, clients);
        healAndCheck(clients);
      }
    }

    cluster.ask(1, "CONFIG", "SET", "leader-zone", "z3");
    await("all leaders in z3", () -> Set.of(5, 6).containsAll(cluster.leaders(1).values()));
  }

  @Test
  void aRouterThatIsCutFromTheLeaderIsServed() throws Exception {
    start(Setup.THREE_MACHINES);
    try (SteadyClients clients = writers(cluster.routers(), SMALL)) {
      int leader = cluster.leader(1);
      List<Integer> others = cluster.routersApartFrom(leader);
      hosts.link(leader, others.getFirst(), Link.CUT);
      assertClientsGoOn("with db%s cut from db%s".formatted(others.getFirst(), leader), clients);
      for (int router : cluster.routers()) {
        assertEquals(others.getLast(), cluster.leader(router), "the node that all hosts reach");
        await("a verdict that is not down", () -> !cluster.verdict(router).isDown());
      }
      healAndCheck(clients);
    }
  }

  @Test
  void anyOneLinkCanBeCut() throws Exception {
    start(Setup.THREE_MACHINES);
    breakEachLink(Link.CUT);
  }

  @Test
  void anyOneLinkCanDropLargePackets() throws Exception {
    start(Setup.THREE_MACHINES);
    breakEachLink(cluster.setup().link().droppingAbove(PACKET_MAX));
  }

  private void breakEachLink(Link broken) throws Exception {
    for (int host : hosts.all()) {
      int next = host % 3 + 1;
      try (SteadyClients clients = writers(cluster.routers(), SMALL, LARGE)) {
        hosts.link(host, next, broken);
        assertClientsGoOn("with %s between db%s and db%s".formatted(broken, host, next), clients);
        healAndCheck(clients);
      }
    }
  }

  @Test
  void theLeadersHostCanDropLargePackets() throws Exception {
    start(Setup.THREE_MACHINES);
    int leader = cluster.leader(1);
    try (SteadyClients clients = writers(cluster.routersApartFrom(leader), SMALL, LARGE)) {
      hosts.linksOf(leader, cluster.setup().link().droppingAbove(PACKET_MAX));
      assertClientsGoOn("while db" + leader + " drops large packets", clients);
      healAndCheck(clients);
    }
  }

  @Test
  void aLeaderWithSlowLinksIsReplacedAndNamed() throws Exception {
    start(Setup.THREE_MACHINES);
    int leader = cluster.leader(1);
    int router = cluster.routersApartFrom(leader).getFirst();
    try (SteadyClients clients = writers(cluster.routers(), SMALL)) {
      hosts.linksOf(leader, cluster.setup().link().slowerBy(Duration.ofMillis(100)));
      awaitOtherLeader(router, leader);
      await("a verdict that names node" + leader, () -> names(router, leader));
      assertClientsGoOn("while db" + leader + " is slow", clients);
      assertFalse(cluster.leaders(router).containsValue(leader), "the slow node leads again");
      healAndCheck(clients);
    }
  }

  @Test
  void aLeaderWhoseLinksFlapStopsComingBack() throws Exception {
    start(Setup.THREE_MACHINES);
    int flapping = cluster.leader(1);
    List<Integer> routers = cluster.routersApartFrom(flapping);
    try (SteadyClients clients = writers(routers, SMALL)) {
      int failuresAsFollower = 0;
      for (int failures = 0; failuresAsFollower < 4; failures++) {
        assertTrue(failures < 8, () -> "node" + flapping + " keeps leading\n" + evidence());
        boolean leads = cluster.leader(routers.getFirst()) == flapping;
        failuresAsFollower = leads ? 0 : failuresAsFollower + 1;
        hosts.linksOf(flapping, Link.CUT);
        Await.elapse(Duration.ofSeconds(2));
        cluster.heal();
        Await.elapse(Duration.ofSeconds(9));
      }
      healAndCheck(clients);
    }
  }

  /** A read that waits for the disk completes once for each sync, and so as often as a write. */
  @Test
  void readsOnOneLaneDoNotWaitForSlowSyncs() throws Exception {
    start(Setup.THREE_MACHINES.withSync(Duration.ofMillis(15)).withSetting("lanes", "1"));
    int leader = cluster.leader(1);
    try (RespConnection writer = cluster.connect(leader);
        RespConnection reader = cluster.connect(leader)) {
      Thread writes =
          Thread.ofPlatform()
              .start(() -> {
                for (int i = 0; i < 500; i++) {
                  writer.ask("INCR", "written");
                }
              });
      int reads = 0;
      for (; writes.isAlive(); reads++) {
        reader.ask("GET", "other");
      }
      assertEquals("500", reader.ask("GET", "written").text());
      assertTrue(reads > 10 * 500, reads + " reads during 500 writes");
    }
  }

  @Test
  void aLeaderWithOneLaneAndAHungDiskIsReplacedButNotDown() throws Exception {
    start(Setup.THREE_MACHINES.withSetting("lanes", "1"));
    int leader = cluster.leader(1);
    try (SteadyClients clients = writers(cluster.routers(), SMALL)) {
      hosts.syncsHang(leader);
      assertClientsGoOn("while the disk of db" + leader + " hangs", clients);
      for (int router : cluster.routers()) {
        await("a verdict that names node" + leader, () -> names(router, leader));
        String verdict = cluster.verdict(router).text();
        assertFalse(verdict.contains("NodeDown"), verdict);
      }
      healAndCheck(clients);
    }
  }

  @Test
  void hugeValuesOnLongLinksCauseNoElectionAndNoError() throws Exception {
    start(Setup.THREE_MACHINES.withLink(HugeValues.LONG_LINK));
    try (SteadyClients clients = writers(cluster.routers(), SMALL)) {
      long terms = cluster.terms(1);
      assertEquals(List.of(), HugeValues.write(cluster, 9), this::evidence);
      assertEquals(terms, cluster.terms(1), this::evidence);
      assertEquals(0, clients.errors(), clients::toString);
      healAndCheck(clients);
    }
    try (RespConnection connection = cluster.connect(cluster.leader(1))) {
      assertTrue(HugeValues.value(8).equals(connection.ask("GET", HugeValues.KEY).text()));
    }
  }

  @Test
  void aClusterOnIpv6PrintsValidAddressesAndFailsOver() throws Exception {
    start(Setup.THREE_MACHINES.withIpv6());
    int leader = cluster.leader(1);
    try (SteadyClients clients = writers(cluster.routersApartFrom(leader), SMALL, LARGE)) {
      cluster.loseZoneOf(leader);
      assertClientsGoOn("without db" + leader, clients);
      healAndCheck(clients);
    }
    for (String process : List.of("node1", "router1")) {
      String log = hosts.log(process);
      assertTrue(Pattern.compile("http://\\[[0-9a-f:]+]:808./metrics").matcher(log).find(), log);
      assertFalse(log.contains(":::"), log);
    }
  }

  private void start(Setup setup) throws IOException {
    cluster = ProductionCluster.start(Places.launcher(), directory, setup);
    hosts = cluster.hosts();
  }

  private SteadyClients writers(List<Integer> routers, int... valueBytes) throws IOException {
    cluster.awaitSettled();
    SteadyClients clients = new SteadyClients(cluster, routers, valueBytes);
    if (!cluster.await(Await.PATIENCE, () -> clients.haveWritten(20))) {
      clients.close();
      throw new AssertionError("writes fail without a fault\n" + clients + evidence());
    }
    clients.resetCounts();
    return clients;
  }

  private void assertClientsGoOn(String when, SteadyClients clients) throws IOException {
    clients.resetCounts();
    assertTrue(
        cluster.await(SOON, () -> clients.haveWritten(WRITES_IN_A_ROW)),
        () -> "clients have stopped " + when + "\n" + clients + evidence());
  }

  private void healAndCheck(SteadyClients clients) throws Exception {
    cluster.heal();
    clients.resetCounts();
    assertTrue(
        cluster.await(SOON, () -> clients.haveWritten(20)),
        () -> "clients have stopped after the repair\n" + clients + evidence());
    assertEquals(List.of(), clients.violations());
  }

  private void awaitOtherLeader(int router, int old) throws IOException {
    await(
        "a leader other than node" + old, () -> !List.of(0, old).contains(cluster.leader(router)));
  }

  private boolean names(int router, int node) {
    return Pattern.compile("node ?" + node + "\\b").matcher(cluster.verdict(router).text()).find();
  }

  private void await(String what, BooleanSupplier condition) throws IOException {
    assertTrue(cluster.await(SOON, condition), () -> "waited in vain for " + what + evidence());
  }

  private String evidence() {
    StringBuilder text = new StringBuilder("\nthe logs are in " + directory);
    for (int router : cluster.routers()) {
      text.append("\nrouter").append(router).append(": ").append(cluster.verdict(router).text());
    }
    return text.toString();
  }
}
