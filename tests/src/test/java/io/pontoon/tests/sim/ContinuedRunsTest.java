package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that join a run in flight keep their order. */
@Tag("integration")
final class ContinuedRunsTest extends DistantScenario {
  @AfterEach
  void aRunWasContinued() {
    assertTrue(router(1).continuations() > 0);
  }

  @Test
  void aWriteDoesNotPassAScriptThatItsGroupRefuses() {
    start(Layout.TWO_LEADERS);
    String script = "redis.call('SET',ARGV[1],'x')return(redis.call('APPEND',KEYS[1],'a'))";
    String own = "{" + first + "}other";
    finish(send("EVAL %s 1 %s %s".formatted(script, first, own)));

    send("EVAL %s 1 %s %s".formatted(script, first, last));
    pass(3 * TRIP / 2); // The router first asks whether the scripts have changed.
    finish(send("APPEND " + first + " b"));
    assertEquals("$aab", finish(send("GET " + first)));
  }

  @Test
  void aWriteDoesNotPassOneThatWaitsForALock() {
    start(Layout.TWO_LEADERS);
    String other = key(1);
    ask(router(2), "MSET %s x %s x".formatted(first, last), null);
    pass(TRIP / 4);
    List<Supplier<String>> waits = send("APPEND " + first + " a");
    pass(TRIP / 4);
    finish(send("COPY " + first + " " + other + "; SET " + key(1) + " 1"));
    assertEquals(":2", waits.getFirst().get());
    assertEquals("$xa", finish(send("GET " + other)));
  }

  /** The first read is slow, and sees a write that follows one which the second has missed. */
  @Test
  void aLaterReadIsNotOlderThanAnEarlierOne() {
    start(Layout.TWO_LEADERS);
    delay(router(1), leader(1), 6 * TRIP);
    List<Supplier<String>> earlier = send("GET " + first);
    pass(TRIP / 2);
    List<Supplier<String>> later = send("GET " + last);
    finish(send(client(), router(2), "SET %s new; SET %s new".formatted(last, first)));

    assertEquals("$new", finish(earlier));
    assertEquals("$new", finish(later));
  }

  @Test
  void aReadDoesNotPassAnEarlierWrite() {
    start(Layout.ONE_GROUP);
    send("SET " + first + " new");
    pass(TRIP / 4);
    assertEquals("$new", finish(send("GET " + first)));
  }

  /** The connection breaks after the leader has answered the reads, and has had the write. */
  @Test
  void aResentReadDoesNotSeeALaterWrite() {
    start(Layout.ONE_GROUP);
    finish(send("SET " + first + " old"));
    delay(leader(1), router(1), 10 * TRIP);
    send("GET " + last);
    pass(TRIP / 4);
    List<Supplier<String>> read = send("GET " + first);
    pass(TRIP / 4);
    List<Supplier<String>> write = send("SET " + first + " new");
    pass(3 * TRIP);
    separate(router(1), leader(1));
    world.network().heal();
    assertEquals("$old", finish(read));
    finish(write);
  }

  /** Another client must never find the counter that is written second ahead of the first. */
  @ParameterizedTest
  @CsvSource({
    "ONE_LEADER, none", "TWO_LEADERS, none", "ONE_LEADER, move", "TWO_LEADERS, move",
    "ONE_LEADER, lock", "TWO_LEADERS, lock", "ONE_LEADER, kill", "TWO_LEADERS, kill"
  })
  void writesToSeveralGroupsKeepTheirOrder(Layout layout, String fault) {
    start(layout);
    finish(send("MSET %s 0 %s 0".formatted(first, last)));
    List<Supplier<String>> replies = new ArrayList<>();
    List<Supplier<String>> seen = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      replies.addAll(send("INCR " + (i % 2 == 0 ? first : last)));
      pass(2 * MILLI);
      if (i % 40 == 39 && !fault.equals("kill")) {
        String reads = "GET %s; GET %s".formatted(last, first);
        seen.addAll(send(client(), router(2), reads));
      }
      if (i == 200) {
        switch (fault) {
          case "kill" -> leader(1).die(SimProcess.End.KILLED);
          case "move" -> move(first);
          case "lock" -> ask(router(2), "MSETNX %s x %s x".formatted(first, last), null);
          default -> {}
        }
      }
    }
    finish(replies);
    for (int i = 0; i < replies.size(); i++) {
      assertEquals(":" + (i / 2 + 1), replies.get(i).get());
    }
    for (int i = 0; i < seen.size(); i += 2) {
      int later = Integer.parseInt(finish(List.of(seen.get(i))).substring(1));
      assertTrue(later <= Integer.parseInt(finish(List.of(seen.get(i + 1))).substring(1)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "cut", "move"})
  void everyCommandIsExecutedOnceAndInOrder(String fault) {
    start(Layout.ONE_LEADER);
    List<Supplier<String>> replies = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      replies.addAll(send(i % 2 == 0 ? "INCR " + first : "GET " + first));
      pass(2 * MILLI);
      if (i == 100) {
        switch (fault) {
          case "kill" -> leader(1).die(SimProcess.End.KILLED);
          case "cut" -> separate(router(1), leader(1));
          default -> move(first);
        }
      } else if (i == 200 && fault.equals("cut")) {
        world.network().heal();
      }
    }
    finish(replies);
    for (int i = 0; i < replies.size(); i++) {
      assertEquals((i % 2 == 0 ? ":" : "$") + (i / 2 + 1), replies.get(i).get());
    }
  }
}
