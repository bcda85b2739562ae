package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Identical blocking moves that arrive while earlier ones are in flight, as from Bee-Queue. */
@Tag("integration")
final class ContinuedMovesTest extends DistantScenario {
  private static final long GAP = TRIP / 4;

  private final List<Supplier<String>> replies = new ArrayList<>();
  private String target;

  private void startWith(int elements) {
    start(Layout.ONE_GROUP);
    target = key(1);
    String all = IntStream.range(0, elements).mapToObj(i -> " e" + i).collect(Collectors.joining());
    finish(send("LPUSH " + first + all));
    client.depth(Integer.MAX_VALUE);
  }

  /** Sends two moves at each step, with a quarter of a trip between the steps. */
  private void trickle(int steps) {
    String move = "BRPOPLPUSH " + first + " " + target + " 0";
    for (int i = 0; i < steps; i++) {
      replies.addAll(send(move + "; " + move));
      pass(GAP);
    }
  }

  private void assertElementsInOrder(int count) {
    finish(replies.subList(0, count));
    for (int i = 0; i < count; i++) {
      assertEquals("$e" + i, replies.get(i).get());
    }
  }

  @Test
  void aMoveDoesNotWaitForTheRepliesToEarlierOnes() {
    startWith(100);
    for (int step = 0; step < 30; step++) {
      trickle(1);
      // A write takes two trips, which are eight steps.
      assertTrue(step < 9 || replies.get(2 * (step - 9) + 1).get() != null, "step " + step);
    }
    assertElementsInOrder(60);
    check("LLEN " + first, ":40");
  }

  @Test
  void theMovesBehindTheLastElementBlockInOrder() {
    startWith(7);
    trickle(6);
    replies.addAll(send("DEL " + target));
    assertElementsInOrder(7);
    pass(SECOND);
    assertNull(replies.get(7).get());
    check("LPUSH " + first + " e7 e8 e9 e10 e11 e12", ":6");
    assertElementsInOrder(12);
    assertEquals(":1", finish(replies));
    check("LRANGE " + first + " 0 -1", "[$e12]");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 6, 12})
  void eachElementMovesOnceWhenTheLeaderDies(int steps) {
    startWith(50);
    trickle(steps);
    leader(1).die(SimProcess.End.KILLED);
    trickle(20 - steps);
    assertElementsInOrder(40);
    check("LLEN " + target, ":40");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 12})
  void aRouterThatStopsAnswersEveryMoveThatItHasSent(int steps) {
    startWith(1_000);
    trickle(steps);
    router(1).stop();
    trickle(6);
    await("all replies", () -> replies.getLast().get() != null);
    long answered = replies.stream().filter(reply -> reply.get().startsWith("$")).count();
    assertTrue(answered < replies.size(), "the pipeline has ended before the router");
    assertElementsInOrder(2 * steps);
    assertEquals(":" + answered, finish(send(client(), router(2), "LLEN " + target)));
  }

  @Test
  void noMoveJoinsAfterItsUserHasLostThePermission() {
    startWith(1_000);
    check("ACL SETUSER worker on nopass ~* +@all", "+OK");
    pass(SECOND);
    finish(send("AUTH worker any"));
    trickle(10);
    send(client(), router(2), "ACL SETUSER worker -brpoplpush");
    trickle(100);
    await("all replies", () -> replies.getLast().get() != null);
    assertTrue(replies.getLast().get().startsWith("-NOPERM"), replies.getLast());
    long answered = replies.stream().filter(reply -> reply.get().startsWith("$")).count();
    check("LLEN " + target, ":" + answered);
  }

  @Test
  void noMoveJoinsWhileWritesArePaused() {
    startWith(1_000);
    trickle(10);
    finish(send(client(), router(1), "CLIENT PAUSE 10000 WRITE"));
    int sentBefore = replies.size();
    trickle(50);
    check("LLEN " + target, ":" + sentBefore);
  }
}
