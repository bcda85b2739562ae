package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.store.index.Digest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * What depends on the time, and what Redis 7.2 does and 7.0 does not; all else is compared with 7.0
 * by {@code ConformanceTest}.
 */
class StreamCommandsTest {
  private final Store store = new Store();

  @AfterEach
  void close() {
    store.close();
  }

  private static String bulk(String text) {
    return "$" + text.length() + " " + text;
  }

  @Test
  void idsFollowTheTimeAndNeverGoBack() {
    long now = store.now;
    assertEquals(bulk(now + "-0"), store.run("xadd", "s", "*", "a", "b"));
    assertEquals(bulk(now + "-1"), store.run("xadd", "s", "*", "a", "b"));
    store.now -= 5_000; // another leader, whose clock is behind
    assertEquals(bulk(now + "-2"), store.run("xadd", "s", "*", "a", "b"));
    store.now = now + 1;
    assertEquals(bulk(now + 1 + "-0"), store.run("xadd", "s", "*", "a", "b"));
    store.run("xadd", "s", now + 9 + "-18446744073709551615", "a", "b");
    assertEquals(bulk(now + 10 + "-0"), store.run("xadd", "s", "*", "a", "b"));
    store.run("xtrim", "s", "maxlen", "0");
    assertEquals(bulk(now + 10 + "-1"), store.run("xadd", "s", "*", "a", "b"));
  }

  @Test
  void aNewStreamFreesThePagesOfTheKeyThatHasExpiredInItsPlace() {
    for (int i = 0; i < 1_000; i++) {
      store.run("xadd", "s", "*", "a", "b");
    }
    store.run("pexpire", "s", "1");
    store.now += 2;
    store.run("xadd", "s", "*", "a", "b");
    store.run("del", "s");
    store.keyspace.memory().freePages(1_000, slot -> true);
    assertEquals(new Digest(0, 0), store.keyspace.digest());
  }

  @Test
  void aConsumerIsSeenWhenItAsksAndActiveWhenItGets() {
    store.run("xgroup", "create", "s", "g", "$", "mkstream");
    store.run("xgroup", "createconsumer", "s", "g", "c");
    store.now += 10;
    assertEquals("*1 " + consumer(0, 10, -1), store.run("xinfo", "consumers", "s", "g"));
    store.run("xreadgroup", "group", "g", "c", "streams", "s", ">");
    store.now += 10;
    assertEquals("*1 " + consumer(0, 10, -1), store.run("xinfo", "consumers", "s", "g"));
    store.run("xadd", "s", "1-1", "a", "b");
    store.run("xreadgroup", "group", "g", "c", "streams", "s", ">");
    store.now += 10;
    store.run("xreadgroup", "group", "g", "c", "streams", "s", "0");
    store.now += 10;
    assertEquals("*1 " + consumer(1, 10, 20), store.run("xinfo", "consumers", "s", "g"));
    assertEquals(
        "*1 *4 $3 1-1 $1 c :10 :2", store.run("xpending", "s", "g", "idle", "10", "-", "+", "5"));
    assertEquals("*0", store.run("xpending", "s", "g", "idle", "11", "-", "+", "5"));
  }

  private static String consumer(int pending, int idle, int inactive) {
    return "*8 $4 name $1 c $7 pending :"
        + pending
        + " $4 idle :"
        + idle
        + " $8 inactive :"
        + inactive;
  }

  @Test
  void whatIsPendingForLongIsClaimed() {
    store.run("xgroup", "create", "s", "g", "$", "mkstream");
    store.run("xadd", "s", "1-1", "a", "b");
    store.run("xadd", "s", "2-2", "a", "b");
    store.run("xreadgroup", "group", "g", "c", "count", "1", "streams", "s", ">");
    store.now += 100;
    store.run("xreadgroup", "group", "g", "c", "count", "1", "streams", "s", ">");
    assertEquals("*0", store.run("xclaim", "s", "g", "d", "101", "1-1", "2-2"));
    assertEquals(
        "*3 $3 0-0 *1 $3 1-1 *0", store.run("xautoclaim", "s", "g", "d", "100", "-", "justid"));
    assertEquals(
        "*1 $3 2-2", store.run("xclaim", "s", "g", "d", "0", "2-2", "idle", "7", "justid"));
    assertEquals(
        "*2 *4 $3 1-1 $1 d :0 :1 *4 $3 2-2 $1 d :7 :1",
        store.run("xpending", "s", "g", "-", "+", "9"));
  }

  @Test
  void aReplyThatIsTooLongHasChangedNothing() {
    store.run("xgroup", "create", "s", "g", "$", "mkstream");
    for (int i = 0; i < 10; i++) {
      store.run("xadd", "s", "*", "field", "x".repeat(900_000));
    }
    String before = store.run("xinfo", "groups", "s");
    String reply = store.run("xreadgroup", "group", "g", "c", "streams", "s", ">");
    assertTrue(reply.startsWith("-ERR reply exceeds"), reply.substring(0, 50));
    assertEquals(before, store.run("xinfo", "groups", "s"));
    reply = store.run("xreadgroup", "group", "g", "c", "count", "2", "streams", "s", ">");
    assertTrue(reply.startsWith("*1 *2 $1 s *2 "), reply.substring(0, 50));
  }

  @Test
  void theLagIsKnownUnlessEntriesWereDeletedBehind() {
    store.resp3 = true;
    for (int i = 1; i <= 5; i++) {
      store.run("xadd", "s", i + "-0", "a", "b");
    }
    store.run("xgroup", "create", "s", "g", "0");
    store.run("xreadgroup", "group", "g", "c", "count", "2", "streams", "s", ">");
    assertTrue(store.run("xinfo", "groups", "s").endsWith("$12 entries-read :2 $3 lag :3"));
    store.run("xdel", "s", "4-0");
    assertTrue(store.run("xinfo", "groups", "s").endsWith("$12 entries-read :2 $3 lag _"));
    store.run("xreadgroup", "group", "g", "c", "streams", "s", ">");
    assertTrue(store.run("xinfo", "groups", "s").endsWith("$12 entries-read :5 $3 lag :0"));
  }

  @Test
  void entriesAreFoundAfterATrimmedStreamHasGoneBackToALowerId() {
    for (int n = 0; n < 300; n++) {
      store.run("XADD", "s", (1000 + n) + "-1", "f", "value" + n);
    }
    store.run("XGROUP", "CREATE", "s", "g", "0");
    store.run("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">");
    store.run("XTRIM", "s", "MAXLEN", "0");
    store.run("XSETID", "s", "5-0");
    store.run("XADD", "s", "6-1", "f", "v");
    store.run("XADD", "s", "2000-1", "f", "v");

    assertEquals("*1 *2 $6 2000-1 *2 $1 f $1 v", store.run("XRANGE", "s", "2000", "2000"));
    assertEquals(":1", store.run("XDEL", "s", "2000-1"));
  }
}
