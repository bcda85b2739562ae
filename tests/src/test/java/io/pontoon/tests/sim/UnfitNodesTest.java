package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.lane.capacity.NodeFitness;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that lack disk space, memory or speed neither lead groups nor receive replicas. */
@Tag("integration")
final class UnfitNodesTest extends Scenario {
  private static final long SEED = Long.getLong("test.seed", 1);
  private static final String VALUE = "v".repeat(4_000);

  private void start() {
    startWithSeed(SEED);
  }

  private void startWithSeed(long seed) {
    start(
        seed,
        3,
        config ->
            config.with(PlacementConfig.DEAD_AFTER, 3_000).with(NodeConfig.CLUSTER_REPLICAS, 3));
    write(1);
  }

  /** Writes to every group, and expects no error. */
  private void write(int rounds) {
    for (int i = 0; i < rounds; i++) {
      for (int group = 1; group <= 3; group++) {
        check("SET " + key(group) + " " + VALUE, "+OK");
      }
    }
  }

  private void writeFor(int seconds) {
    for (long end = world.time() + seconds * SECOND; world.time() < end; pass(250 * MILLI)) {
      for (int group = 1; group <= 3; group++) {
        check("SET " + key(group) + " small", "+OK");
      }
    }
  }

  private boolean leadsAny(SimNode node) {
    return IntStream.rangeClosed(0, 3).anyMatch(group -> leader(group).equals(node));
  }

  private List<Long> terms() {
    return IntStream.rangeClosed(0, 3)
        .mapToObj(group ->
            leader(group).core().lanes().of(group).replicas().find(group).softState().term())
        .toList();
  }

  private static void fill(SimNode node) {
    node.disk().limit(node.disk().used());
  }

  private void restart(SimNode node, long memoryMax) {
    node.memoryMax(memoryMax);
    node.die(SimProcess.End.KILLED);
    pass(8 * SECOND);
  }

  @Test
  void aNodeWithAFullDiskLeadsNothingUntilItHasSpaceAgain() {
    start();
    SimNode node = leader(GroupInfo.META);
    fill(node);
    long began = world.time();
    write(10);
    assertTrue(world.time() - began < 2 * SECOND);
    pass(SECOND);
    assertFalse(leadsAny(node));
    List<Long> terms = terms();
    writeFor(7);
    assertEquals(terms, terms());
    node.disk().heal();
    writeFor(4);
    await("the return of leadership", () -> leader(GroupInfo.META).equals(node));
  }

  @Test
  void whenAllDisksAreFullScriptsStillReadAndLeadersStay() {
    start(SEED, 3, config -> config.with(NodeConfig.WAL_SEGMENT_BYTES, 256L << 10));
    String key = key(1);
    check("SET " + key + " 7", "+OK");
    world.nodes().forEach(UnfitNodesTest::fill);
    pass(4 * SECOND);
    List<Long> terms = terms();
    assertTrue(call("SET " + key + " 8").startsWith("-MISCONF"));
    for (int i = 0; i < 3; i++) {
      check("EVAL return(redis.call('strlen',KEYS[1])) 1 " + key, ":1");
      String write = call("EVAL return(redis.call('incr',KEYS[1])) 1 " + key);
      assertTrue(write.startsWith("-MISCONF"), write);
    }
    check(
        "EVAL return(redis.call('strlen',KEYS[1])+redis.call('strlen',KEYS[2])) 2 "
            + key
            + " "
            + key(2),
        ":1");
    pass(7 * SECOND);
    assertEquals(terms, terms());
  }

  /**
   * The test uses WAL segments that still have room when the disk is full. Otherwise the full
   * node's replicas could not store a new term, and would count as dead.
   */
  @Test
  void aFullDiskAndADeadNodeRefuseWritesCleanly() {
    start(SEED, 3, config -> config.with(NodeConfig.WAL_SEGMENT_BYTES, 256L << 10));
    write(1);
    SimNode full = leader(1);
    fill(full);
    pass(2 * SECOND);
    SimNode third =
        world.nodes().stream()
            .filter(node -> !node.equals(full) && !node.equals(leader(1)))
            .findFirst()
            .orElseThrow();
    third.downFor(3_600 * SECOND);
    third.die(SimProcess.End.KILLED);
    pass(2 * SECOND);
    String reply = call("SET " + key(1) + " " + VALUE);
    assertTrue(reply.startsWith("-MISCONF"), reply);
  }

  private void slowDown(SimNode node) {
    node.timing().slowness((int) (250 * MILLI / world.plan().syncNanos()));
  }

  /** On a slow node, a new replica can get a tick before it has handled its first {@code Ready}. */
  @Test
  void aSlowNodeStartsNewReplicas() {
    startWithSeed(1);
    SimNode node = leader(1);
    slowDown(node);
    writeFor(4);

    check("SHARDS ADD 24", "+OK");
    writeFor(4);

    await("the new replicas", () -> node.core().lanes().of(27).replicas().find(27) != null);
  }

  @Test
  void aNodeWithAVerySlowDiskLeadsNothingUntilItIsFastAgain() {
    start();
    SimNode node = leader(1);
    slowDown(node);
    writeFor(6);
    assertFalse(leadsAny(node));
    List<Long> terms = terms();
    writeFor(7);
    assertEquals(terms, terms());
    node.timing().slowness(1);
    writeFor(3);
    // If probes have timed out at the slow disk, the node's links count as unstable for a while.
    for (int seconds = 0; hasUnstableLinks(node); seconds++) {
      assertTrue(seconds < 40, "the links stay unstable");
      writeFor(1);
    }
    writeFor(6);
    assertEquals(node, leader(1));
  }

  private boolean hasUnstableLinks(SimNode node) {
    NodeFitness known = leader(1).core().lanes().of(1).parts().fitness();
    return known.of(node.id(), world.watch().map().group(1)).reach().unstable() > 0;
  }

  @Test
  void aNodeAtItsMemoryLimitHandsOverWithoutAnErrorAndLosesElections() {
    start();
    fillMemoryAndKillTheSuccessor();
  }

  /** With this seed, the node at its memory limit is the first to tick after the leader's death. */
  @Test
  void aNodeAtItsMemoryLimitLosesTheElectionAfterAnIdleLeaderDies() {
    startWithSeed(979_560_976);
    fillMemoryAndKillTheSuccessor();
  }

  private void fillMemoryAndKillTheSuccessor() {
    SimNode small = leader(1);
    restart(small, used(small) + 40_000);
    assertEquals(small, leader(1));
    write(8);
    pass(SECOND);
    assertFalse(leadsAny(small));
    SimNode next = leader(1);
    next.downFor(3_600 * SECOND);
    next.die(SimProcess.End.KILLED);
    assertNotEquals(small, leader(1));
    write(1);
  }

  private static long used(SimNode node) {
    return node.core().lanes().all().stream().mapToLong(lane -> lane.report().dataBytes()).sum();
  }

  @Test
  void aNodeWithoutRoomGetsNoReplicaUntilItHasSome() {
    start();
    write(5);
    SimNode spare = world.joins();
    spare.memoryMax(10_000);
    SimNode lost = leader(1);
    lost.downFor(3_600 * SECOND);
    lost.die(SimProcess.End.KILLED);
    writeFor(9);
    String status = call("REBALANCE STATUS");
    assertTrue(status.contains("node 4 would use"), status);
    assertEquals(0, used(spare));
    restart(spare, 0);
    await(
        "the repair",
        () ->
            world.watch().map().groups().stream()
                .allMatch(group -> group.isSteady() && group.replicaOn(lost.id()) == null));
  }

  @Test
  void aWipedNodeRefusesReplicasThatDoNotFitAndShowsItsRebuild() {
    start();
    write(160);
    SimNode node = leader(1);
    node.memoryMax(20_000);
    node.wipe();
    writeFor(6);
    assertTrue(used(node) < used(leader(1)) / 2, () -> "it uses " + used(node));
    // A power cut closes no connection, so the router needs a timeout to find the node again.
    await("the rebuild in NODES", () -> call("NODES").contains("rebuilding:"));
    restart(node, 0);
    await(
        "the rebuild",
        () -> used(node) > 480 * VALUE.length() && node.core().lanes().progress().isEmpty());
    assertFalse(call("NODES").contains("rebuilding:"));
  }

  /**
   * Writes must not use up the disk space that the full node needs to vote and to confirm reads.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullNodeThatLagsAndADeadNodeStillServeReads(boolean leaderDies) {
    start(SEED, 3, config -> config.with(NodeConfig.WAL_SEGMENT_BYTES, 256L << 10));
    SimNode full = leader(1);
    fill(full);
    pass(2 * SECOND);
    String key = key(1);
    for (int i = 0; i < 400; i++) {
      check("SET " + key + " " + "v".repeat(2_000), "+OK"); // small enough for the full node
    }
    check("SET " + key + " last", "+OK");
    pass(SECOND);
    SimNode dead =
        world.nodes().stream()
            .filter(node -> !node.equals(full) && node.equals(leader(1)) == leaderDies)
            .findFirst()
            .orElseThrow();
    dead.downFor(3_600 * SECOND);
    dead.die(SimProcess.End.KILLED);
    pass(3 * SECOND);

    String reply = call("SET " + key + " " + VALUE);
    assertTrue(reply.startsWith("-MISCONF"), reply);
    check("GET " + key, "$last");
  }
}
