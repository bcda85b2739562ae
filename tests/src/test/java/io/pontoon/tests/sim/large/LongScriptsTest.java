package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.replica.Replica;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts that take many log entries: in slices within one group, in chunks over several. */
@Tag("integration")
@NullMarked
final class LongScriptsTest extends LongScriptScenario {
  /** A script that takes several slices and makes few calls. */
  private static final String COUNT_UP =
      "for i = 1, 400 do for j = 1, 2e4 do end"
          + " redis.call('set', KEYS[1], (redis.call('get', KEYS[1]) or 0) + 1) end return 1";

  /** Adds one to 10,000 keys that begin with ARGV[1], and replaces a list of many pages. */
  private static final String ADD =
      "local p = ARGV[1] redis.call('del', p .. 'list') for i = 1, 10000 do"
          + " for j = 1, 500 do end local n = redis.call('incr', p .. i)"
          + " if i % 20 == 0 then redis.call('rpush', p .. 'list', n) end end return 1";

  /** A script that returns the value that all keys of {@link #ADD} share, or -1 if they differ. */
  private static final String AUDIT =
      "local p = ARGV[1] local n = redis.call('get', p .. 1) for i = 1, 10000, 37 do"
          + " if redis.call('get', p .. i) ~= n then return -1 end end"
          + " local list = redis.call('lrange', p .. 'list', 0, -1)"
          + " for i = 1, 500 do if list[i] ~= n then return -1 end end return n + 0";

  @Test
  void aSlicedScriptHoldsUpOnlyItsOwnKeys() {
    begin(1, 2);
    String key = key(1);
    String endless = "while true do for j = 1, 1e4 do end redis.call('incr', KEYS[1]) end";
    Supplier<String> killed = ask(router(2), eval(endless, "1 " + key), null);
    awaitOpen(1);
    Supplier<String> stale = ask(router(1), "CONSISTENCY ANY GET " + key, null);
    Supplier<String> other = ask(router(1), "INCR " + key(1), null);
    await("a reply for another key", () -> other.get() != null);
    assertNull(killed.get());
    check("SCRIPT KILL", "+OK");
    await("the end", () -> killed.get() != null && stale.get() != null);
    assertTrue(killed.get().startsWith("-ERR Script killed"), killed.get());
    assertEquals(call("GET nothing"), stale.get());
    check("EXISTS " + key, ":0");

    await("the end on the followers", () -> !isOpen(1));
    ask(router(1), eval(COUNT_UP, "1 " + key), ":1");
    awaitOpen(1);
    ask(router(2), "INCR " + key, ":401");
    judge();
    replicasAreAlike();
  }

  @Test
  void largeScriptsWaitForMemoryWhileOthersFinish() {
    begin(1, 2);
    String script =
        "local big = string.rep('x', 2e6) local n = 0 for i = 1, 2 do"
            + " n = n + redis.call('incr', KEYS[i]) end return n + #big";
    List<Supplier<String>> replies = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      replies.add(ask(router(1), eval(script, "2 " + key(1) + " " + key(2)), null));
    }
    for (int i = 0; i < 100 && replies.stream().anyMatch(reply -> reply.get() == null); i++) {
      delay(leader(1), router(1), 300 * MILLI);
      pass(300 * MILLI + 2 * world.plan().latency());
    }
    await("all replies", () -> replies.stream().allMatch(reply -> reply.get() != null));
    replies.forEach(reply -> assertEquals(":2000002", reply.get()));
  }

  @Test
  void serverIsAnotherNameForRedisInGroupsAndInTheRouter() {
    begin(1, 2);
    String script = "for _, k in ipairs(KEYS) do server.call('incr', k) end return server == redis";
    String key = key(1);
    check(eval(script, "1 " + key), ":1");
    check(eval(script, "2 " + key + " " + key(2)), ":1");
    check(eval("return server.call('incr', KEYS[1])", "1 " + key), ":3");
    String library =
        "#!lua name=v\nserver.register_function('up', function(k)"
            + " return server.call('incr', k[1]) end)";
    check("FUNCTION LOAD " + library.replace(' ', '\t'), "$v");
    check("MULTI; FCALL up 1 " + key + "; EXEC", "[:4]");
    replicasAreAlike();
  }

  @Tag("long")
  @Test
  void aWriterWaitsForItBeyondTheDeadline() {
    begin(1, 2);
    String key = key(1);
    String script = "for i = 1, 1e5 do redis.call('incr', KEYS[1]) end return 1";
    ask(router(2), eval(script, "1 " + key), ":1");
    awaitOpen(1);
    ask(router(2), "INCR " + key, ":100001");
    for (int i = 0; i < 4; i++) {
      delay(leader(1), router(2), 1500 * MILLI);
      pass(1500 * MILLI + 2 * world.plan().latency());
    }
    assertTrue(isOpen(1));
    judge();
  }

  private void fillDisk(SimNode node) {
    node.disk().limit(node.disk().used() + (100 << 10));
  }

  @Tag("long")
  @Test
  void aScriptWhoseRouterIsLostIsUndoneOnFullDisks() {
    begin(1, 2);
    String key = key(1);
    ask(router(1), eval("while true do redis.call('incr', KEYS[1]) end", "1 " + key), null);
    awaitOpen(1);
    SimNode leader = leader(1);
    delay(router(1), leader, 5 * SECOND);
    // The leader's disk fills last, because a handover would abort the script too.
    world.nodes().stream().filter(each -> each != leader).forEach(this::fillDisk);
    pass(SECOND);
    fillDisk(leader);
    pass(SECOND);
    assertTrue(isOpen(1));
    router(1).die(SimProcess.End.KILLED);
    await("the abort", () -> !isOpen(1));
    check("EXISTS " + key, ":0");
  }

  /**
   * Runs each script twice: on keys of several groups, and on keys of one slot. Over several
   * groups, the router runs the script and guesses replies. With one slot, the group runs the
   * script without guessing, so that result is the reference.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        // The router guesses replies to run ahead, and here wrong guesses change the later calls.
        "local x, sum = 1, 0 for i = 1, 3000 do x = x * 16807 % 2147483647"
            + " local k = p .. x % 300 local v = redis.call('hincrby', k, 'f', x % 5)"
            + " if v % 7 == 0 then redis.call('del', k, p .. v) elseif v % 5 == 0 then"
            + " redis.call('hset', k, 'f', i) sum = sum + redis.call('hget', k, 'f') end"
            + " sum = (sum * 31 + v) % 1000003 end return sum",
        // Multi-key commands while all keys are locked, so that no reply is validated.
        "if p == 'b' then redis.call('scan', 0) end local x, sum = 1, 0 for i = 1, 1000 do"
            + " x = x * 16807 % 2147483647 local a, b = p .. x % 13, p .. i % 11"
            + " local n = redis.call('rpush', a, i) + (redis.call('rpoplpush', a, b) or 0)"
            + " if n % 9 == 0 then n = n + redis.call('del', a, b, a) end"
            + " if n % 5 == 0 then redis.call('lmove', b, p .. 1, 'left', 'left') end"
            + " sum = (sum * 31 + n + redis.call('exists', b, p .. 2, a)) % 1000003 end return sum",
        // A call whose result is unused fails after earlier calls were already executed.
        "for i = 1, 9000 do redis.call('set', p .. i % 100, i) end"
            + " local ok = pcall(function() redis.call('lpush', p .. 1, 1) end)"
            + " return {ok and 1 or 0, redis.call('get', p .. 7)}"
      })
  void overGroupsAScriptSeesWhatItSeesInOne(String body) {
    begin(1, 2);
    String script = "local p = ARGV[1] " + body;
    String expected = call(eval(script, "1 {a} {a}"));
    assertTrue(!expected.startsWith("-"), expected);
    check(eval(script, "0 b"), expected);
    replicasAreAlike();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void deletingByPatternTakesFewRoundTrips(int groups) {
    begin(1, groups);
    String fill = "for i = 1, 5000 do redis.call('set', 'k' .. i, i % 2) end return 1";
    String wipe =
        "local cursor, n = '0', 0 repeat local page = redis.call('scan', cursor, 'match', 'k*')"
            + " cursor = page[1] for _, key in ipairs(page[2]) do"
            + " if redis.call('get', key) == '1' then n = n + redis.call('del', key) end end"
            + " until cursor == '0' return n";
    check(eval(fill, "0"), ":1");
    // Each call's reply is the next call's argument, so every call takes a round trip.
    long chain =
        simulatedNanos(
            "local n = #redis.call('scan', 0) for i = 1, 100 do"
                + " n = redis.call('incrby', 'n', n % 97 + i) end return redis.call('del', 'n')",
            ":1");
    long roundTrips = 100 * simulatedNanos(wipe, ":2500") / chain;
    assertTrue(roundTrips < 1000, "8,000 calls took as long as " + roundTrips + " round trips");
    check("DBSIZE", ":2500");
  }

  /**
   * In the second case, the script changes a key for which the router has already prefetched reads.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"'' | 600", "if i == 9 then redis.call('append', keys[10], 'y') end | 601"})
  void theReadsOfEachKeyOfAPageAreFetchedTogether(String write, int sum) {
    begin(1, 2);
    check(eval("for i = 1, 300 do redis.call('set', 'k' .. i, 'x') end return 1", "0"), ":1");
    String script =
        "local n, keys = 0, redis.call('scan', 0, 'count', 1000)[2] for i, key in ipairs(keys) do"
            + " n = n + redis.call('strlen', key) + redis.call('exists', key) "
            + write
            + " end return n";
    long before = router(2).core().metrics().count(MetricName.FORWARDED, "");
    check(eval(script, "0"), ":" + sum);
    long requests = router(2).core().metrics().count(MetricName.FORWARDED, "") - before;
    assertTrue(requests <= 22, requests + " requests to groups");
  }

  /** Each script's result is that of Redis for the keys k1 to k3. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "n = n + c('del', k) + c('unlink', k) | 3",
        "c('rename', k, 'moved') n = n + c('del', k) | 0",
        "c('select', 1) n = n + c('del', k) c('select', 0) | 0",
        "c('pexpire', k, -1) n = n + c('del', k) | 0",
        "n = n + c('del', k, k) + c('del', k .. 'x') | 3",
        "n = n + c('del', k) c('flushdb') | 1"
      })
  void aKeyThatScanHasListedIsDeletedOnce(String body, int deleted) {
    begin(1, 2);
    check("MSET k1 a k2 b k3 c", "+OK");
    String script =
        "local c, cursor, n = redis.call, '0', 0 repeat"
            + " local page = c('scan', cursor, 'match', 'k*') cursor = page[1]"
            + " for _, k in ipairs(page[2]) do "
            + body
            + " end until cursor == '0' return n";
    check(eval(script, "0"), ":" + deleted);
  }

  @Test
  void commandsWithKeysInSeveralGroupsArePrefetched() {
    begin(1, 2);
    String from = key(1);
    String to = key(2);
    String chain = "local n = 0 for i = 1, 50 do n = redis.call('incrby', 'n', n % 97 + i) end";
    long fifty = simulatedNanos(chain + " return 1", ":1");
    String moves =
        "local a, b, n = '"
            + from
            + "', '"
            + to
            + "', 0 for i = 1, 1000 do redis.call('lpush', a, i) end"
            + " while redis.call('rpoplpush', a, b) do n = n + redis.call('exists', a, b) end"
            + " return n";
    long roundTrips = 50 * simulatedNanos(moves, ":1999") / fifty;
    assertTrue(roundTrips < 300, "2,000 calls took as long as " + roundTrips + " round trips");
  }

  private long simulatedNanos(String script, String expected) {
    long began = world.time();
    Supplier<String> reply = ask(router(2), eval(script, "0"), expected);
    while (reply.get() == null) {
      pass(MILLI / 10);
    }
    judge();
    return world.time() - began;
  }

  @Tag("long")
  @Test
  void aTransactionMovesManyElementsOfAListTooLargeToTravel() {
    begin(1, 2);
    String from = key(1);
    String to = key(2);
    String fill = "for i = 1, 2000 do redis.call('lpush', KEYS[1], string.rep('x', 1e4)) end";
    call(eval(fill, "1 " + from));
    String moved = call("MULTI; " + ("RPOPLPUSH " + from + " " + to + "; ").repeat(300) + "EXEC");
    assertTrue(moved.startsWith("[$xxx"), () -> moved.substring(0, Math.min(200, moved.length())));
    check("MULTI; LLEN " + from + "; LLEN " + to + "; EXEC", "[:1700, :300]");
  }

  @Test
  @Tag("long")
  void aLeaderAndThenARouterDieMeanwhile() {
    underFaults(2);
  }

  static LongStream worlds() {
    return LongStream.range(
        TestSeed.FIRST_WORLD, TestSeed.FIRST_WORLD + Integer.getInteger("sim.worlds", 20));
  }

  /** Runs the script in slices for even seeds, and in chunks for odd ones. */
  @Tag("long")
  @ParameterizedTest
  @MethodSource("worlds")
  void underFaults(long seed) {
    begin(seed, 2);
    String key = key(1);
    String keys = seed % 2 == 0 ? "1 " + key + " {" + key + "}" : "0 spread";
    String prefix = keys.substring(keys.lastIndexOf(' ') + 1);
    long began = world.time();
    check(eval(ADD, keys), ":1");
    long takes = world.time() - began;

    Supplier<String> second = ask(router(1), eval(ADD, keys), null);
    awaitOpen(1);
    world.watch().replicasOf(1).forEach(LongScriptsTest::wantSnapshot);
    pass(chance.between(0, takes / 2));
    SimNode leader = leader(1);
    leader.die(SimProcess.End.POWER_CUT);
    await("a reply", () -> second.get() != null);
    assertEquals(":1", second.get(), "world " + seed);
    leader.start();
    pass(2 * SECOND);

    Supplier<String> third = ask(router(1), eval(ADD, keys), null);
    awaitOpen(1);
    for (int i = 1; i <= 8; i++) {
      world.nemesis().request(new MapChange.Depart(slotOf(prefix + i), 1, 2));
    }
    pass(chance.between(0, takes));
    router(1).die(SimProcess.End.KILLED);
    String value = call(eval(AUDIT, keys));
    Set<String> allowed = ":1".equals(third.get()) ? Set.of(":3") : Set.of(":2", ":3");
    assertTrue(allowed.contains(value), "world " + seed + ": " + value);

    for (SimNode node : List.copyOf(world.nodes())) {
      node.die(SimProcess.End.POWER_CUT);
      node.start();
    }
    pass(3 * SECOND);
    check(eval(AUDIT, keys), value);
    replicasAreAlike();
  }

  private static void wantSnapshot(Replica replica) {
    replica.snapshots().want();
  }
}
