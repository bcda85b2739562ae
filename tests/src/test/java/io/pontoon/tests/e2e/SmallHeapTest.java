package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.TestCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with the heap of a small container refuses a read that does not fit, and stays up. */
@Tag("integration")
@Tag("long")
class SmallHeapTest {
  private static final int ELEMENT_BYTES = 64 << 10;
  private static final int ELEMENTS_PER_MIB = (1 << 20) / ELEMENT_BYTES;

  /** These sizes are just below and above the limits of both heaps. */
  private static final List<Integer> SIZES_MIB = List.of(15, 31, 63, 72);

  private static final List<String> READS =
      List.of(
          "LRANGE list 0 -1",
          "DUMP list",
          "HGETALL hash",
          "DUMP hash",
          "XRANGE stream - +",
          "DUMP stream",
          "SMEMBERS set",
          "ZRANGE zset 0 -1");

  /** These commands hold all elements on the heap before they write their reply. */
  private static final List<String> SORTING_READS = List.of("SORT list ALPHA", "ZUNION 1 zset");

  @ParameterizedTest
  @ValueSource(ints = {128, 256})
  void wholeValuesAreReadOrRefused(int heapMib) {
    try (TestCluster cluster = TestCluster.configured(1, 1, "--set=memory.max=1gb")) {
      cluster.restart("node1", command -> withHeap(heapMib, command));
      cluster.restart(TestCluster.router(), command -> withHeap(1024, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        int elements = 0;
        for (int sizeMib : SIZES_MIB) {
          while (elements < sizeMib * ELEMENTS_PER_MIB) {
            addToEach(client, elements++);
          }
          for (String read : READS) {
            check(client, read, sizeMib < heapMib / 4);
          }
          for (String read : SORTING_READS) {
            check(client, read, sizeMib < (heapMib == 128 ? 16 : 64));
          }
        }
        assertEquals(elements, client.ask("ZUNIONSTORE", "copy", "1", "zset").number());
      }
      cluster.assertNoDeaths();
    }
  }

  /** The router's own share for a script is 16 MiB, and a group would give it 64 MiB. */
  @Test
  void aScriptOverGroupsGetsTheLuaMemoryOfOneGroup() {
    String script =
        "local t = {} for i = 1, ARGV[1] do redis.call('INCR', 'key' .. i)"
            + " t[i] = string.rep('x', 1000000 + i) end return #t";
    try (TestCluster cluster = TestCluster.configured(1, 2)) {
      cluster.restart("node1", command -> withHeap(256, command));
      cluster.restart(TestCluster.router(), command -> withHeap(256, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        assertEquals(50, client.ask("EVAL", script, "0", "50").number());
        assertEquals(
            "ERR the script was stopped at its limit of 64 MiB of memory; not executed",
            client.call("EVAL", script, "0", "100").text());
        assertEquals("1", client.ask("GET", "key1").text());
      }
      cluster.assertNoDeaths();
    }
  }

  /** The value fits Lua's memory in the router, but the copies for planning a call may not. */
  @Test
  void aScriptOverGroupsPassesLargeArgumentsToItsCalls() {
    List<String> calls =
        List.of(
            "redis.call('DEL', v, 'a', 'b')",
            "redis.call('SET', 'a', v)",
            "redis.call('MSET', 'a', v, 'b', v, 'c', v)");
    try (TestCluster cluster = TestCluster.configured(1, 2, "--set=placement.pins=manual")) {
      cluster.restart("node1", command -> withHeap(1024, command));
      cluster.restart(TestCluster.router(), command -> withHeap(192, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        for (String call : calls) {
          for (int length : List.of(9 << 20, 14 << 20)) {
            String script = "local v = string.rep('x', ARGV[1]) " + call + " return #v";
            assertEquals(
                length, client.ask("EVAL", script, "0", Integer.toString(length)).number());
          }
        }
        // No group runs the scripts of a private keyspace, and its calls are copied once more.
        client.ask("ACL", "SETUSER", "ann", "on", ">pw", "keyspace=ann", "~*", "+@all");
        client.ask("AUTH", "ann", "pw");
        String copy = "redis.call('SET', 'a', string.rep('x', 15 * 2^20))";
        String refusal = client.call("EVAL", copy, "0").text();
        assertTrue(refusal.contains("raise the router's -Xmx"), refusal);
      }
      cluster.assertNoDeaths();
    }
  }

  /** Release 0.7.0 took 16 MiB in a call, and counted its keys twice. No group runs these calls. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theLargestCallsOfRelease7FitTheSmallestAdvisedHeap(int groups) {
    List<String> scripts =
        List.of(
            "return redis.call('SET', 'a', string.rep('x', 15.9 * 2^20))",
            "return redis.call('SET', string.rep('k', 7.9 * 2^20), 1)",
            "local v = string.rep('x', 5.3 * 2^20) return redis.call('MSET', 1, v, 2, v, 3, v)",
            "local keys = {} for i = 1, 79 do keys[i] = i .. string.rep('k', 2^20 / 10) end"
                + " return redis.call('SUNIONSTORE', unpack(keys))");
    try (TestCluster cluster = TestCluster.configured(1, groups)) {
      cluster.restart("node1", command -> withHeap(1024, command));
      cluster.restart(TestCluster.router(), command -> withHeap(256, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        client.ask("ACL", "SETUSER", "ann", "on", ">pw", "keyspace=ann", "~*", "+@all");
        client.ask("AUTH", "ann", "pw");
        for (String script : scripts) {
          Reply reply = client.call("EVAL", script, "0");
          assertFalse(reply.isError(), () -> script + ": " + reply);
        }
      }
      cluster.assertNoDeaths();
    }
  }

  /** These scripts cannot go to a group, and fetch values for long keys at the same time. */
  @Test
  void scriptsWithLongKeysWaitOrAreRefused() {
    String script =
        "redis.call('PUBSUB', 'NUMPAT') local keys = {} for i = 1, ARGV[1] do keys[i] = i .."
            + " string.rep('k', 1e4) end return redis.call('SUNIONSTORE', unpack(keys))";
    try (TestCluster cluster = TestCluster.configured(1, 2, "--set=placement.pins=manual")) {
      cluster.restart("node1", command -> withHeap(1024, command));
      cluster.restart(TestCluster.router(), command -> withHeap(256, command));
      cluster.awaitWritable();
      for (int keys : List.of(800, 1300)) {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
          Supplier<Reply> call =
              () -> {
                try (RespConnection client = cluster.connect()) {
                  return client.call("EVAL", script, "0", Integer.toString(keys));
                }
              };
          for (CompletableFuture<Reply> each :
              Stream.generate(() -> CompletableFuture.supplyAsync(call, clients))
                  .limit(3)
                  .toList()) {
            Reply reply = each.join();
            assertTrue(
                !reply.isError() || (keys > 800 && reply.text().startsWith("OOM")),
                reply::toString);
          }
        }
      }
      cluster.assertNoDeaths();
    }
  }

  /** The script goes to the router, which has no heap for its call. The only group then runs it. */
  @Test
  void aScriptInOneGroupPassesLargeArgumentsToItsCalls() {
    String script =
        "local keys = {} for i = 1, 17 do keys[i] = i .. string.rep('k', 1e6) end"
            + " return redis.call('DEL', 'a', unpack(keys))";
    try (TestCluster cluster = TestCluster.configured(1, 1)) {
      cluster.restart("node1", command -> withHeap(1024, command));
      cluster.restart(TestCluster.router(), command -> withHeap(256, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        client.ask("SET", "a", "1");
        assertEquals(1, client.ask("EVAL", script, "0").number());
      }
      cluster.assertNoDeaths();
    }
  }

  /** The router notes a script's writes for its near cache, and must not keep their values. */
  @Test
  void aScriptOverGroupsWritesMoreThanTheHeapBesideTheNearCache() {
    String script =
        "local v = string.rep('x', 700000) for i = 1, 200 do redis.call('SET', 'k' .. i % 8, v) end"
            + " return #v";
    try (TestCluster cluster = TestCluster.configured(1, 2, "--set=placement.pins=manual")) {
      cluster.restart("node1", command -> withHeap(1024, command));
      cluster.restart(TestCluster.router(), command -> withHeap(128, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        client.ask("SET", "k1", "old");
        client.ask("CONSISTENCY", "ANY", "MAXLAG", "60000");
        assertEquals(3, client.ask("STRLEN", "k1").number());
        assertEquals(700_000, client.ask("EVAL", script, "0").number());
        assertEquals(700_000, client.ask("STRLEN", "k1").number());
      }
      cluster.assertNoDeaths();
    }
  }

  /**
   * The first block is fetched, and the second is planned. The third needs two slots in one group.
   */
  @Test
  void aBlockWithManyKeysCopiesAValueBetweenGroups() {
    try (TestCluster cluster = TestCluster.configured(1, 2, "--set=placement.pins=manual")) {
      cluster.restart("node1", command -> withHeap(1024, command));
      cluster.restart(TestCluster.router(), command -> withHeap(128, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        client.ask("FLUSHALL");
        String source = keyApartFromLarge(client);
        for (int keys : List.of(3_000, 10_000, 400_000)) {
          client.ask("SET", source, "value" + keys);
          Reply reply = renameAfterWrites(client, source, keys);
          assertFalse(reply.isError(), reply::text);
          assertEquals("value" + keys, client.ask("GET", "large").text());
          assertEquals(keys + 1, client.ask("DBSIZE").number());
        }
      }
      cluster.assertNoDeaths();
    }
  }

  /** A router copies the names of keys many times when it fetches their values. */
  @Test
  void commandsWithLongKeysCopyValuesBetweenGroups() {
    try (TestCluster cluster = TestCluster.configured(1, 2, "--set=placement.pins=manual")) {
      cluster.restart("node1", command -> withHeap(1024, command));
      cluster.restart(TestCluster.router(), command -> withHeap(256, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        for (int length : List.of(80_000, 240_000)) {
          List<String> write = new ArrayList<>(List.of("MSETEX", "100"));
          List<String> union = new ArrayList<>(List.of("BITOP", "OR", "union"));
          for (int i = 0; i < 100; i++) {
            String key = length + ":" + i + "k".repeat(length);
            Collections.addAll(write, key, "value");
            union.add(key);
          }
          write.add("NX");
          assertEquals(1, client.ask(write.toArray(String[]::new)).number());
          assertEquals(5, client.ask(union.toArray(String[]::new)).number());
        }
      }
      cluster.assertNoDeaths();
    }
  }

  @Test
  void aBlockThatWatchesLongKeysCopiesAValueBetweenGroups() {
    try (TestCluster cluster = TestCluster.configured(1, 6, "--set=placement.pins=manual")) {
      cluster.restart("node1", command -> withHeap(1024, command));
      cluster.restart(TestCluster.router(), command -> withHeap(256, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        String source = keyApartFromLarge(client);
        client.ask("SET", source, "value");
        for (int i = 0; i < 24; i++) {
          client.ask("WATCH", i + "k".repeat(1_000_000));
        }
        Reply reply = renameAfterWrites(client, source, 100);
        assertFalse(reply.isError(), reply::text);
        assertEquals("value", client.ask("GET", "large").text());
      }
      cluster.assertNoDeaths();
    }
  }

  private static Reply renameAfterWrites(RespConnection client, String source, int keys) {
    client.ask("MULTI");
    for (int first = 0; first < keys; first += 100) {
      List<String> words = new ArrayList<>(List.of("MSET"));
      for (int i = first; i < first + 100; i++) {
        Collections.addAll(words, "n" + i, "1");
      }
      client.ask(words.toArray(String[]::new));
    }
    client.ask("RENAME", source, "large");
    return client.call("EXEC");
  }

  /** The router has less heap than the value, so the script's slots must move into one group. */
  @Test
  void aScriptOverGroupsReadsAValueThatOnlyAGroupCanHold() {
    String script = "return redis.call('INCRBY', KEYS[1], #redis.call('GET', %s))";
    int length = 40 << 20;
    try (TestCluster cluster = TestCluster.configured(1, 2, "--set=memory.max=1gb")) {
      cluster.restart("node1", command -> withHeap(512, command));
      cluster.restart(TestCluster.router(), command -> withHeap(64, command));
      cluster.awaitWritable();
      try (RespConnection client = cluster.connect()) {
        client.ask("SETRANGE", "large", Integer.toString(length - 1), "x");
        String declared = script.formatted("KEYS[2]");
        String sum = keyApartFromLarge(client);
        client.ask("REBALANCE", "PAUSE");
        assertEquals(length, client.ask("EVAL", declared, "2", sum, "large").number());
        assertEquals(2 * length, client.ask("EVAL", declared, "2", sum, "large").number());
        String undeclared = script.formatted("'large'");
        assertEquals(
            length, client.ask("EVAL", undeclared, "1", keyApartFromLarge(client)).number());
        assertEquals(
            length, client.ask("EVAL", "return #redis.call('GET', 'large')", "0").number());
      }
      cluster.assertNoDeaths();
    }
  }

  private static String keyApartFromLarge(RespConnection client) {
    long group = LargeReadCases.groupOf(client, "large");
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "sum" + i)
        .filter(key -> LargeReadCases.groupOf(client, key) != group)
        .findFirst()
        .orElseThrow();
  }

  /** The collector is the production one, because it decides how much of a heap is usable. */
  private static List<String> withHeap(int heapMib, List<String> command) {
    String script = "PONTOON_JAVA_OPTS=\"$PONTOON_JAVA_OPTS $0\" exec \"$@\"";
    String options = "-XX:-UseSerialGC -XX:+UseZGC -Xmx" + heapMib + "m";
    return Stream.concat(Stream.of("sh", "-c", script, options), command.stream()).toList();
  }

  private static void addToEach(RespConnection client, int number) {
    String element = "%08d".formatted(number).repeat(ELEMENT_BYTES / 8);
    client.ask("RPUSH", "list", element);
    client.ask("HSET", "hash", "field" + number, element);
    client.ask("XADD", "stream", "*", "field", element);
    client.ask("SADD", "set", element);
    client.ask("ZADD", "zset", "1", element);
  }

  private static void check(RespConnection client, String read, boolean fits) {
    Reply reply = client.call(read.split(" ", -1));
    if (fits) {
      assertFalse(reply.isError(), () -> read + ": " + reply);
    } else {
      assertTrue(reply.isError(), read);
      assertTrue(
          reply.text().matches("ERR .*(exceeds|too large|too many).*"), () -> read + ": " + reply);
    }
  }
}
