package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is made of thousands of sets takes as long as these are together. */
@Tag("integration")
class ManySetsTest {
  private static final int SETS = 6_000;

  @Test
  void thousandsOfSetsDoNotStopANode() {
    try (Store store = new Store()) {
      List<String> keys = new ArrayList<>();
      for (int i = 0; i < SETS; i++) {
        store.run("SADD", "{s}" + i, "m" + i, "m" + (i + 1));
        keys.add("{s}" + i);
      }
      assertTimeout(
          Duration.ofSeconds(5),
          () -> {
            assertEquals(SETS + 1, elements(store.run(command(keys, "SUNION"))));
            assertEquals(SETS + 1, elements(store.run(command(keys, "ZUNION", "" + SETS))));
            String all = ":" + (SETS + 1);
            assertEquals(all, store.run(command(keys, "SUNIONSTORE", "{s}s")));
            assertEquals(all, store.run(command(keys, "ZUNIONSTORE", "{s}z", "" + SETS)));
          });
      assertEquals("$1 2", store.run("ZSCORE", "{s}z", "m5"));
      assertEquals("$1 1", store.run("ZSCORE", "{s}z", "m0"));
    }
  }

  @Test
  void aSetThatIsNamedAgainIsNotLookedThroughAgain() {
    int members = 1_000;
    try (Store store = new Store(new Limits(1 << 20, 1 << 20, 4 << 20, SETS * members / 10))) {
      for (int i = 0; i < members; i++) {
        store.run("SADD", "s", "m" + i);
      }
      List<String> keys = Collections.nCopies(SETS, "s");
      assertEquals(members, elements(store.run(command(keys, "SINTER"))));
      assertEquals("*0", store.run(command(keys, "SDIFF")));
      assertEquals(":1000", store.run(command(keys, "ZINTERCARD", "" + SETS)));
      assertEquals("*0", store.run(command(keys, "ZDIFF", "" + SETS)));
      assertEquals(":1000", store.run(command(keys, "ZINTERSTORE", "d", "" + SETS)));
      assertEquals("$4 6000", store.run("ZSCORE", "d", "m1"));
    }
  }

  @Test
  void aLargeSetWithoutWhatThousandsOfSmallOnesHold() {
    try (Store store = new Store()) {
      for (int i = 0; i < 10_000; i++) {
        store.run("SADD", "s", "m" + i);
      }
      List<String> keys = new ArrayList<>(List.of("s"));
      for (int i = 0; i < SETS; i++) {
        store.run("SADD", "s" + i, "m" + i, "other" + i);
        keys.add("s" + i);
      }
      assertEquals(10_000 - SETS, elements(store.run(command(keys, "SDIFF"))));
      assertEquals(10_000 - SETS, elements(store.run(command(keys, "ZDIFF", "" + keys.size()))));
    }
  }

  /** A replica does nothing else while it carries out a command. */
  @Test
  void aCommandThatLooksAtTooManyElementsIsNotExecuted() {
    String tooMany = "-ERR the command has to look at more than 500 elements; not executed";
    try (Store store = new Store(new Limits(1 << 20, 1 << 20, 4 << 20, 500))) {
      for (int i = 0; i < 100; i++) {
        for (String set : List.of("a", "b", "c", "d", "e", "f")) {
          store.run("SADD", set, "m" + i);
          store.run("ZADD", "z" + set, "" + i, "m" + i);
        }
      }
      store.run("SET", "to", "before");
      store.run("SETRANGE", "long", "300000", "x");
      for (String command :
          List.of(
              "SINTER a b c d e f",
              "SINTERCARD 6 a b c d e f",
              "SUNION a b c d e f",
              "SINTERSTORE to a b c d e f",
              "SUNIONSTORE to a b c d e f",
              "ZINTER 6 a b c d e f",
              "ZINTERCARD 6 za zb zc zd ze zf",
              "ZINTERSTORE to 6 za zb zc zd ze zf",
              "ZUNIONSTORE to 6 za zb zc zd ze zf",
              "BITOP OR to long long")) {
        assertEquals(tooMany, store.run(command.split(" ")), command);
        assertEquals("$6 before", store.run("GET", "to"), command);
      }
      assertEquals(":100", store.run("SINTERSTORE", "to", "a", "b", "c", "d"));
    }
  }

  /** As in Redis: what is no number counts as 0 for itself, not for the whole sum. */
  @Test
  void infinityTimesZeroAddsNothing() {
    try (Store store = new Store()) {
      store.run("ZADD", "a", "5", "m");
      store.run("ZADD", "b", "inf", "m");
      assertEquals(
          "*2 $1 m $1 5", store.run("ZUNION", "2", "a", "b", "WEIGHTS", "1", "0", "WITHSCORES"));
    }
  }

  private static int elements(String reply) {
    return Integer.parseInt(reply.substring(1, reply.indexOf(' ')));
  }

  private static String[] command(List<String> keys, String... before) {
    List<String> words = new ArrayList<>(List.of(before));
    words.addAll(keys);
    return words.toArray(String[]::new);
  }
}
