package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.FsyncPolicy;
import io.pontoon.common.env.sim.SimDisk;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import io.pontoon.tests.harness.TestSeed;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node starts from an older copy of its data directory, or its data differs from its group's. */
@Tag("integration")
final class OldCopyTest extends Scenario {
  private static final int GROUP = 1;
  private static final List<String> WHOLE = List.of("", "wal", "snapshots");

  private String key;
  private int count;

  /** The three nodes of the cluster. {@code third} is a follower of {@link #GROUP}. */
  private SimNode first;

  private SimNode second;
  private SimNode third;

  private void begin(UnaryOperator<NodeConfig> settings) {
    begin(TestSeed.FIRST_WORLD, settings);
  }

  private void begin(long seed, UnaryOperator<NodeConfig> settings) {
    count = 0;
    start(seed, settings);
    key = key(GROUP);
    write();
    first = leader(GROUP);
    List<SimNode> others = world.nodes().stream().filter(node -> !node.equals(first)).toList();
    second = others.getFirst();
    third = others.getLast();
    pass(2 * SECOND);
  }

  private void write() {
    check("INCR " + key, ":" + ++count);
  }

  /** Writes, and gives the nodes time to record how far each other's logs have advanced. */
  private void writeAndWait() {
    write();
    pass(3 * SECOND);
  }

  private static void stayDown(SimNode node) {
    node.downFor(3_600 * SECOND);
    node.die(SimProcess.End.KILLED);
  }

  private void bringUp(SimNode node) {
    node.start();
    await("the start of " + node, () -> node.core() != null);
  }

  /**
   * Restarts the router to end its session. A group that has lost writes would otherwise wait for
   * the missing sequence numbers until the deadline.
   */
  private void restartRouter() {
    router(2).die(SimProcess.End.KILLED);
    router(2).start();
    pass(2 * SECOND);
  }

  private static Replica replicaOn(SimNode node) {
    return node.core().lanes().of(GROUP).replicas().find(GROUP);
  }

  /**
   * Waits until each of the third node's replicas in the map {@code before} has been replaced by a
   * new one.
   */
  private void awaitRefill(ClusterMap before) {
    for (GroupInfo old : before.groups()) {
      await(
          "a new replica of group " + old.id(),
          () -> {
            GroupInfo now = first.core().map().group(old.id());
            return now.isSteady() && now.replicaOn(third.id()).id() >= old.nextReplica();
          });
    }
    await("the end of the quarantine", () -> third.core().quarantined().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOldCopyIsRefilledInHibernatingGroupsAndThenCountsForTheMajority(boolean whole) {
    begin(config -> config.with(NodeConfig.LANES, 2));
    SimDisk copy = third.disk().copy();
    writeAndWait();
    await("hibernation", () -> replicaOn(first).isAsleep());
    ClusterMap before = first.core().map();
    stayDown(third);
    third.restore(copy, whole ? WHOLE : List.of("wal"));
    bringUp(third);
    awaitRefill(before);
    stayDown(second);
    write();
  }

  @Test
  void anOldCopyIsRecognizedAfterAllNodesHaveRestartedAndOnlyOnce() {
    begin(config -> config);
    SimDisk copy = third.disk().copy();
    writeAndWait();
    ClusterMap before = first.core().map();
    for (int restores = 0; restores < 2; restores++) {
      world.nodes().forEach(OldCopyTest::stayDown);
      third.restore(copy, WHOLE);
      world.nodes().forEach(this::bringUp);
      awaitRefill(before); // the second pass includes replicas that are newer than the copy
      writeAndWait();
      before = first.core().map();
    }
    stayDown(third);
    bringUp(third);
    writeAndWait();
    assertEquals(before.group(GROUP).nextReplica(), first.core().map().group(GROUP).nextReplica());
  }

  @Test
  void anOldCopyDoesNotFormAMajorityWithANodeThatMissedWrites() {
    begin(config -> config);
    SimDisk copy = third.disk().copy();
    writeAndWait();
    ClusterMap before = first.core().map();
    stayDown(first);
    write();
    stayDown(second);
    stayDown(third);
    third.restore(copy, WHOLE);
    bringUp(first);
    bringUp(third);
    pass(3 * SECOND);
    stayDown(third); // the replica must stay quarantined after a restart
    bringUp(third);
    pass(3 * SECOND);
    assertNull(world.watch().leaderOf(GROUP));
    bringUp(second);
    awaitRefill(before);
    write();
  }

  @Test
  void aGroupsOnlyReplicaIsKept() {
    begin(config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    SimDisk copy = first.disk().copy();
    check("SET " + key(GROUP) + " lost", "+OK");
    pass(3 * SECOND);
    world.promises().breakOnPurpose();
    stayDown(first);
    first.restore(copy, WHOLE);
    bringUp(first);
    restartRouter();
    writeAndWait();
    assertEquals(1, replicaOn(first).replica());
  }

  @Test
  void oldSnapshotsBesideANewerWalAreRefusedAtTheStart() {
    begin(config -> config);
    SimDisk copy = third.disk().copy();
    write();
    pass(SECOND);
    third.core().lanes().wantSnapshot(GROUP);
    writeAndWait();
    stayDown(third);
    third.restore(copy, List.of("snapshots"));
    third.start();
    pass(SECOND);
    assertTrue(third.isLost());
  }

  /**
   * The follower loses entries that it has acknowledged, and the leader still counts them as
   * stored.
   */
  @ParameterizedTest
  @EnumSource(names = {"EVERYSEC", "OS"})
  void aFollowerThatLosesUnsyncedEntriesCatchesUpUnderItsOldId(FsyncPolicy fsync) {
    begin(config -> config.with(NodeConfig.WAL_FSYNC, fsync));
    world.promises().breakOnPurpose();
    int id = replicaOn(third).replica();
    for (int i = 0; i < 3; i++) {
      write();
    }
    await("the follower's entries", () -> replicaOn(third).lastIndex() == lastOfLeader());
    pass(50 * MILLI);
    SimDisk synced = third.disk().copy();
    synced.crash(SimDisk.Loss.EVERYTHING, chance);
    stayDown(third);
    third.restore(synced, WHOLE);
    bringUp(third);
    write();
    await("the follower's catch-up", () -> replicaOn(third).appliedIndex() == lastOfLeader());
    assertTrue(third.core().quarantined().isEmpty());
    assertEquals(id, replicaOn(third).replica());
  }

  private long lastOfLeader() {
    return replicaOn(leader(GROUP)).lastIndex();
  }

  /**
   * The first node dies at the moment when the third node's disk is copied. It misses all later
   * writes, so it cannot tell that the third node has been restored from an outdated copy.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void aReplicaWhoseCommittedLogConflictsStopsAndKeepsItsData(int laterWrites) {
    begin(config -> config);
    SimDisk copy = third.disk().copy();
    stayDown(first);
    for (int i = 0; i < 10; i++) {
      write();
    }
    pass(SECOND);
    world.promises().breakOnPurpose();
    long committed = replicaOn(second).appliedIndex();
    long term = replicaOn(second).appliedTerm();
    stayDown(third);
    stayDown(second);
    third.restore(copy, WHOLE);
    bringUp(first);
    bringUp(third);
    // Force elections until the restored history has a higher term than the second node's log.
    for (int elections = 0; elections < 3; elections++) {
      SimNode leader = leader(GROUP);
      stayDown(leader);
      bringUp(leader);
      pass(SECOND);
    }
    restartRouter();
    for (int i = 0; i < laterWrites; i++) {
      check("SET " + key + " other", "+OK");
    }
    for (int starts = 0; starts < 2; starts++) {
      bringUp(second);
      await("the conflict", () -> conflicts(second).contains(GROUP));
      pass(2 * SECOND);
      assertTrue(replicaOn(second).isHalted());
      assertEquals(term, replicaOn(second).entry(committed).term());
      stayDown(second);
    }
  }

  private void corrupt(SimNode faulty) {
    world.promises().breakOnPurpose();
    byte[] stray = key(GROUP).getBytes(StandardCharsets.US_ASCII);
    Keyspace keys = ((KeyspaceStateMachine) replicaOn(faulty).machine()).keyspace();
    keys.putString(stray, 0, stray.length, stray, 0, stray.length, Keyspace.NO_EXPIRY);
  }

  private static Set<Integer> conflicts(SimNode node) {
    return node.core().quarantined().byGroup().keySet();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReplicaWhoseChecksumIsOutvotedStopsAndTheOthersGoOn(boolean leads) {
    begin(config -> config);
    SimNode faulty = leads ? first : third;
    corrupt(faulty);
    first.core().lanes().wantChecksums();
    await("the quarantine", () -> replicaOn(faulty).isHalted());
    writeAndWait();
    assertNotEquals(faulty, leader(GROUP));
    assertEquals(Set.of(GROUP), conflicts(faulty));
    for (SimNode node : world.nodes()) {
      assertFalse(!node.equals(faulty) && !node.core().quarantined().isEmpty(), node.name());
    }
  }

  /** Quarantines the leader under load; returns whether it had uncommitted entries just then. */
  private boolean haltsWithUncommittedEntries(long seed, long bound) {
    begin(
        seed,
        config ->
            config
                .with(NodeConfig.WAL_SEGMENT_BYTES, 64L << 10)
                .with(NodeConfig.WAL_BYTES_MAX, bound));
    corrupt(first);
    first.core().lanes().wantChecksums();
    long deadline = world.time() + 10 * SECOND;
    while (!replicaOn(first).isHalted() && world.time() < deadline) {
      ask(router(2), "SET " + key + " busy", null);
      pass(MILLI / 2);
    }
    assertTrue(replicaOn(first).isHalted());
    return replicaOn(first).appliedIndex() < replicaOn(first).lastIndex();
  }

  @Test
  void aQuarantinedReplicaWithUncommittedEntriesDoesNotKeepTheWal() {
    long bound = 256 << 10;
    for (int tries = 0;
        !haltsWithUncommittedEntries(TestSeed.FIRST_WORLD + tries, bound);
        tries++) {
      assertTrue(tries < 20, "no world halts the leader between a proposal and its commit");
      world.close();
    }
    long last = replicaOn(first).lastIndex();
    String other = key(GROUP + 1);
    for (int i = 0; i < 80; i++) {
      check("SET " + other + " " + "v".repeat(12_000), "+OK");
    }
    await("a truncated WAL", () -> first.core().wal().status().bytes() <= bound);
    stayDown(first);
    bringUp(first);
    await("the replica", () -> replicaOn(first) != null);
    assertEquals(last, replicaOn(first).lastIndex(), "the log is kept for recovery");
  }
}
