package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions with watches that wait for the same keys share their rounds. */
@Tag("integration")
final class SharedWatchesTest extends DistantScenario {
  private static final int CLIENTS = 40;
  private static final String NIL = "[]";

  private final List<SimClient> clients = new ArrayList<>();
  private final List<String> own = new ArrayList<>();

  private void watchOwnKeys() {
    start(Layout.TWO_LEADERS);
    List<List<Supplier<String>>> watches = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(client());
      own.add(key(i == 7 ? 2 : 1));
      watches.add(send(clients.get(i), router(1), "WATCH " + own.get(i)));
    }
    watches.forEach(this::finish);
  }

  /** Returns each client's reply to a block that also increments two shared counters. */
  private List<String> executeAll(IntFunction<String> command) {
    List<List<Supplier<String>>> blocks = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      String block = "MULTI; INCR %s; INCR %s; %s; EXEC".formatted(first, last, command.apply(i));
      blocks.add(send(clients.get(i), router(1), block));
      pass(MILLI);
    }
    return blocks.stream().map(this::finish).toList();
  }

  private static List<Integer> failed(List<String> replies) {
    return IntStream.range(0, CLIENTS).filter(i -> replies.get(i).equals(NIL)).boxed().toList();
  }

  @Test
  void allNeedAFewRounds() {
    watchOwnKeys();
    long began = world.time();
    List<String> replies = executeAll(i -> "SET " + own.get(i) + " v");
    assertTrue(world.time() - began < 8 * TRIP, "the transactions have taken turns");
    for (int i = 0; i < CLIENTS; i++) {
      assertEquals("[:%d, :%d, +OK]".formatted(i + 1, i + 1), replies.get(i));
    }
  }

  @Test
  void onlyTheFailedWatchesGetNil() {
    watchOwnKeys();
    List<Integer> changed = List.of(1, 7, 8, 20, 39);
    changed.forEach(i -> finish(send("SET " + own.get(i) + " other")));
    long began = world.time();
    assertEquals(changed, failed(executeAll(i -> "SET " + own.get(i) + " v")));
    assertTrue(world.time() - began < 14 * TRIP, "the transactions have taken turns");
    assertEquals("[$35, $35]", finish(send("MGET " + first + " " + last)));
    assertEquals("$other", finish(send("GET " + own.get(8))));
  }

  @Test
  void aWatchSeesTheWriteOfAnEarlierTransaction() {
    checkThatAWatchSees("SET %s v");
  }

  @Test
  void aWatchSeesAKeyThatAnEarlierTransactionDoesNotName() {
    checkThatAWatchSees("SELECT 1; MOVE %s 0; SELECT 0");
  }

  private void checkThatAWatchSees(String write) {
    watchOwnKeys();
    finish(send("SELECT 1; SET " + own.get(20) + " v; SELECT 0"));
    List<String> replies = executeAll(i -> i == 10 ? write.formatted(own.get(20)) : "GET " + first);
    assertEquals(List.of(20), failed(replies));
  }
}
