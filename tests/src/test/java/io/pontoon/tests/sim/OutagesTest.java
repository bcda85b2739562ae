package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import io.pontoon.tests.sim.work.KeptWaits;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replies that a group owes a router survive a period in which the router cannot reach the group.
 */
@Tag("integration")
final class OutagesTest extends Scenario {
  private void restartAllNodes(long downNanos) {
    for (SimNode node : world.nodes()) {
      node.downFor(downNanos);
      node.die(SimProcess.End.KILLED);
    }
  }

  /** The group's time jumps past the session's expiry while no router can reach it. */
  @Test
  void aPopWhoseReplyWasLostKeepsItsElementAfterAClockJump() {
    start(1);
    String list = key(1);
    ask(router(1), "RPUSH " + list + " a b", ":2");
    judge();
    world.nodes().forEach(node -> delay(node, router(1), 60 * SECOND));
    Supplier<String> popped = ask(router(1), "BLPOP " + list + " 0", null);
    pass(SECOND / 2);
    world.nodes().forEach(node -> node.wallOffset(2 * 3_600 * SECOND));
    restartAllNodes(9 * SECOND);
    world.nodes().forEach(node -> world.network().cut(router(1), node));
    pass(10 * SECOND);
    check("DEL " + key(1), ":0");
    pass(SECOND);
    world.network().heal();
    pass(10 * SECOND);

    assertTrue(popped.get().startsWith("-INDETERMINATE"), popped);
    check("LRANGE " + list + " 0 -1", "[$a, $b]");
  }

  /**
   * The router's session expires while it is cut off from the group. The router then no longer
   * knows the ID of its blocked command, and cannot fetch that command's reply.
   */
  @Test
  void aGroupKeepsNoReplyThatNoRouterExpects() {
    start(
        1,
        config ->
            config.with(NodeConfig.SESSION_EXPIRY, 1_000).with(NodeConfig.CLUSTER_REPLICAS, 1));
    String list = key(1);
    ask(router(1), "DEL " + list, ":0");
    check("DEL " + key(2), ":0");
    judge();
    delay(router(2), leader(2), 4 * SECOND);
    ask(router(2), "MULTI; RPUSH " + list + " a; DEL " + key(2) + "; EXEC", "[:1, :0]");
    pass(SECOND / 5);
    delay(leader(1), router(1), 60 * SECOND);
    ask(router(1), "BLPOP " + list + " 0", null);
    pass(SECOND / 10);
    separate(leader(1), router(1));
    for (int i = 0; i < 8; i++) {
      pass(300 * MILLI);
      check("DEL " + key(1), ":0");
    }
    world.network().heal();
    ask(router(1), "BLPOP " + key(1) + " 3", "[]");
    judge();
    pass(15 * SECOND);

    assertEquals(List.of(), KeptWaits.leftovers(world));
  }

  @Test
  void aWatchThatIsRefusedBeforeTheRouterHasAMapFailsItsTransaction() {
    start(1);
    String key = key(1);
    world.nodes().forEach(node -> world.network().cut(router(1), node));
    router(1).die(SimProcess.End.KILLED);
    router(1).start();
    SimClient client = client();
    Supplier<String> watched = ask(client, router(1), "WATCH " + key, null, false);
    await("the reply", () -> watched.get() != null);
    assertTrue(watched.get().startsWith("-CLUSTERDOWN"), watched);
    world.network().heal();
    pass(5 * SECOND);

    ask(client, router(1), "MULTI; SET " + key + " v; EXEC", "[]", false);
    judge();
    check("EXISTS " + key, ":0");
  }

  private static void cutPower(SimNode node) {
    node.downFor(3_600 * SECOND);
    node.die(SimProcess.End.POWER_CUT);
  }

  @Test
  void aGroupWithoutAMajorityDoesNotKeepTheWalFromBeingTruncated() {
    long bound = 128 << 10;
    start(
        1,
        config ->
            config
                .with(NodeConfig.WAL_SEGMENT_BYTES, 32L << 10)
                .with(NodeConfig.WAL_BYTES_MAX, bound));
    SimNode survivor = leader(1);
    List<SimNode> others = world.nodes().stream().filter(node -> !node.equals(survivor)).toList();
    String stuck = key(1);
    check("SET " + stuck + " 0", "+OK");
    // The controller would put a removed replica back on any live node. So the last of the other
    // nodes must die right after its replica of group 2 is removed.
    cutPower(others.getFirst());
    pass(2 * SECOND);
    for (SimNode other : others) {
      int replica = survivor.core().map().group(2).replicaOn(other.id()).id();
      await(
          "a group without a replica on " + other,
          () -> {
            world.nemesis().request(new MapChange.Shrink(2, other.id()));
            return survivor.core().map().group(2).replica(replica) == null;
          });
    }
    cutPower(others.getLast());
    for (int i = 0; i < 3; i++) {
      ask(router(2), "INCR " + stuck, null);
      pass(5 * MILLI);
    }
    Replica replica = world.watch().replicasOf(1).getFirst();
    long last = replica.lastIndex();
    assertTrue(last > replica.appliedIndex(), "there are uncommitted entries");
    String busy = key(2);
    for (int i = 0; i < 200; i++) {
      check("SET " + busy + " " + "x".repeat(10_000), "+OK");
      pass(20 * MILLI);
    }
    pass(SECOND);

    assertTrue(survivor.disk().used() < 8 * bound, survivor.disk().used() + " bytes on disk");
    survivor.die(SimProcess.End.POWER_CUT);
    survivor.start();
    await("the restart", () -> !world.watch().replicasOf(1).isEmpty());
    assertEquals(last, world.watch().replicasOf(1).getFirst().lastIndex());
  }

  @Test
  void aMoveToANodeThatDiesIsTakenBack() {
    start(1, config -> config.with(PlacementConfig.DEAD_AFTER, 3_000));
    String key = key(1);
    check("SET " + key + " v", "+OK");
    SimNode target = world.joins();
    await("a fourth member", () -> target.core() != null && target.core().isMember());
    target.downFor(3_600 * SECOND);
    target.die(SimProcess.End.KILLED);
    List<GroupInfo.ReplicaInfo> before = world.watch().map().group(1).replicas();
    world.nemesis().request(new MapChange.Move(1, before.getLast().node(), target.id()));
    world.nemesis().request(new MapChange.Grow(2, target.id()));
    await(
        "the changes",
        () -> !world.watch().map().group(1).isSteady() && !world.watch().map().group(2).isSteady());
    check("REBALANCE START", "+OK");

    await(
        "steady groups", () -> world.watch().map().groups().stream().allMatch(GroupInfo::isSteady));
    assertEquals(Set.copyOf(before), Set.copyOf(world.watch().map().group(1).replicas()));
    check("GET " + key, "$v");
  }

  /** The router's commands wait for a group that has been merged and deleted meanwhile. */
  @ParameterizedTest
  @ValueSource(strings = {"", "CONSISTENCY ANY; "})
  void aRouterWithAnOldMapServesTheKeysOfAMergedGroup(String level) {
    start(1, config -> fastMerges(config).with(PlacementConfig.GROUP_LINGERS, 0));
    String key = key(2);
    ask(router(1), "SET " + key + " v", "+OK");
    judge();
    world.nodes().forEach(node -> separate(node, router(1)));
    check("REBALANCE START; SHARDS REMOVE 2", "+OK");
    await("the merge", () -> world.watch().map().group(2) == null);

    ask(router(1), level + "SCAN 0 COUNT 100000 TYPE string", "[$0, [$" + key + "]]");
    ask(router(1), level + "GET " + key, "$v");
    ask(router(1), "RPUSH {" + key + "}2 a; RPUSH {" + key + "}2 b", ":2");
    pass(10 * MILLI);
    world.network().heal();
    judge();
  }

  /** An empty group has prepared the transaction, and is deleted before it gets the commit. */
  @Test
  void aTransactionOnAllKeysIsAnsweredWhenOneOfItsGroupsIsDeleted() {
    start(
        1,
        config ->
            fastMerges(config)
                .with(NodeConfig.CLUSTER_REPLICAS, 1)
                .with(PlacementConfig.GROUP_LINGERS, 2_000));
    check("REBALANCE START; SHARDS REMOVE 2", "+OK");
    await(
        "an empty group",
        () ->
            IntStream.range(0, Slots.COUNT)
                .allMatch(slot -> world.watch().map().slots().of(slot) == 1));
    pass(SECOND / 2);
    delay(leader(1), router(1), 3 * SECOND);
    Supplier<String> reply = ask(router(1), "MULTI; DBSIZE; SET k v; EXEC", null);
    await("the deletion", () -> world.watch().map().group(2) == null);

    await("a reply", () -> reply.get() != null);
    assertEquals("[:0, +OK]", reply.get());
  }

  private static NodeConfig fastMerges(NodeConfig config) {
    return config
        .with(PlacementConfig.SLOT_MOVES, 0)
        .with(PlacementConfig.SLOT_MOVES_PER_NODE, 4_096)
        .with(PlacementConfig.SLOT_MOVES_PER_GROUP, 4_096)
        .with(PlacementConfig.SLOTS_PER_SECOND, 100_000);
  }
}
