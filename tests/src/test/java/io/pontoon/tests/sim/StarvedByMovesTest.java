package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.transaction.MigrationPauses;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slot moves do not starve a transaction until its deadline. */
@Tag("integration")
final class StarvedByMovesTest extends Scenario {
  /**
   * Each time the router retries the transaction, another of its slots has moved to a different
   * group.
   */
  @Test
  void aTransactionThatMovesKeepAbortingIsServed() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    List<String> keys = Stream.generate(() -> key(1)).limit(80).toList();
    ask(router(1), "DEL " + key(1) + "; DEL " + key(2), ":0");
    judge();
    delay(router(1), leader(1), 300 * MILLI);
    Supplier<String> reply =
        ask(router(1), "MSET " + String.join(" v ", keys) + " v " + key(2) + " v", "+OK");
    for (int i = 0; reply.get() == null; i++) {
      move(keys.get(i));
      pass(100 * MILLI);
      if (i % 2 == 0) {
        delay(router(1), leader(1), 300 * MILLI);
      }
    }
    judge();
  }

  /**
   * The script's two trial calls together take longer than its deadline, and the second finds that
   * its key has moved to another group.
   */
  @Test
  void aLongAttemptThatAMoveAbortsDoesNotCountAgainstTheDeadline() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    String last = key(1);
    String script =
        "EVAL return(redis.call('INCR',KEYS[1])+redis.call('INCR',KEYS[2])) 2 %s %s"
            .formatted(key(2), last);
    ask(router(1), script, ":2");
    judge();
    delay(router(1), leader(2), 3_000 * MILLI);
    ask(router(1), script, ":4");
    pass(2_500 * MILLI);
    delay(router(1), leader(1), 3_000 * MILLI);
    move(last);
    judge();
  }

  /**
   * Each of the script's four trial calls takes three seconds, so its first attempt lasts more than
   * twice the deadline.
   */
  @Test
  void theFirstLongAttemptDoesNotCountHoweverLongItWas() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    String last = key(1);
    String script =
        "EVAL local\tn=0\tfor\ti=1,4\tdo\tn=n+redis.call('INCR',KEYS[i])end\treturn(n) 4 %s %s %s %s"
            .formatted(key(2), key(1), key(2), last);
    ask(router(1), script, ":4");
    judge();

    delay(router(1), leader(2), 3_000 * MILLI);
    Supplier<String> reply = ask(router(1), script, null);
    for (int group : new int[] {1, 2, 1}) {
      pass(2_500 * MILLI);
      delay(router(1), leader(group), 3_500 * MILLI);
      pass(500 * MILLI);
    }
    pass(SECOND);
    move(last);

    await("the reply", () -> reply.get() != null);
    assertEquals(":8", reply.get());
  }

  @Test
  void aNewLeaderKeepsThePause() {
    start(1);
    String key = key(1);
    ask(router(1), "DEL " + key + "; DEL " + key(2), ":0");
    judge();
    RouterLoop loop = router(1).core().clientGateway().loops().getFirst();
    loop.later(0, () -> MigrationPauses.pauseAll(loop.clusterClient()));
    pass(100 * MILLI);
    move(key);
    SimNode before = leader(1);
    int next = world.watch().map().group(1).replicaOn(before.id()).id() % 3 + 1;
    before.core().lanes().transferLeadership(1, next);
    await("a new leader", () -> leader(1) != null && leader(1) != before);
    pass(SECOND);
    assertEquals(1, groupOf(key));
    await("the move", () -> groupOf(key) == 2);
  }

  /**
   * A slot is to move while SWAPDB has locked all keys of the slot's group. SWAPDB holds that lock
   * for a second, because its messages to the other group are delayed.
   */
  @Test
  void aSlotThatWaitsForALockOfAllKeysIsNotClosedAfterwards() {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    String key = key(1);
    ask(router(1), "DEL " + key + "; DEL " + key(2), ":0");
    judge();
    delay(router(1), leader(2), SECOND);
    ask(router(1), "SWAPDB 5 6", "+OK");
    pass(SECOND / 10);
    move(key);
    pass(SECOND / 2);

    KeyspaceStateMachine source =
        (KeyspaceStateMachine) world.watch().replicasOf(1).getFirst().machine();
    assertFalse(source.transactions().isAnySlotLeaving(), "transactions on the slot are refused");
    judge();
    await("the move", () -> groupOf(key) == 2);
  }

  /**
   * The router pauses slot moves for the transaction's last attempt. That attempt waits for a slow
   * group, and lasts longer than one pause request does. If the attempt begins late, it also lasts
   * beyond the command's deadline.
   */
  @ParameterizedTest
  @ValueSource(longs = {0, 3_400})
  void movesStayPausedUntilTheTransactionEnds(long lateMillis) {
    start(1, config -> config.with(NodeConfig.CLUSTER_REPLICAS, 1));
    List<String> keys = Stream.generate(() -> key(1)).limit(80).toList();
    ask(router(1), "DEL " + key(1) + "; DEL " + key(2), ":0");
    judge();
    delay(router(1), leader(1), (300 + lateMillis) * MILLI);
    Supplier<String> reply =
        ask(router(1), "MSET " + String.join(" v ", keys) + " v " + key(2) + " v", "+OK");
    pass(lateMillis * MILLI);
    delay(leader(2), router(1), 4_500 * MILLI);
    for (int i = 0; i < 9; i++) {
      move(keys.get(i));
      pass(100 * MILLI);
      if (i % 2 == 0) {
        delay(router(1), leader(1), 300 * MILLI);
      }
    }
    pass(SECOND / 2);
    String other = key(1);
    move(other);

    pass(2_900 * MILLI);

    assertNull(reply.get());
    assertEquals(1, groupOf(other));
    judge();
    await("the move", () -> groupOf(other) == 2);
  }
}
