package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts over distant groups read ahead or guess, and give the same results as without. */
@Tag("integration")
final class DistantScriptsTest extends DistantScenario {
  /** Adds 1 to both keys, and returns their new values. */
  private static final String COUNT =
      "local\tn=redis.call('GET',KEYS[1])+1;redis.call('SET',KEYS[1],n)"
          + "return{n,redis.call('INCR',KEYS[2])}";

  private String eval(String script) {
    return "EVAL %s 2 %s %s".formatted(script, first, last);
  }

  /** Runs a command when earlier commits have ended, and returns its round trips. */
  private long trips(String command, String expected) {
    pass(5 * TRIP);
    long began = world.time();
    assertEquals(expected, finish(send(command)), "a wrong result");
    return Math.round((double) (world.time() - began) / TRIP);
  }

  private long count(int firstValue, int lastValue) {
    return trips(eval(COUNT), "[:%d, :%d]".formatted(firstValue, lastValue));
  }

  /** Both keys are then 5, and the router trusts that. */
  private void startGuessing(Layout layout) {
    start(layout);
    countToFive();
  }

  private void countToFive() {
    check("MSET %s 0 %s 0".formatted(first, last), "+OK");
    for (int i = 1; i < 5; i++) {
      long _ = count(i, i);
    }
    assertEquals(2, count(5, 5));
  }

  @Test
  void aWrongGuessIsNeverCommitted() {
    startGuessing(Layout.ONE_LEADER);
    check("SET " + first + " 100", "+OK");
    assertEquals(7, count(101, 6));
    for (int i = 1; i < 5; i++) {
      assertEquals(3, count(101 + i, 6 + i), "no guess follows a wrong one");
    }
    check("MGET %s %s".formatted(first, last), "[$105, $10]");
  }

  @Test
  void keysThatOthersChangeAreReadInOneTrip() {
    startGuessing(Layout.TWO_LEADERS);
    for (int i = 1; i < 30; i++) {
      check("INCR " + last, ":" + (4 + 2 * i));
      long trips = count(5 + i, 5 + 2 * i);
      assertTrue(trips == 3 || i == 1, () -> trips + " trips");
    }
  }

  @Test
  void aGuessDoesNotHideAnExpiryOrAnError() {
    startGuessing(Layout.TWO_LEADERS);
    check("PEXPIRE " + last + " 1", ":1");
    long _ = count(6, 1);
    first = key(1);
    last = key(2);
    countToFive();
    check("SET " + first + " text", "+OK");
    List<Supplier<String>> reply = send(eval(COUNT));
    await("a reply", () -> reply.getLast().get() != null);
    assertTrue(reply.getLast().get().contains("arithmetic"), reply.getLast());
    check("GET " + last, "$5");
  }

  @Test
  void fieldsOfHashesAreGuessedInEveryDatabase() {
    start(Layout.TWO_LEADERS);
    finish(send("SELECT 3; HSET %s f 7; HSET %s f 0".formatted(first, last)));
    String add = eval("return(redis.call('HINCRBY',KEYS[2],'f',redis.call('HGET',KEYS[1],'f')))");
    for (int i = 1; i < 5; i++) {
      long _ = trips(add, ":" + 7 * i);
    }
    assertEquals(2, trips(add, ":35"));
  }

  @Test
  void scriptsInARowDoNotConflictWithEachOther() {
    startGuessing(Layout.TWO_LEADERS);
    long began = world.time();
    for (int i = 6; i < 16; i++) {
      assertEquals("[:%d, :%d]".formatted(i, i), finish(send(eval(COUNT))));
    }
    assertTrue(world.time() - began < 25 * TRIP, () -> (world.time() - began) / TRIP + " trips");
  }

  @Test
  void aGuessedScriptIsExecutedOnceAcrossAFailover() {
    startGuessing(Layout.TWO_LEADERS);
    pass(5 * TRIP);
    List<Supplier<String>> reply = send(eval(COUNT));
    pass(5 * TRIP / 4);
    leader(2).die(SimProcess.End.KILLED);
    assertEquals("[:6, :6]", finish(reply));
    check("MGET %s %s".formatted(first, last), "[$6, $6]");
  }

  /** Bursts of either router let its guesses be right at first, and wrong when the other begins. */
  @Test
  void twoRoutersThatGuessLoseNoUpdate() {
    startGuessing(Layout.TWO_LEADERS);
    List<SimClient> clients = List.of(client, client());
    List<Supplier<String>> replies = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      int side = (i / 25 + (chance.chance(0.04) ? 1 : 0)) % 2;
      replies.addAll(send(clients.get(side), router(1 + side), eval(COUNT)));
      pass(chance.chance(0.1) ? TRIP / 3 : 6 * TRIP);
    }
    replies.forEach(reply -> finish(List.of(reply)));
    assertEquals(
        IntStream.range(6, 406).mapToObj(i -> "[:%d, :%d]".formatted(i, i)).sorted().toList(),
        replies.stream().map(Supplier::get).sorted().toList());
  }

  @Test
  void guessesHoldWhileTheirSlotMoves() {
    startGuessing(Layout.TWO_LEADERS);
    move(first);
    int count = 5;
    for (int afterMove = 0; afterMove < 5; afterMove += groupOf(first) == 2 ? 1 : 0) {
      assertTrue(++count < 200, "the slot has not moved");
      assertEquals("[:%d, :%d]".formatted(count, count), finish(send(eval(COUNT))));
    }
    check("MGET %s %s".formatted(first, last), "[$%d, $%d]".formatted(count, count));
  }

  /** The router never hears the votes. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theOutcomeOfAGuessedScriptCanBeAsked(boolean isGuessRight) {
    startGuessing(Layout.TWO_LEADERS);
    check("INCRBY " + last + (isGuessRight ? " 0" : " 10"), isGuessRight ? ":5" : ":15");
    pass(5 * TRIP);
    List<Supplier<String>> reply = send(eval(COUNT));
    pass(5 * TRIP / 4);
    world.nodes().forEach(node -> separate(node, router(1)));
    await("a reply", () -> reply.getLast().get() != null);
    world.network().heal();
    pass(15 * SECOND);
    String error = reply.getLast().get();
    assertTrue(error.startsWith("-INDETERMINATE"), error);
    String outcome = call("CLIENT OUTCOME " + error.split(" ", -1)[1]);
    assertEquals(isGuessRight, outcome.contains("[:6, :6]"), outcome);
    check("MGET %s %s".formatted(first, last), isGuessRight ? "[$6, $6]" : "[$5, $15]");
  }

  /** Trials and prepares reach the second group later than the first. */
  @Test
  void bothGroupsSeeOneInstant() {
    start(Layout.TWO_LEADERS);
    lag(router(1), leader(2), TRIP / 4);
    check("MSET %s 1 %s 1".formatted(first, last), "+OK");
    String expire =
        "local\ta,b=redis.call('GET',KEYS[1]),redis.call('GET',KEYS[2])"
            + "redis.call('PEXPIRE',KEYS[1],99999)redis.call('PEXPIRE',KEYS[2],99999)return(a+b)";
    for (int i = 0; i < 8; i++) {
      long trips = trips(eval(expire), ":2");
      assertEquals(call("PEXPIRETIME " + first), call("PEXPIRETIME " + last), "two instants");
      assertTrue(trips <= 4 || i == 0, () -> trips + " trips");
    }
  }

  @Test
  void aSilentGroupDoesNotStopAScriptThatOnlyDeclaresItsKey() {
    start(Layout.TWO_LEADERS);
    check("MSET %s 1 %s 2".formatted(first, last), "+OK");
    String read = eval("return(redis.call('GET',KEYS[1])and(redis.call('GET',KEYS[2])))");
    long _ = trips(read, "$2");
    check("DEL " + first, ":1");
    String nil = call("GET " + first);
    pass(5 * TRIP);
    world.nodes().stream()
        .filter(node -> !node.equals(leader(1)))
        .forEach(node -> delay(router(1), node, 20 * SECOND));
    assertTrue(trips(read, nil) < 10);
  }

  /** The prefetch also reads a key that this run only declares. */
  @Test
  void aSingleReadStillNeedsNoPrepare() {
    start(Layout.TWO_LEADERS);
    check("MSET %s 1 %s 2".formatted(first, last), "+OK");
    String read = eval("return(redis.call('GET',KEYS[2])and(redis.call('GET',KEYS[1])))");
    long _ = trips(read, "$1");
    check("DEL " + last, ":1");
    assertEquals(1, trips(read, call("GET " + last)));
  }
}
