package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.MembershipConfig;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.Neighbors;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A router's faults in a cluster that is so large that routers do not probe every leader. */
@Tag("integration")
final class UnprobedRouterTest extends Scenario {
  private static final int GROUPS = 8;

  private String first;
  private String second;

  @BeforeEach
  void startAndChooseTwoUnprobedLeaders() {
    nodeCount = Neighbors.MESH_NODES_MAX + 1;
    int interval = NodeConfig.defaults().get(MembershipConfig.PROBE_INTERVAL);
    start(
        Long.getLong("test.seed", 2),
        GROUPS,
        config ->
            config
                .with(NodeConfig.CLUSTER_REPLICAS, 3)
                .with(MembershipConfig.PROBE_INTERVAL, interval));
    BitSet probed = Neighbors.ofRouter(world.watch().map(), 0);
    List<Integer> groups =
        IntStream.rangeClosed(1, GROUPS).filter(g -> !probed.get(leader(g).id())).boxed().toList();
    first = key(groups.getFirst());
    second = key(groups.getLast());
    assertTrue(leaderOf(first) != leaderOf(second), "the groups have different leaders");
    check("MSET " + first + " old " + second + " old", "+OK");
    Supplier<String> read = ask(router(1), "MGET " + first + " " + second, null);
    await("the first router's links", () -> read.get() != null);
  }

  private SimNode leaderOf(String key) {
    return leader(groupOf(key));
  }

  /** Returns when the first group has locked its key, and the second has yet to get its part. */
  private Supplier<String> beginTransaction(long delay) {
    delay(router(1), leaderOf(second), delay);
    Supplier<String> reply = ask(router(1), "MSET " + first + " new " + second + " new", null);
    pass(SECOND / 10);
    return reply;
  }

  private void assertUnlockedWithinFourSeconds() {
    long began = world.time();

    String reply = call("SET " + first + " later");

    long waited = world.time() - began;
    assertEquals("+OK", reply);
    assertTrue(waited > SECOND / 2 && waited < 4 * SECOND, "waited " + waited / MILLI + " ms");
  }

  @Test
  void aSilentRouterLocksItsKeysForLessThanADeadline() {
    beginTransaction(60 * SECOND);
    ask(router(1), "SWAPDB 5 6", null);
    pass(SECOND / 10);
    router(1).processRun().pauseUntil(world.time() + 60 * SECOND);

    assertUnlockedWithinFourSeconds();
  }

  @Test
  void aRouterThatCannotReachAnotherLeaderLocksItsKeysForLessThanADeadline() {
    beginTransaction(60 * SECOND);
    separate(router(1), leaderOf(second));

    assertUnlockedWithinFourSeconds();
  }

  private void assertServedWithAStableLeader(int seconds) {
    for (int round = 0; round < seconds; round++) {
      Supplier<String> reply = ask(router(1), "SET " + second + " " + round, null);
      long began = world.time();
      await("a reply", () -> reply.get() != null);
      assertEquals("+OK", reply.get(), "round " + round);
      assertTrue(round == 0 || world.time() - began < SECOND / 2, "a delay in round " + round);
      pass(SECOND);
    }
  }

  /** The fault outlasts the minute for which a router probes a node that has had trouble. */
  @Test
  void aLeaderMovesIfARouterCannotReachIt() {
    separate(router(1), leaderOf(second));

    assertServedWithAStableLeader(70);
  }

  private void silenceLinkTo(int id) {
    SimNode node = world.nodes().stream().filter(each -> each.id() == id).findAny().orElseThrow();
    world.network().cut(router(1), node);
    world.network().cut(node, router(1));
  }

  @Test
  void aLeaderMovesIfARoutersLinkFallsSilent() {
    silenceLinkTo(leaderOf(second).id());

    assertServedWithAStableLeader(10);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aLeaderMovesStraightToTheOnlyReplicaThatARouterCanReach(int reachable) {
    int leader = leaderOf(second).id();
    List<Integer> followers =
        world.watch().map().group(groupOf(second)).replicas().stream()
            .map(GroupInfo.ReplicaInfo::node)
            .filter(node -> node != leader)
            .toList();
    silenceLinkTo(leader);
    silenceLinkTo(followers.get(1 - reachable));
    Supplier<String> reply = ask(router(1), "SET " + second + " new", null);

    await(
        "a handover",
        () -> {
          SimNode now = world.watch().leaderOf(groupOf(second));
          return now != null && now.id() != leader;
        });

    assertEquals(followers.get(reachable), leaderOf(second).id());
    await("a reply", () -> reply.get() != null);
    assertEquals("+OK", reply.get());
    assertServedWithAStableLeader(10);
  }

  @Test
  void aLiveRouterKeepsItsKeys() {
    Supplier<String> reply = beginTransaction(3_500 * MILLI);

    check("SET " + first + " later GET", "$new");

    await("the transaction's reply", () -> reply.get() != null);
    assertEquals("+OK", reply.get());
  }
}
