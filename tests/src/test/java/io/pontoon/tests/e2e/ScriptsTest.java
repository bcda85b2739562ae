package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Scripts and functions through a router of six groups: what a comparison with Redis cannot show.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class ScriptsTest {
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return %d end)";

  private RespConnection client;

  @BeforeEach
  void connect(Target target) {
    client = target.connect();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private Reply eval(String script, String... keys) {
    return client.call(
        Stream.concat(Stream.of("EVAL", script, "" + keys.length), Stream.of(keys))
            .toArray(String[]::new));
  }

  @Test
  void whatAGroupHasBegunIsUndoneBeforeTheRouterRunsItAgain() {
    assertEquals(
        20,
        eval(
                "redis.call('incr', KEYS[1]) for i = 1, 20 do redis.call('incr', 'k' .. i) end"
                    + " return #redis.call('keys', 'k*')",
                "a")
            .number());
    assertEquals(
        2,
        eval("local n = redis.call('incr', KEYS[1]) for i = 1, 5e6 do end return n", "a").number());
    assertEquals(List.of("2", "1", "1"), client.call("MGET", "a", "k1", "k20").texts());
  }

  @Test
  void anErrorKeepsWhatWasDoneBeforeItThoughNobodyReadsTheReply() {
    Reply reply =
        eval("redis.call('set', 'a', 'x')\nredis.call('lpush', 'a', 1)\nredis.call('set', 'b', 1)");
    assertTrue(reply.text().matches("WRONGTYPE .*user_script:2\\."), reply.text());
    assertEquals(Arrays.asList("x", null), client.call("MGET", "a", "b").texts());
  }

  @Test
  void idsAndRandomPicksAreThoseThatTheScriptSaw() {
    List<String> seen =
        eval("for i = 1, 300 do redis.call('sadd', 'set', 'm' .. i) end return {redis.call('xadd',"
                + " 'log', '*', 'f', 1), redis.call('spop', 'set')}")
            .texts();
    assertEquals(1, client.call("XRANGE", "log", seen.getFirst(), seen.getFirst()).parts().size());
    assertEquals(0, client.call("SISMEMBER", "set", seen.getLast()).number());
  }

  @Test
  void aLongLoopSeesItsOwnWrites() {
    assertEquals(
        400 * 401 / 2,
        eval("local sum = 0 for i = 1, 400 do sum = sum + redis.call('hincrby', 'h', 'f', 1) end"
                + " return sum")
            .number());
    assertEquals("400", client.call("HGET", "h", "f").text());
  }

  @Test
  void pipelinedCommandsKeepTheirPlaceAroundScripts() {
    for (int i = 0; i < 20; i++) {
      client.send("EVAL", "return redis.call('incr', KEYS[1])", "1", "n");
      client.send("EVAL", "return redis.call('incr', ARGV[1])", "1", "other" + i, "n");
      client.send("INCR", "n");
    }
    for (int i = 1; i <= 60; i++) {
      assertEquals(i, client.read().number());
    }
  }

  @Test
  void anEndlessScriptHoldsUpNobodyAndLeavesNothing(TestCluster cluster) {
    client.send(
        "EVAL", "redis.call('set', KEYS[1], 'x') while true do redis.call('ping') end", "1", "a");
    try (RespConnection other = cluster.connect()) {
      assertEquals(
          1,
          other
              .call("EVAL", "redis.call('incr', 'b') return redis.call('incr', KEYS[1])", "1", "a")
              .number());
      Await.until("it is killed", Await.PATIENCE, () -> !other.call("SCRIPT", "KILL").isError());
    }
    assertTrue(client.read().text().startsWith("ERR Script killed"));
    assertEquals("1", client.call("GET", "a").text());
  }

  @Test
  void aScriptThatFillsMemoryLeavesNothing(TestCluster unused) {
    Reply reply =
        eval("redis.call('set', KEYS[1], 1) local s = 'x' while true do s = s .. s end", "a");
    assertTrue(reply.text().contains("of memory; not executed"), reply.text());
    assertEquals(0, client.call("EXISTS", "a").number());
  }

  @Test
  void aWatchGuardsTheScriptsOfATransaction() {
    for (boolean changes : List.of(true, false)) {
      client.call("WATCH", "w1", "w2");
      client.call(changes ? "INCR" : "GET", "w2");
      client.call("MULTI");
      client.call("EVAL", "return redis.call('incr', 'a') + redis.call('incr', 'b')", "0");
      assertEquals(changes, client.call("EXEC").isNil());
    }
    assertEquals(List.of("1", "1"), client.call("MGET", "a", "b").texts());
  }

  @Test
  void aTransactionThatAGroupRefusesRunsOnceAndKeepsItsWatch() {
    client.call("WATCH", "a");
    client.call("MULTI");
    client.call("INCR", "a");
    client.call("EVAL", "redis.call('incr', KEYS[1]) return redis.call('dbsize')", "1", "a");
    assertEquals(2, client.call("EXEC").parts().size());
    assertEquals("2", client.call("GET", "a").text());
  }

  @Test
  void aTransactionPublishesInTheOrderOfItsCommandsInEveryGroup(Target target) {
    String script = "redis.call('publish', 'news', ARGV[1]) return redis.call('incr', KEYS[1])";
    try (RespConnection subscriber = target.connect()) {
      subscriber.call("SUBSCRIBE", "news");
      for (String key : List.of("", "a", "b", "c", "d", "e")) {
        client.call("MULTI");
        client.call("PUBLISH", "news", "first");
        client.call("EVAL", script, "1", key, "second");
        client.call("PUBLISH", "other", "unheard");
        client.call("PUBLISH", "news", "third");
        assertEquals(
            List.of(1L, 1L, 0L, 1L),
            client.call("EXEC").parts().stream().map(Reply::number).toList());
        for (String expected : List.of("first", "second", "third")) {
          assertEquals(expected, subscriber.read().texts().getLast());
        }
      }
    }
  }

  @Test
  void aStoredSourceIsSentAgainAfterItsGroupHasLostIt() {
    String script = "return redis.call('incr', KEYS[1]) -- " + "long ".repeat(50);
    List<String> keys = List.of("", "a", "b", "c", "d", "e", "f", "g");
    for (int round = 1; round <= 4; round++) {
      for (String key : keys) {
        assertEquals(round, eval(script, key).number());
        client.call("MULTI");
        client.call("EVAL", script + "!", "1", "{" + key + "}2");
        assertEquals(round, client.call("EXEC").parts().getFirst().number());
      }
      client.call("SCRIPT", "FLUSH");
    }
  }

  @Test
  void aNumberedScriptThatIsSentAgainRunsOnce(TestCluster cluster) {
    for (int i = 0; i < 2; i++) {
      try (RespConnection again = cluster.connect()) {
        again.call("CLIENT", "SESSION", "scripts", "FROM", "1");
        assertEquals(
            1, again.call("EVAL", "return redis.call('incr', KEYS[1])", "1", "a").number());
      }
    }
    assertEquals("1", client.call("GET", "a").text());
  }

  @Test
  void allProcessesKnowTheSameScriptsAndFunctionsAtOnce(TestCluster cluster) {
    try (RespConnection other = RespConnection.open(cluster.clientPort("node2"))) {
      String sha1 = client.call("SCRIPT", "LOAD", "return 7").text();
      assertEquals(7, other.call("EVALSHA", sha1, "0").number());
      client.call("SCRIPT", "FLUSH");
      assertTrue(other.call("EVALSHA", sha1, "0").text().startsWith("NOSCRIPT"));
      for (int version = 1; version <= 3; version++) {
        client.call("FUNCTION", "LOAD", "REPLACE", LIBRARY.formatted(version));
        client.call("FLUSHALL");
        assertEquals(version, other.call("FCALL", "f", "0").number());
      }
      assertEquals("OK", client.call("FUNCTION", "DELETE", "lib").text());
      assertEquals("ERR Function not found", other.call("FCALL", "f", "0").text());
    }
  }

  @Test
  void messagesArePublishedOnceThoughTheScriptRunsTwice(Target target) {
    try (RespConnection subscriber = target.connect()) {
      subscriber.call("SUBSCRIBE", "news");
      eval("redis.call('publish', 'news', 'in a group')", "a");
      assertEquals(
          1,
          eval(
                  "local n = redis.call('publish', 'news', 'planned') redis.call('dbsize') return"
                      + " n",
                  "a")
              .number());
      client.call("PUBLISH", "news", "end");
      for (String expected : List.of("in a group", "planned", "end")) {
        assertEquals(expected, subscriber.read().texts().getLast());
      }
    }
  }

  @Test
  void aTransactionMovesElementsOfAListTooLargeToTravel() {
    for (int i = 0; i < 18; i++) {
      client.call("RPUSH", "large", "x".repeat(1 << 20));
    }
    client.call("RPUSH", "large", "1", "2", "3", "4");
    client.call("MULTI");
    for (String to : List.of("a", "b", "c", "d")) {
      client.call("RPOPLPUSH", "large", to);
    }
    assertEquals(List.of("4", "3", "2", "1"), client.call("EXEC").texts());
  }

  @Test
  void undeclaredKeysThatAScriptReadsAreTracked(TestCluster cluster) {
    client.call("HELLO", "3");
    client.call("CLIENT", "TRACKING", "ON");
    eval("return redis.call('get', '{a}undeclared')", "a");
    try (RespConnection other = cluster.connect()) {
      other.call("EVAL", "redis.call('set', '{a}undeclared', 1)", "0");
    }
    assertEquals(List.of("{a}undeclared"), client.read().parts().getLast().texts());
  }

  @Test
  void keyspaceEventsComeOnceAndInTheOrderOfTheCalls(Target target) {
    client.call("CONFIG", "SET", "notify-keyspace-events", "KA");
    try (RespConnection subscriber = target.connect()) {
      subscriber.call("PSUBSCRIBE", "__keyspace@0__:*");
      eval(
          "redis.call('set', 'a', 1) redis.call('rename', 'a', 'b') redis.call('lpush', 'c',"
              + " redis.call('incr', 'b')) redis.call('del', 'b')",
          "a");
      for (String event : List.of("set", "rename_from", "rename_to", "incrby", "lpush", "del")) {
        assertEquals(event, subscriber.read().texts().getLast());
      }
    } finally {
      client.call("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  @Test
  void theMessagesOfOneScriptAreNotPartedByThoseOfAnother(Target target) {
    String script = "for i = 1, 50 do redis.call('publish', 'news', ARGV[1]) end";
    try (RespConnection subscriber = target.connect();
        RespConnection other = target.connect()) {
      subscriber.call("SUBSCRIBE", "news");
      client.send("EVAL", script, "0", "one");
      other.send("EVAL", script, "0", "other");
      List<String> heard =
          Stream.generate(() -> subscriber.read().texts().getLast()).limit(100).toList();
      assertEquals(1, heard.stream().limit(50).distinct().count(), heard.toString());
    }
  }

  @Test
  void scriptsWithLargePlansTakeTurns(Target target) {
    String script =
        "local s = string.rep('x', 1e5) for i = 1, 30 do redis.call('append', ARGV[1], s) end for i"
            + " = 1, 2e5 do end return 1";
    List<RespConnection> clients = Stream.generate(target::connect).limit(3).toList();
    clients.forEach(each -> each.send("EVAL", script, "0", "k" + clients.indexOf(each)));
    for (RespConnection each : clients) {
      try (each) {
        assertEquals(1, each.read().number());
        assertEquals(3_000_000, each.call("STRLEN", "k" + clients.indexOf(each)).number());
      }
    }
  }

  @Test
  void aScriptCannotListASlot() {
    assertTrue(eval("return redis.call('cluster', 'getkeysinslot', 1, 9)").isError());
  }

  @Test
  void manyScriptsWithTheSameUndeclaredKeysAllGetTheirTurn(Target target) {
    String script =
        "redis.call('set', 'b', redis.call('incr', 'a')) return redis.call('incr', 'c')";
    List<RespConnection> clients = Stream.generate(target::connect).limit(40).toList();
    try {
      clients.forEach(each -> each.send("EVAL", script, "0"));
      assertEquals(40, clients.stream().map(each -> each.read().number()).distinct().count());
    } finally {
      clients.forEach(RespConnection::close);
    }
    assertEquals(List.of("40", "40", "40"), client.call("MGET", "a", "b", "c").texts());
  }

  @Test
  void blockingCommandsDoNotWait(TestCluster unused) {
    client.call("RPUSH", "a", "x", "y");
    assertEquals(List.of("a", "x"), eval("return redis.call('blpop', KEYS[1], 0)", "a").texts());
    assertEquals("y", eval("return redis.call('brpoplpush', 'a', 'b', 0)").text());
    assertTrue(eval("return redis.call('blpop', KEYS[1], 0)", "a").isNil());
    assertTrue(eval("return redis.call('bzpopmin', 'a', 'c', 0)").isNil());
  }

  private static long micros(Reply time) {
    List<String> parts = time.texts();
    return Long.parseLong(parts.getFirst()) * 1_000_000 + Long.parseLong(parts.getLast());
  }

  private static void assertIncreasing(List<Long> times) {
    assertEquals(times.stream().distinct().sorted().toList(), times);
  }

  @Test
  void timeIncreasesFromCallToCallInPipelinesAndTransactions() {
    String time = "return redis.call('time')";
    eval(time, "k");
    List<Long> applied = new ArrayList<>();
    List<Long> plain = new ArrayList<>();
    IntStream.range(0, 50).forEach(i -> client.send("EVAL", time, "1", "k"));
    IntStream.range(0, 50).forEach(i -> client.send("TIME"));
    IntStream.range(0, 50).forEach(i -> applied.add(micros(client.read())));
    IntStream.range(0, 50).forEach(i -> plain.add(micros(client.read())));
    assertIncreasing(applied);
    assertIncreasing(plain);

    client.call("MULTI");
    for (int i = 0; i < 3; i++) {
      client.call("TIME");
      client.call("ECHO", "between");
      client.call("EVAL", time, "1", "k");
      client.call("INCR", "k");
    }
    List<Reply> replies = client.call("EXEC").parts();
    assertEquals("between", replies.get(9).text());
    assertEquals(3, replies.get(11).number());
    assertIncreasing(IntStream.range(0, 6).mapToObj(i -> micros(replies.get(2 * i))).toList());
  }

  @Test
  void plannedScriptsWriteTheirTimesInOrder(Target target) {
    // The slow one reads the clock first, and the quick one overtakes it.
    String push =
        "local t = redis.call('time') for i = 1, tonumber(ARGV[1]) do end"
            + " redis.call('rpush', 'times', t[1] .. ('%06d'):format(t[2]))";
    try (RespConnection other = target.connect()) {
      for (int i = 0; i < 10; i++) {
        client.send("EVAL", push, "0", "1000000");
        other.call("EVAL", push, "0", "0");
        client.read();
      }
    }
    List<String> times = client.call("LRANGE", "times", "0", "-1").texts();
    assertEquals(20, times.size());
    assertIncreasing(times.stream().map(Long::valueOf).toList());
  }

  @Test
  void aScanCursorSurvivesTostringAndCjson() {
    IntStream.range(0, 100).forEach(i -> client.send("SET", "key" + i, "1"));
    IntStream.range(0, 100).forEach(i -> client.read());
    String count =
        "local cursor, n = 0, 0 repeat local page = redis.call('scan', tostring(cursor))"
            + " cursor, n = cjson.decode(cjson.encode(tonumber(page[1]))), n + #page[2]"
            + " until cursor == 0 return n";
    assertEquals(100, eval(count).number());
  }

  @Test
  void oneScanReturnsAllOfASmallDatabase() {
    client.call("MSET", "a", "1", "b", "1", "c", "1");
    client.call("MULTI");
    client.call("SCAN", "0");
    Reply inMulti = client.call("EXEC").parts().getFirst();
    for (Reply page :
        List.of(inMulti, client.call("SCAN", "0"), eval("return redis.call('scan', 0)"))) {
      assertEquals("0", page.parts().getFirst().text());
      assertEquals(
          List.of("a", "b", "c"), page.parts().getLast().texts().stream().sorted().toList());
    }
  }
}
