package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A group that pops for a client blocked on several groups takes exactly the element that the
 * client gets. A put-back would show that another element was missing for a while.
 */
@Tag("integration")
final class EarlyPopTest extends DistantScenario {
  private static final String NIL = "[]";

  private SimClient worker;

  private Supplier<String> block(SimRouter router, String pipeline) {
    worker = client();
    String line = pipeline.replace("<keys>", first + " " + last);
    Supplier<String> reply = send(worker, router, line).getLast();
    pass(6 * TRIP);
    assertNull(reply.get());
    return reply;
  }

  private Supplier<String> block() {
    return block(router(1), "BRPOP <keys> 0");
  }

  private void push(String key, String element) {
    ask(router(2), "LPUSH " + key + " " + element, null);
  }

  private static String popped(String key, String element) {
    return "[$" + key + ", $" + element + "]";
  }

  private String replyOf(Supplier<String> reply) {
    await("a reply", () -> reply.get() != null);
    return reply.get();
  }

  private long tripsUntil(Supplier<String> reply) {
    long began = world.time();
    finish(List.of(reply));
    return Math.round((double) (world.time() - began) / TRIP);
  }

  private long putBacks() {
    return router(1).core().clientGateway().counters().stream()
        .mapToLong(counters -> counters.putBacks().value())
        .sum();
  }

  /** Checks how many elements are left once all is quiet, and removes them. */
  private void checkLeft(int elements) {
    pass(15 * TRIP);
    assertEquals(0, putBacks(), "put-backs");
    check("EXISTS " + first + " " + last, ":" + elements);
    call("DEL " + first + " " + last);
    pass(5 * TRIP); // The transaction's locks would delay the next pop's waits.
  }

  private SimNode moveLeader(int group) {
    SimNode before = leader(group);
    int next = world.watch().map().group(group).replicaOn(before.id()).id() % 3 + 1;
    before.core().lanes().transferLeadership(group, next);
    await("a new leader", () -> !leader(group).equals(before));
    return leader(group);
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_LEADER", "TWO_LEADERS"})
  void everyFormOfPopWakesEarly(Layout layout) {
    start(layout);
    String[][] forms = {
      {"BLPOP <keys> 0", "RPUSH <k> a b", "[$<k>, $a]"},
      {"BLMPOP 0 2 <keys> RIGHT COUNT 2", "RPUSH <k> a b c", "[$<k>, [$c, $b]]"},
      {"BZPOPMAX <keys> 0", "ZADD <k> 1 a 2 b", "[$<k>, $b, $2]"},
      {"SELECT 3; BRPOP <keys> 0", "SELECT 3; RPUSH <k> a", "[$<k>, $a]"},
      {"SELECT 0; BRPOP <keys> 0", "SELECT 0; MULTI; RPUSH <k> a; EXEC", "[$<k>, $a]"},
    };
    for (String[] form : forms) {
      for (String key : List.of(first, last)) {
        Supplier<String> pop = block(router(1), form[0]);
        List<Supplier<String>> push = send(form[1].replace("<k>", key));
        assertEquals(layout == Layout.ONE_LEADER ? 2 : 3, tripsUntil(pop), form[0]);
        assertEquals(form[2].replace("<k>", key), pop.get());
        finish(push);
        finish(send("DEL " + key));
      }
    }
  }

  @Test
  void oneOfTwoPushesToOneLaneIsPopped() {
    pushToBoth(Layout.ONE_LEADER);
  }

  @Test
  void oneOfTwoPushesToTwoLeadersIsPopped() {
    pushToBoth(Layout.TWO_LEADERS);
  }

  private void pushToBoth(Layout layout) {
    start(layout);
    SimClient other = client();
    finish(send(other, router(1), "DEL " + first)); // Its router loop opens a session.
    for (long gap = TRIP / 8; gap < 3 * TRIP; gap += TRIP / 4) {
      Supplier<String> pop = block();
      send("LPUSH " + last + " x");
      pass(gap);
      send(other, router(1), "LPUSH " + first + " y");
      assertEquals(popped(last, "x"), replyOf(pop), "gap " + gap);
      checkLeft(1);
    }
  }

  /** The lane does not predict a commit, so that wake and a granted one can cross. */
  @Test
  void oneOfATransactionAndAPushIsPopped() {
    start(Layout.ONE_LEADER);
    String other = key(2);
    Set<String> replies = new TreeSet<>();
    for (long gap = 0; gap < 4 * TRIP; gap += TRIP / 4) {
      Supplier<String> pop = block();
      ask(router(2), "MULTI; LPUSH " + first + " x; INCR " + other + "; EXEC", null);
      pass(gap);
      push(last, "y");
      replies.add(replyOf(pop));
      checkLeft(1);
    }
    assertEquals(Set.of(popped(first, "x"), popped(last, "y")), replies);
  }

  @Test
  void aTurnThatWasNotPredictedNeedsNoRevocation() {
    start(Layout.ONE_LEADER);
    Supplier<String> pop = block();
    finish(send("MULTI; LPUSH " + first + " x; INCR " + key(2) + "; EXEC"));
    assertEquals(4, tripsUntil(pop));
  }

  @Test
  void aTimeoutThatCrossesAPushTakesNothing() {
    start(Layout.ONE_LEADER);
    Set<String> replies = new TreeSet<>();
    for (long gap = TRIP; gap < 5 * TRIP; gap += TRIP / 4) {
      Supplier<String> pop = block(router(1), "BRPOP <keys> " + 10.0 * TRIP / SECOND);
      pass(gap);
      push(last, "x");
      replies.add(replyOf(pop));
      checkLeft(pop.get().equals(NIL) ? 1 : 0);
    }
    assertEquals(Set.of(NIL, popped(last, "x")), replies);
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_LEADER", "TWO_LEADERS"})
  void anUnblockThatCrossesAPushTakesNothing(Layout layout) {
    start(layout);
    Set<String> replies = new TreeSet<>();
    for (long gap = -TRIP; gap < 3 * TRIP; gap += TRIP / 3) {
      worker = client();
      String id = finish(send(worker, router(1), "CLIENT ID")).substring(1);
      Supplier<String> pop = send(worker, router(1), "BRPOP " + first + " " + last + " 0").get(0);
      pass(6 * TRIP);
      world.after(TRIP, () -> push(last, "x"));
      pass(TRIP + gap);
      send("CLIENT UNBLOCK " + id);
      replies.add(replyOf(pop));
      checkLeft(pop.get().equals(NIL) ? 1 : 0);
    }
    assertEquals(Set.of(NIL, popped(last, "x")), replies);
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_LEADER", "TWO_LEADERS"})
  void anElementForAClientThatHasLeftIsPutBack(Layout layout) {
    start(layout);
    block();
    push(last, "x");
    pass(3 * TRIP / 2);
    worker.hangUp();
    pass(15 * TRIP);
    assertEquals(1, putBacks());
    check("LRANGE " + last + " 0 -1", "[$x]");
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_LEADER", "TWO_LEADERS"})
  void clientsAreServedInTheirOrder(Layout layout) {
    start(layout);
    List<Supplier<String>> pops = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      pops.add(block(router(1), i == 2 ? "BRPOP " + last + " 0" : "BRPOP <keys> 0"));
    }
    for (int i = 0; i < pops.size(); i++) {
      push(last, "e" + i);
      pass(i == 1 ? 4 * TRIP : TRIP / 3);
    }
    for (int i = 0; i < pops.size(); i++) {
      assertEquals(popped(last, "e" + i), replyOf(pops.get(i)));
    }
    checkLeft(0);
  }

  /** LINSERT without its pivot looks like a push, while the only element is reserved. */
  @ParameterizedTest
  @EnumSource(names = {"ONE_LEADER", "TWO_LEADERS"})
  void aWrongPredictionOvertakesNobody(Layout layout) {
    start(layout);
    Supplier<String> earlier = block(router(2), "BLMOVE <keys> LEFT LEFT 0");
    Supplier<String> later = block();
    world.nodes().forEach(node -> delay(node, router(2), 20 * TRIP));
    finish(send("LPUSH " + first + " x"));
    finish(send("LINSERT " + first + " BEFORE none y"));
    pass(10 * TRIP);
    assertNull(later.get());
    assertEquals("$x", replyOf(earlier));
    assertEquals(popped(last, "x"), replyOf(later));
    checkLeft(0);
  }

  /** A grant that outlived its entry would let both groups pop for the transaction. */
  @Test
  void anUnusedGrantEndsWithItsEntry() {
    start(Layout.ONE_LEADER);
    Supplier<String> pop = block();
    finish(send("LPUSHX " + first + " x"));
    finish(send("LPUSHX " + last + " x"));
    finish(send("MULTI; LPUSH " + first + " x; LPUSH " + last + " y; EXEC"));
    replyOf(pop);
    checkLeft(1);
  }

  /** The start varies, because the router's timers decide whether it is idle at the second push. */
  @ParameterizedTest
  @ValueSource(ints = {0, 170, 600})
  void anEarlierPushAtAnotherLeaderIsServedFirst(int startMillis) {
    start(Layout.ONE_LEADER);
    pass(startMillis * MILLI);
    Supplier<String> pop = block();
    SimNode next = moveLeader(1);
    SimClient pusher = client();
    finish(send(pusher, router(2), "DEL " + key(1) + "; DEL " + key(2)));
    delay(next, router(1), 10 * TRIP); // The router would otherwise claim x before y is pushed.
    finish(send(pusher, router(2), "LPUSH " + first + " x"));
    send(pusher, router(2), "LPUSH " + last + " y");
    assertEquals(popped(first, "x"), replyOf(pop));
    checkLeft(1);
  }

  @ParameterizedTest
  @EnumSource(Layout.class)
  void theEarlierOfTwoPipelinedPushesIsServed(Layout layout) {
    start(layout);
    last = first.equals(last) ? "{" + first + "}other" : last;
    SimClient pusher = client();
    for (List<String> keys : List.of(List.of(first, last), List.of(last, first))) {
      for (String pushes :
          List.of("LPUSH %s x; LPUSH %s y", "MULTI; LPUSH %s x; EXEC; LPUSH %s y")) {
        finish(send(pusher, router(2), "DEL " + first + "; DEL " + last));
        Supplier<String> pop = block();
        finish(send(pusher, router(2), pushes.formatted(keys.getFirst(), keys.getLast())));
        assertEquals(popped(keys.getFirst(), "x"), replyOf(pop));
        checkLeft(1);
      }
    }
  }

  /** The next leaders have no token, and the router has not heard of the committed grant. */
  @Test
  void aGrantSurvivesItsLeaderAndStaysTheOnlyOne() {
    start(Layout.ONE_LEADER);
    SimNode leader = leader(1);
    Supplier<String> pop = block();
    push(last, "x");
    pass(5 * TRIP / 4);
    leader.die(SimProcess.End.KILLED);
    push(first, "y");
    assertEquals(popped(last, "x"), replyOf(pop));
    pass(5 * SECOND);
    checkLeft(1);
  }

  @Test
  void aWaitOutlivesTheLaneThatHadItsToken() {
    start(Layout.ONE_LEADER);
    Supplier<String> pop = block();
    leader(1).die(SimProcess.End.KILLED);
    push(first, "x");
    assertEquals(popped(first, "x"), replyOf(pop));
    checkLeft(0);
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_LEADER", "TWO_LEADERS"})
  void aWaitFollowsItsSlot(Layout layout) {
    start(layout);
    Supplier<String> pop = block();
    move(first);
    await("the move", () -> groupOf(first) == 2);
    push(first, "x");
    assertEquals(popped(first, "x"), replyOf(pop));
    checkLeft(0);
  }

  @Test
  void aTimeoutIsAnErrorWhileASilentGroupMayHavePopped() {
    start(Layout.ONE_LEADER);
    Supplier<String> pop = block(router(1), "BRPOP <keys> 1");
    world.nodes().forEach(node -> delay(node, router(1), 8 * SECOND));
    push(last, "x");
    assertTrue(replyOf(pop).startsWith("-INDETERMINATE "), pop.get());
    await("the put-back", () -> putBacks() == 1);
    check("LRANGE " + last + " 0 -1", "[$x]");
  }
}
