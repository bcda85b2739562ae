package io.pontoon.tests.sim.blocking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.work.KeptWaits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An element leaves a key only for a client that is still waiting. */
@Tag("integration")
final class AbandonedWaitsTest extends Scenario {
  /** Longer than a timeout of two seconds and the deadline of five together. */
  private static final long STALL = 8 * SECOND;

  private void stall(long nanos) {
    world.nodes().forEach(node -> node.processRun().pauseUntil(world.time() + nanos));
  }

  /**
   * Three pops: from the list alone, with another key of its group, and with a key of another
   * group.
   */
  private List<String> pops(String list, int timeout) {
    return List.of(
        "BLPOP " + list + " " + timeout,
        "BRPOP " + list + " {" + list + "}2 " + timeout,
        "BLMPOP " + timeout + " 2 " + key(2) + " " + list + " LEFT COUNT 2");
  }

  private void checkNothingIsKept() {
    assertEquals(List.of(), KeptWaits.leftovers(world));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void clientsThatTimeOutDuringAStallTakeNoLaterElement(boolean blockedBefore) {
    start(1);
    String list = key(1);
    check("EXISTS " + list, ":0");
    stall(blockedBefore ? 0 : STALL);
    List<Supplier<String>> replies = new ArrayList<>();
    pops(list, 2).forEach(pop -> replies.add(ask(router(2), pop, null)));
    pass(SECOND / 5);
    stall(blockedBefore ? STALL : 0);
    pass(STALL + 3 * SECOND);
    replies.forEach(reply -> assertTrue(reply.get().matches("-.*|\\[]"), reply));
    check("RPUSH " + list + " a b c d e", ":5");
    pass(SECOND);
    check("LRANGE " + list + " 0 -1", "[$a, $b, $c, $d, $e]");
    checkNothingIsKept();
  }

  /**
   * The push reaches the group before the cancellations do, so the group pops elements for clients
   * that have disconnected.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void elementsPoppedForClientsThatLeftDuringAStallArePutBack(boolean fin) {
    start(1);
    String list = key(1);
    List<SimClient> clients = new ArrayList<>();
    for (String pop : pops(list, 0)) {
      clients.add(client());
      ask(clients.getLast(), router(2), pop, null, false);
    }
    pass(SECOND);
    stall(SECOND / 20);
    ask(router(2), "RPUSH " + list + " a b c d e", ":5");
    pass(SECOND / 50);
    StringBuilder written = new StringBuilder();
    for (SimClient client : clients) {
      client
          .socket()
          .abandon(
              fin, (bytes, waited) -> written.append(new String(bytes, StandardCharsets.US_ASCII)));
    }
    pass(3 * SECOND);
    judge();
    check("LRANGE " + list + " 0 -1", "[$a, $b, $c, $d, $e]");
    assertTrue(!written.toString().contains(list), written::toString);
    checkNothingIsKept();
  }

  @Test
  void clientsThatSendAndLeaveDuringAStallTakeNothing() {
    start(1);
    String list = key(1);
    check("RPUSH " + list + " a b c d e", ":5");
    stall(STALL);
    for (String pop : pops(list, 0)) {
      SimClient client = client();
      ask(client, router(2), pop, null, false);
      world.after(SECOND / 10, client::hangUp);
    }
    pass(STALL + 3 * SECOND);
    check("LRANGE " + list + " 0 -1", "[$a, $b, $c, $d, $e]");
    checkNothingIsKept();
  }

  @Test
  void aPushToTheDestinationDoesNotEndAMove() {
    start(1);
    String source = key(1);
    for (String destination : List.of("{" + source + "}2", key(1), key(2))) {
      Supplier<String> reply =
          ask(router(1), "BRPOPLPUSH " + source + " " + destination + " 0", null);
      pass(SECOND / 2);
      check("RPUSH " + destination + " other", ":1");
      pass(SECOND / 2);
      assertNull(reply.get(), destination);
      check("RPUSH " + source + " job", ":1");
      await("the move", () -> reply.get() != null);
      assertEquals("$job", reply.get());
      check("LRANGE " + destination + " 0 -1", "[$job, $other]");
    }
  }

  @Test
  void workersThatArriveRightAfterAPushAreServedInPriorityOrder() {
    start(1);
    String high = key(2);
    String low = key(1);
    check("RPUSH " + high + " h".repeat(1_000), ":1000");
    check("RPUSH " + low + " l".repeat(1_000), ":1000");
    List<Supplier<String>> replies = new ArrayList<>();
    for (int i = 0; i < 1_500; i++) {
      replies.add(ask(router(1), "BRPOP " + key(1) + " " + high + " " + low + " 0", null));
    }
    await("all replies", () -> replies.stream().allMatch(reply -> reply.get() != null));
    assertEquals(1_000, replies.stream().filter(reply -> reply.get().endsWith("$h]")).count());
    assertEquals(500, replies.stream().filter(reply -> reply.get().endsWith("$l]")).count());
    check("LLEN " + low, ":500");
  }

  @Test
  void aGroupDropsTheWaitsAndRepliesOfADeadRouter() {
    start(1);
    String served = key(1);
    String waiting = key(1);
    ask(router(1), "BLPOP " + served + " 0", null);
    pops(waiting, 0).forEach(pop -> ask(router(1), pop, null));
    pass(SECOND);
    router(1).processRun().pauseUntil(world.time() + SECOND);
    check("RPUSH " + served + " x", ":1");
    check("LLEN " + served, ":0");
    router(1).die(SimProcess.End.KILLED);
    pass(SECOND);
    check("RPUSH " + waiting + " a b c d e", ":5");
    String writes = "DEL " + key(1) + "; DEL " + key(2);
    for (int i = 0; i < 30 && !KeptWaits.leftovers(world).isEmpty(); i++) {
      pass(5 * SECOND);
      check(writes, ":0");
    }
    checkNothingIsKept();
    check("LRANGE " + waiting + " 0 -1", "[$a, $b, $c, $d, $e]");
  }
}
