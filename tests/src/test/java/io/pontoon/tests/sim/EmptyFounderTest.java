package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.GroupInfo;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A founder without data never creates a cluster while one that it can know of exists. */
@Tag("integration")
final class EmptyFounderTest extends Scenario {
  private long clusterId;

  /** Starts a cluster that has two nodes more than founders, and a replica on each. */
  private void grow(int founders, boolean foundersHaveSeeds) {
    nodeCount = founders + 2;
    start(
        1,
        config -> {
          List<NodeAddress> all = config.get(NodeConfig.CLUSTER_NODES);
          List<HostPort> seeds =
              all.stream().map(node -> new HostPort(node.host(), node.port())).toList();
          return config
              .with(NodeConfig.CLUSTER_NODES, all.subList(0, founders))
              .with(NodeConfig.CLUSTER_REPLICAS, nodeCount)
              .with(NodeConfig.CLUSTER_SEEDS, seeds);
        });
    awaitVoters();
    check("SET k v", "+OK");
    clusterId = node(1).core().map().clusterId();
    assertNotEquals(0, clusterId);
    for (int id = 1; id <= founders && !foundersHaveSeeds; id++) {
      node(id).restartWith(config -> config.with(NodeConfig.CLUSTER_SEEDS, List.of()));
      pass(3 * SECOND);
    }
  }

  private SimNode node(int id) {
    return world.nodes().get(id - 1);
  }

  private void awaitVoters() {
    for (int seconds = 0; !allVote(); seconds++) {
      assertTrue(seconds < 90, () -> "not all nodes vote: " + node(2).core().map().groups());
      pass(SECOND);
    }
  }

  private boolean allVote() {
    return world.nodes().stream().allMatch(node -> node.core() != null && node.core().isInMap())
        && node(1).core().map().groups().stream()
            .allMatch(group ->
                group.replicas().stream().filter(r -> r.role() == GroupInfo.Role.VOTER).count()
                    == nodeCount);
  }

  private void stop(SimNode node) {
    node.downFor(3_600 * SECOND);
    node.die(SimProcess.End.KILLED);
  }

  private void restartEmpty(SimNode node) {
    stop(node);
    node.wipe();
    node.start();
  }

  private void assertRejoins() {
    awaitVoters();
    assertEquals(clusterId, node(1).core().map().clusterId());
    router(2).restartWithCurrentNodes();
    pass(SECOND);
    check("GET k", "$v");
  }

  /** Without seeds the founder learns of the cluster from the nodes that connect to it. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSoleFounderRejoins(boolean hasSeeds) {
    grow(1, hasSeeds);
    restartEmpty(node(1));
    assertRejoins();
  }

  @Test
  void itWaitsForSeedsThatAreDown() {
    grow(1, true);
    world.routers().forEach(router -> separate(router, node(1)));
    stop(node(2));
    stop(node(3));
    restartEmpty(node(1));
    pass(15 * SECOND);
    assertFalse(node(1).core().isMember());

    node(2).start();
    node(3).start();
    world.network().heal();
    assertRejoins();
  }

  @Test
  void itWaitsWithoutLimitWhileARouterKnowsTheCluster() {
    grow(1, true);
    stop(node(2));
    stop(node(3));
    restartEmpty(node(1));
    pass(120 * SECOND);
    assertFalse(node(1).core().isMember());

    node(2).start();
    node(3).start();
    assertRejoins();
  }

  /** A name for all nodes leads only to the founder itself while the others have no address. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itWaitsForNodesThatOnlyARouterKnows(boolean isItsOwnSeed) {
    grow(1, true);
    List<HostPort> seeds =
        isItsOwnSeed ? List.of(new HostPort("127.0.0.1", Plan.FIRST_PORT)) : List.of();
    node(1).restartWith(config -> config.with(NodeConfig.CLUSTER_SEEDS, seeds));
    pass(3 * SECOND);
    stop(node(2));
    stop(node(3));
    restartEmpty(node(1));
    pass(60 * SECOND);
    assertFalse(node(1).core().isMember());

    node(2).start();
    node(3).start();
    assertRejoins();
  }

  @Test
  void itWaitsAsLongAsConfiguredIfNothingShowsACluster() {
    grow(1, true);
    node(1).restartWith(config -> config.with(NodeConfig.CLUSTER_SEED_WAIT, 3_600_000));
    pass(2 * SECOND);
    world.routers().forEach(router -> separate(router, node(1)));
    stop(node(2));
    stop(node(3));
    restartEmpty(node(1));
    pass(120 * SECOND);
    assertFalse(node(1).core().isMember());

    node(2).start();
    node(3).start();
    world.network().heal();
    assertRejoins();
  }

  @Test
  void itWaitsWithoutLimitForSeedsThatAreCutOff() {
    grow(1, true);
    world.routers().forEach(router -> separate(router, node(1)));
    separate(node(1), node(2));
    separate(node(1), node(3));
    restartEmpty(node(1));
    pass(120 * SECOND);
    assertFalse(node(1).core().isMember());

    world.network().heal();
    assertRejoins();
  }

  @Test
  void itWaitsWithoutLimitForSeedsThatHang() {
    grow(1, true);
    world.routers().forEach(router -> separate(router, node(1)));
    List.of(node(2), node(3))
        .forEach(node -> node.processRun().pauseUntil(world.time() + 60 * SECOND));
    restartEmpty(node(1));
    pass(55 * SECOND);
    assertFalse(node(1).core().isMember());
    world.network().heal();
    assertRejoins();
  }

  /** The groups have lost their majority, so the cluster must stay down until it is recovered. */
  @ParameterizedTest
  @CsvSource({"2, true", "3, true", "3, false"})
  void foundersThatAreAllEmptyDoNotFoundBesideLaterNodes(int founders, boolean hasSeeds) {
    grow(founders, hasSeeds);
    List<SimNode> empty = IntStream.rangeClosed(1, founders).mapToObj(this::node).toList();
    empty.forEach(this::stop);
    for (SimNode node : empty) {
      restartEmpty(node);
      pass(hasSeeds ? 0 : SECOND);
    }
    pass(30 * SECOND);
    for (SimNode node : empty) {
      assertFalse(node.core().isMember(), node.name());
      assertEquals(clusterId, node.core().map().clusterId());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aFirstStartSucceedsWithSeedsThatNeverAnswer(int founders) {
    nodeCount = founders;
    HostPort neverStarted = new HostPort("127.0.0.1", Plan.FIRST_PORT + founders);
    start(1, config -> config.with(NodeConfig.CLUSTER_SEEDS, List.of(neverStarted)));
    assertFalse(node(1).core().isMember());
    pass(20 * SECOND);
    check("SET k v", "+OK");
  }
}
