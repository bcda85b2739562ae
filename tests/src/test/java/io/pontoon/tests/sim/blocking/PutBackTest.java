package io.pontoon.tests.sim.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Elements that were popped for clients that cannot be answered return to where they were. */
@Tag("integration")
final class PutBackTest extends Scenario {
  private static final long PAST_DEADLINE = 6 * SECOND;
  private static final String ALL = "[$a, $b, $c, $d, $e, $f]";

  /** Delays all replies to the first router by this long. The groups still execute its commands. */
  private void delayReplies(long nanos) {
    world.nodes().forEach(node -> delay(node, router(1), nanos));
  }

  private String tokenOf(Supplier<String> reply) {
    await("an error", () -> reply.get() != null);
    assertTrue(reply.get().startsWith("-INDETERMINATE "), reply);
    return reply.get().split(" ", -1)[1];
  }

  /**
   * Creates a list with six elements in this group, and makes sure that the first router knows the
   * group's leader.
   */
  private String list(int group) {
    String list = key(group);
    ask(router(1), "RPUSH " + list + " a b c d e f", ":6");
    judge();
    return list;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "HELLO 3; SELECT 3; "})
  void everyFormOfPopIsUndoneInOrder(String before) {
    start(1);
    List<Supplier<String>> replies = new ArrayList<>();
    List<Runnable> sends = new ArrayList<>();
    List<Runnable> checks = new ArrayList<>();
    for (String form :
        List.of(
            "BLPOP <k> 0",
            "BRPOP <k> 0",
            "BLMPOP 0 1 <k> LEFT COUNT 2",
            "BLMPOP 0 1 <k> RIGHT COUNT 2",
            "BZPOPMIN <k> 0",
            "BZPOPMAX <k> 0",
            "BZMPOP 0 1 <k> MIN COUNT 2")) {
      String key = key(1);
      boolean sorted = form.startsWith("BZ");
      String fill = sorted ? "ZADD <k> -inf a 0.1 b 1e300 c 7 d" : "RPUSH <k> a b c d e f";
      String read = sorted ? "ZRANGE <k> 0 -1 WITHSCORES" : "LRANGE <k> 0 -1";
      ask(router(1), before + fill.replace("<k>", key), sorted ? ":4" : ":6");
      judge();
      String look = before.replace("HELLO 3; ", "") + read.replace("<k>", key);
      String contents = call(look);
      for (int i = 0; i < 3; i++) {
        sends.add(() -> replies.add(ask(router(1), before + form.replace("<k>", key), null)));
      }
      checks.add(() -> check(look, contents));
    }
    delayReplies(PAST_DEADLINE);
    for (Runnable send : sends) {
      send.run();
      pass(20 * MILLI);
    }
    replies.forEach(this::tokenOf);
    pass(3 * SECOND);
    checks.forEach(Runnable::run);
  }

  @Test
  void theOutcomeOfAnUndonePopIsNever() {
    start(1);
    String list = list(1);
    delayReplies(PAST_DEADLINE);
    String token = tokenOf(ask(router(1), "BLPOP " + list + " 0", null));
    check("LLEN " + list, ":5");
    check("CLIENT OUTCOME " + token, "[$never]");
    pass(3 * SECOND);
    check("LRANGE " + list + " 0 -1", ALL);
  }

  @Test
  void aMoveStaysInItsDestinationAndKeepsItsOutcome() {
    start(1);
    String list = list(1);
    String empty = key(1);
    String destination = key(1);
    delayReplies(PAST_DEADLINE);
    Supplier<String> moved = ask(router(1), "BRPOPLPUSH " + list + " " + destination + " 0", null);
    Supplier<String> waits = ask(router(1), "BRPOPLPUSH " + empty + " " + destination + " 0", null);
    String executed = tokenOf(moved);
    String cancelled = tokenOf(waits);
    pass(3 * SECOND);
    check("RPUSH " + empty + " x; LLEN " + empty, ":1");
    check("LRANGE " + destination + " 0 -1", "[$f]");
    check("CLIENT OUTCOME " + executed, "[$executed, $f]");
    check("CLIENT OUTCOME " + cancelled, "[$never]");
  }

  @Test
  void anElementIsPutBackAfterItsSlotHasMovedAndAnOutageOfMinutes() {
    start(1);
    String list = list(1);
    delayReplies(PAST_DEADLINE);
    Supplier<String> reply = ask(router(1), "BLPOP " + list + " 0", null);
    pass(SECOND / 5);
    world.nodes().forEach(node -> separate(router(1), node));
    tokenOf(reply);
    move(list);
    pass(90 * SECOND);
    assertEquals(2, groupOf(list));
    check("LLEN " + list, ":5");
    world.network().heal();
    pass(10 * SECOND);
    check("LRANGE " + list + " 0 -1", ALL);
  }

  /**
   * Each attempt starts delaying the replies a little later, so that every round trip of the
   * transaction is hit once.
   */
  @Test
  void aPopByTransactionIsUndoneWhereverItStalls() {
    start(1);
    int undone = 0;
    for (boolean answered = false; !answered; ) {
      String list = list(2);
      Supplier<String> reply = ask(router(1), "BLPOP " + key(1) + " " + list + " 0", null);
      pass(2 * undone * world.plan().latency());
      delayReplies(PAST_DEADLINE);
      pass(PAST_DEADLINE + 3 * SECOND);
      answered = reply.get().startsWith("[");
      check("LRANGE " + list + " 0 -1", answered ? ALL.replace("$a, ", "") : ALL);
      undone++;
    }
    assertTrue(undone > 3, "stalled in " + undone + " places");
  }

  @Test
  void aPopThatWaitedForATransactionIsUndone() {
    start(1);
    String list = list(1);
    delay(router(2), leader(2), 2 * SECOND);
    ask(router(2), "MULTI; RPUSH " + list + " g; SET " + key(2) + " v; EXEC", "[:7, +OK]");
    pass(SECOND / 5);
    delayReplies(PAST_DEADLINE);
    tokenOf(ask(router(1), "BLPOP " + list + " 0", null));
    check("LLEN " + list, ":6");
    pass(3 * SECOND);
    judge();
    check("LRANGE " + list + " 0 -1", ALL.replace("]", ", $g]"));
  }

  @Test
  void anElementQueuedBehindAnotherReplyIsPutBackWhenItsClientLeaves() {
    start(1);
    String list = list(1);
    String slow = list(2);
    delay(router(2), leader(1), 2 * SECOND);
    ask(router(2), "MSET " + key(1) + " v " + slow + " v", "+OK"); // keeps the key "slow" locked
    pass(SECOND / 5);
    SimClient client = client();
    ask(client, router(1), "DEL " + slow + "; BLPOP " + list + " 0", null, false);
    pass(SECOND / 5);
    client.hangUp();
    pass(4 * SECOND);
    judge();
    check("LRANGE " + list + " 0 -1", ALL);
  }

  @Test
  void allWaitsAreSentAgainAfterTheGroupHasDroppedThem() {
    start(1);
    String list = key(1);
    List<Supplier<String>> replies = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      replies.add(ask(router(1), "BLPOP " + list + " 0", null));
    }
    pass(SECOND);
    world.nodes().forEach(node -> separate(router(1), node));
    pass(12 * SECOND);
    check("RPUSH " + list + " x".repeat(300), ":300");
    assertNull(replies.getFirst().get());
    world.network().heal();
    await("all replies", () -> replies.stream().allMatch(reply -> reply.get() != null));
    replies.forEach(reply -> assertEquals("[$" + list + ", $x]", reply.get()));
  }
}
