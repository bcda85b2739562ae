package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What SORT does otherwise than a Redis without a cluster, and where it ends. */
class SortCommandTest {
  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"w_*", "{other}*", "*{tag}", "{*}tag", "{}*", "{tag*}", "*->field"})
  void aPatternThatMayLeadToOtherSlotsIsRefused(String pattern) {
    store.run("rpush", "{tag}ids", "1", "2");
    for (String option : new String[] {"BY", "GET"}) {
      assertEquals(
          "-ERR "
              + option
              + " option of SORT denied in Cluster mode when keys formed by the pattern may be in"
              + " different slots.",
          store.run("sort", "{tag}ids", option, pattern));
    }
  }

  @Test
  void theTagMayBeTheWholeKey() {
    store.run("rpush", "ids", "1", "2");
    store.run("mset", "w_{ids}1", "9", "w_{ids}2", "3");
    assertEquals("*2 $1 2 $1 1", store.run("sort", "ids", "by", "w_{ids}*"));
  }

  /** As the operating system's language would have it, "a" came before "B". */
  @Test
  void lettersComeInTheOrderOfTheirBytes() {
    store.run("rpush", "k", "a", "B", "\u00e4", "b", "A");
    assertEquals("*5 $1 A $1 B $1 a $1 b $1 \u00e4", store.run("sort", "k", "alpha"));
  }

  @Test
  void whatIsTooLargeToBePutInOrderIsRefused() {
    for (int i = 0; i < 1_100; i++) {
      store.run("rpush", "k", "x".repeat(1_000) + i);
    }
    String refused = "-ERR too many elements to be put in order";
    assertEquals(refused, store.run("sort", "k", "alpha"));
    assertEquals(refused, store.run("sort", "k", "alpha", "store", "k"));
    assertEquals(":1100", store.run("llen", "k"));
    assertTrue(store.run("sort", "k", "by", "none", "limit", "500", "2").startsWith("*2 $1003 "));
  }

  @Test
  void aSubnormalNumberIsAScoreButNoWeight() {
    store.run("zadd", "k", "5e-324", "5e-324", "1e-323", "1", "1.5e-323", "2");
    assertEquals(
        "*3 $6 5e-324 $6 1e-323 $8 1.5e-323", store.run("zmscore", "k", "5e-324", "1", "2"));
    assertEquals("-ERR One or more scores can't be converted into double", store.run("sort", "k"));
  }
}
