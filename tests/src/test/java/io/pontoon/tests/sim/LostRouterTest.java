package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The groups release the keys of a router that is lost although its connections are open. */
@Tag("integration")
final class LostRouterTest extends Scenario {
  private String first;
  private String second;

  @BeforeEach
  void startWithOneReplicaForEachGroup() {
    start(Long.getLong("test.seed", 1), config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    first = key(1);
    second = key(2);
    check("MSET " + first + " old " + second + " old", "+OK");
    pass(3 * SECOND);
  }

  /** Returns when the first group has locked its key, and the second has yet to get its part. */
  private Supplier<String> beginTransaction(long delay) {
    delay(router(1), leader(2), delay);
    Supplier<String> reply = ask(router(1), "MSET " + first + " new " + second + " new", null);
    pass(SECOND / 10);
    return reply;
  }

  @Test
  void aPowerCutOfTheRouterLocksItsKeysForLessThanTwoSeconds() {
    beginTransaction(60 * SECOND);
    router(1).die(SimProcess.End.POWER_CUT);
    long began = world.time();

    check("SET " + first + " later GET", "$old");

    long waited = world.time() - began;
    assertTrue(waited > SECOND / 2 && waited < 1_800 * MILLI, "waited " + waited / MILLI + " ms");
  }

  /** The nodes then take the router's next silence for another stall. */
  private void stallOnce() {
    router(1).processRun().pauseUntil(world.time() + 2 * SECOND);
    pass(8 * SECOND);
  }

  @Test
  void aSecondSilenceLocksKeysForLessThanADeadline() {
    stallOnce();
    beginTransaction(60 * SECOND);
    ask(router(1), "SWAPDB 5 6", null);
    pass(SECOND / 10);
    router(1).processRun().pauseUntil(world.time() + 60 * SECOND);
    long began = world.time();

    check("SET " + first + " later GET", "$old");

    long waited = world.time() - began;
    assertTrue(waited > 2 * SECOND && waited < 3_500 * MILLI, "waited " + waited / MILLI + " ms");
  }

  @Test
  void aRouterThatStallsAgainKeepsItsKeysUntilACommandWaits() {
    stallOnce();
    beginTransaction(60 * SECOND);
    router(1).processRun().pauseUntil(world.time() + 60 * SECOND);
    pass(4_500 * MILLI);
    assertTrue(isLocked(), "no command waits");
    long began = world.time();

    check("SET " + first + " later GET", "$old");

    long waited = world.time() - began;
    assertTrue(waited < SECOND, "waited " + waited / MILLI + " ms");
  }

  private boolean isLocked() {
    var machine = (KeyspaceStateMachine) world.watch().replicasOf(1).getFirst().machine();
    return machine.transactions().locks().hasHolders();
  }

  @Test
  void aRouterThatCannotReachAnotherGroupLocksItsKeysForLessThanADeadline() {
    beginTransaction(60 * SECOND);
    separate(router(1), leader(2));
    long began = world.time();

    check("SET " + first + " later GET", "$old");

    long waited = world.time() - began;
    assertTrue(waited > 2 * SECOND && waited < 3_500 * MILLI, "waited " + waited / MILLI + " ms");
  }

  @Test
  void theWaitingTransactionsOfSuchARouterDoNotGetTheKeysInTurn() {
    beginTransaction(60 * SECOND);
    ask(router(1), "SWAPDB 5 6", null);
    pass(SECOND / 10);
    separate(router(1), leader(2));

    check("SET " + first + " later GET", "$old");
  }

  /** The first group can end such a holder without asking the second. */
  @Test
  void waitingTransactionsDoNotGetTheKeysOfAHolderThatOnlyLockedThem() {
    delay(router(1), leader(2), 60 * SECOND);
    ask(router(1), "RENAME " + first + " " + second, null);
    pass(SECOND / 10);
    ask(router(1), "SWAPDB 5 6", null);
    pass(SECOND / 10);
    separate(router(1), leader(2));

    check("SET " + first + " later GET", "$old");
  }

  /** The leader has no replica to hand over to, and the router's connection to it stays open. */
  @Test
  void aRouterThatKnowsOfItsBrokenLinkLocksNoKeys() {
    world.network().cut(router(1), leader(2));
    world.network().cut(leader(2), router(1));
    pass(2 * SECOND);

    for (int round = 0; round < 40; round++) {
      ask(router(1), "MSET " + first + " new " + second + " new", null);
      pass(SECOND / 2);
      long began = world.time();
      check("SET " + first + " old GET", "$old");
      long waited = world.time() - began;
      assertTrue(waited < SECOND / 2, "waited " + waited / MILLI + " ms in round " + round);
    }
  }

  @Test
  void aRouterThatStillProbesKeepsItsKeys() {
    Supplier<String> reply = beginTransaction(SECOND);

    check("SET " + first + " later GET", "$new");

    await("the transaction's reply", () -> reply.get() != null);
    assertEquals("+OK", reply.get());
  }
}
