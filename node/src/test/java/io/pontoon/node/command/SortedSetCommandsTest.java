package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What Redis 7.2 does and 7.0 does not; all else is compared with 7.0 by {@code ConformanceTest}.
 */
class SortedSetCommandsTest {
  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @CsvSource({
    "0.1, 0.1",
    "3.0, 3",
    "-0.5e1, -5",
    "1e17, 100000000000000000",
    "4611686018427387904, 4611686018427387904",
    "1e19, 1e+19",
    "123e18, 1.23e+20",
    "1.5e300, 1.5e+300",
    "0.000001, 0.000001",
    "0.0000001, 1e-7",
    "0.00123456789, 0.00123456789",
    "0.00012345678, 1.2345678e-4",
    "-1.25e-10, -1.25e-10",
    "0x1p-1, 0.5",
    "-Infinity, -inf",
  })
  void scoresArePrintedWithTheShortestDigits(String given, String printed) {
    store.run("zadd", "k", given, "m");
    assertEquals("$" + printed.length() + " " + printed, store.run("zscore", "k", "m"));
    store.resp3 = true;
    assertEquals("," + printed, store.run("zscore", "k", "m"));
  }

  /** With the smaller heap limits, some or all members are inserted one by one. */
  @ParameterizedTest
  @ValueSource(ints = {0, 50_000, 1 << 20})
  void aStoredResultDoesNotDependOnHowItIsBuilt(int transientMax) {
    try (Store limited = new Store(new Limits(1 << 20, transientMax, 4 << 20))) {
      store.atClusterVersion5();
      for (Store each : List.of(store, limited)) {
        for (int i = 0; i < 2_000; i++) {
          each.run("zadd", "a", String.valueOf(i % 7), "member" + i);
          each.run("zadd", "b", String.valueOf(-i / 3.0), "member" + 2 * i);
        }
      }
      for (String line :
          List.of(
              "zunionstore to 2 a b weights 2 1",
              "zunionstore to 3 a b a aggregate min",
              "zinterstore to 2 a b",
              "zdiffstore to 2 a b",
              "zrangestore to b 5 1500 rev",
              "zrangestore to b 5 100",
              "zdiffstore to 2 a a")) {
        for (String step : List.of(line, "zrange to 0 -1 withscores", "object encoding to")) {
          assertEquals(store.run(step.split(" ")), limited.run(step.split(" ")), line);
        }
      }
    }
  }

  /** This count stops scripts in old log entries, so it must stay that of release 364e894f. */
  @ParameterizedTest
  @CsvSource({
    "zrangestore to a 0 -1, 2006680",
    "geosearchstore to a fromlonlat 10 50 byradius 900 km asc, 2020586",
    "zunionstore to 2 a a, 6569921"
  })
  void atClusterVersion5AStoredResultCountsTheSameTraffic(String line, long touched) {
    store.atClusterVersion5();
    for (int i = 0; i < 1_000; i++) {
      store.run("geoadd", "a", String.valueOf(10 + i / 1000.0), "50", "member" + i);
    }
    long before = store.keyspace.traffic().touched();
    assertEquals(":1000", store.run(line.split(" ")));
    assertEquals(touched, store.keyspace.traffic().touched() - before);
  }

  @Test
  void ranksFarOutsideOfTheSetHoldNothing() {
    store.run("zadd", "k", "1", "a", "2", "b");
    assertEquals(":0", store.run("zremrangebyrank", "k", "42", "-9223372036854775808"));
    assertEquals("*0", store.run("zrange", "k", "42", "-9223372036854775808"));
    assertEquals(":2", store.run("zcard", "k"));
  }

  @Test
  void aRankComesWithItsScoreIfWanted() {
    store.run("zadd", "k", "1", "a", "2.5", "b");
    assertEquals("*2 :1 $3 2.5", store.run("zrank", "k", "b", "WITHSCORE"));
    assertEquals("*2 :0 $3 2.5", store.run("zrevrank", "k", "b", "withscore"));
    assertEquals("*-1", store.run("zrank", "k", "none", "withscore"));
    assertEquals("*-1", store.run("zrank", "none", "b", "withscore"));
    assertEquals("-ERR syntax error", store.run("zrank", "k", "b", "withscores"));
    assertEquals(
        "-ERR wrong number of arguments for 'zrank' command",
        store.run("zrank", "k", "b", "withscore", "x"));
  }

  @Test
  void aSmallSetIsAListpack() {
    assertEquals(":2", store.run("sadd", "k", "b", "a"));
    assertEquals("$8 listpack", store.run("object", "encoding", "k"));
    assertEquals("*2 $1 b $1 a", store.run("smembers", "k"));
  }

  @Test
  void membersAreTakenByChanceAndOnce() {
    for (int i = 0; i < 1_000; i++) {
      store.run("sadd", "k", "m" + i);
    }
    for (int count : new int[] {1, 10, 300, 500}) {
      int before = Integer.parseInt(store.run("scard", "k").substring(1));
      String[] popped = store.run("spop", "k", "" + count).split(" ");
      for (int i = 2; i < popped.length; i += 2) {
        assertEquals(":0", store.run("sismember", "k", popped[i]));
      }
      assertEquals(1 + 2 * count, popped.length);
      assertEquals(":" + (before - count), store.run("scard", "k"));
    }
  }

  @Test
  void whatIsTooLargeToBePutInOrderIsRefused() {
    String padding = "x".repeat(1_000);
    for (int i = 0; i < 1_100; i++) {
      store.run("zadd", "k", "1", padding + i);
    }
    assertTrue(store.run("zunion", "1", "k").startsWith("-ERR the result is too large"));
    assertEquals(":1100", store.run("zunionstore", "k2", "1", "k"));
  }
}
