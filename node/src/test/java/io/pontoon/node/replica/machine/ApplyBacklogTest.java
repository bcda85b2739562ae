package io.pontoon.node.replica.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReadTerms.Mode;
import io.pontoon.node.replica.ReadWorld;
import io.pontoon.node.replica.Replica;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A follower acknowledges entries before it applies them. Clients must not be able to observe that
 * delay.
 */
class ApplyBacklogTest {
  private final ReadWorld world = new ReadWorld();
  private final Replica leader = world.replica(1).replica;
  private final Replica follower = world.replica(2).replica;

  @BeforeEach
  void defer() {
    world.defersApply = true;
  }

  @AfterEach
  void free() {
    world.close();
  }

  private void write(String line) {
    List<ReadWorld.Answer> answers = world.write(1, line);
    world.settle();
    assertEquals(1, answers.size());
  }

  private String get(Mode mode) {
    return world.ask(2, new ReadTerms(mode, 0, ReadTerms.NO_BOUND), "get k").text();
  }

  @Test
  void writesCommitWhileFollowersHaveNotApplied() {
    long before = follower.appliedIndex();
    write("set k a");
    write("set k b");
    assertEquals(before + 2, leader.appliedIndex());
    assertEquals(before + 1, follower.raftStatus().commit());
    assertEquals(before, follower.appliedIndex());
    follower.catchUp();
    assertEquals(before + 1, follower.appliedIndex());
  }

  @Test
  void theBacklogIsBoundedInEntriesAndBytes() {
    for (int i = 0; i < 3 * ApplyBacklog.ENTRIES_MAX; i++) {
      write("incr n");
      long behind = follower.raftStatus().commit() - follower.appliedIndex();
      assertTrue(behind <= ApplyBacklog.ENTRIES_MAX, behind + " entries behind");
    }
    write("set k " + "x".repeat(2 << 20));
    write("incr n");
    assertFalse(follower.hasBacklog());
  }

  @Test
  void aQuorumReadSeesTheLatestWrite() {
    write("set k a");
    write("set k b");
    assertEquals("$1\r\nb\r\n", get(Mode.INDEX));
  }

  /**
   * A read at level ALL on the leader has returned a write that the follower has not applied yet. A
   * later local read on the follower must return that write too.
   */
  @Test
  void aLocalReadIsNotOlderThanAnEarlierReadOfAll() {
    write("set k a");
    get(Mode.INDEX);
    write("set k b");
    ReadTerms all = new ReadTerms(Mode.ALL, 0, ReadTerms.NO_BOUND);
    assertEquals("$1\r\nb\r\n", world.ask(1, all, "get k").text());
    assertTrue(follower.hasBacklog());
    assertEquals("$1\r\nb\r\n", get(Mode.LOCAL));
  }

  @Test
  void itCatchesUpBeforeItLeads() {
    write("set k a");
    write("set k b");
    leader.leadership().transfer(2);
    while (!follower.leads()) {
      world.cycle();
    }
    assertEquals(follower.raftStatus().commit(), follower.appliedIndex());
  }

  @Test
  void onlyALargeBacklogIsDueBeforeTheTick() {
    write("set k a");
    write("set k b");
    assertTrue(follower.hasBacklog());
    assertFalse(follower.hasDueBacklog());
    write("set k " + "x".repeat(5000));
    write("set k c");
    assertTrue(follower.hasDueBacklog());
  }

  @Test
  void memoryIsCountedAgainOnlyAfterTheStateMachineHasRun() {
    write("set k a");
    write("set k b");
    follower.takeMayHaveGrown();
    follower.onBatchDue();
    assertFalse(follower.takeMayHaveGrown());
    follower.onBatchDue();
    follower.catchUp();
    assertTrue(follower.takeMayHaveGrown());
    get(Mode.INDEX);
    assertTrue(follower.takeMayHaveGrown());
    follower.onBatchDue();
    follower.onTick();
    assertTrue(follower.takeMayHaveGrown());
  }

  /** Snapshots begin at a tick, so a follower must apply all its committed entries at each tick. */
  @Test
  void itCatchesUpAtATick() {
    write("set k a");
    write("set k b");
    assertTrue(follower.hasBacklog());
    follower.onTick();
    assertEquals(follower.raftStatus().commit(), follower.appliedIndex());
  }
}
