package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.topology.ClusterVersion;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of a pipeline in log entries, and its order in selected corner cases. */
@Tag("integration")
final class PipelinesTest extends Scenario {
  private static final int CALLERS = 40;

  /** A script that uses only declared keys, like Redlock's. */
  private static final String LOCK = "for\ti=1,#KEYS\tdo\tredis.call('incr',KEYS[i])end";

  /** A script that builds a key's name, like BullMQ's. */
  private static final String JOB = "return(redis.call('incr',KEYS[1]..':'..ARGV[1]))";

  private long entries(int group) {
    for (GroupTruth each : world.watch().groups()) {
      if (each.group() == group) {
        return each.lastCommitted();
      }
    }
    throw new AssertionError("no group " + group);
  }

  private long entries() {
    long entries = 0;
    for (GroupTruth group : world.watch().groups()) {
      entries += group.lastCommitted();
    }
    return entries;
  }

  /**
   * Sends a pipeline of 40 operations twice, and returns the log entries per operation of the
   * second pass, in which the scripts are already loaded.
   */
  private double entriesPerOperation(IntFunction<String> operation) {
    String line = IntStream.range(0, CALLERS).mapToObj(operation).collect(Collectors.joining("; "));
    call(line);
    pass(50 * MILLI);
    long before = entries();
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    Supplier<String> last = ask(client, router(2), line, null, true);
    await("the last reply", () -> last.get() != null);
    assertFalse(last.get().startsWith("-"), last.get());
    pass(50 * MILLI); // commits arrive after the reply, and must be counted
    return (entries() - before) / (double) CALLERS;
  }

  @ParameterizedTest
  @CsvSource({"1, 0.2", "6, 0.6"})
  void aSharedConnectionNeedsFewEntries(int groups, double most) {
    start(1, groups, config -> config);
    List<IntFunction<String>> operations =
        List.of(
            i -> "EVAL " + LOCK + " 1 lock" + i,
            i -> "EVAL " + JOB + " 1 {queue} " + i,
            i -> "SET k" + i + " v; PUBLISH news " + i,
            i -> "MULTI; INCR {c}" + i + "; PUBLISH news " + i + "; EXEC",
            i ->
                "GET a"
                    + i
                    + "; MGET a"
                    + i
                    + " b"
                    + i
                    + "; MULTI; INCR a"
                    + i
                    + "; INCR b"
                    + i
                    + "; EXEC");
    for (IntFunction<String> operation : operations) {
      double entries = entriesPerOperation(operation);
      assertTrue(entries <= most, entries + " entries for " + operation.apply(0));
    }
  }

  @Test
  void groupOrderNeedsNoMoreEntriesThanTheDefault() {
    start(1, 6, config -> config);
    IntFunction<String> operation = i -> "MULTI; INCR a" + i + "; INCR b" + i + "; EXEC";
    double usual = entriesPerOperation(operation);
    check("CONFIG SET pipeline-order group", "+OK");
    double byGroup = entriesPerOperation(operation);
    assertTrue(byGroup <= usual, byGroup + " entries instead of " + usual);
  }

  @Test
  void commandsOnAllKeysDoNotWaitForTheEndOfARebalancing() {
    start(1, 2, config -> config);
    await("a pause", () -> !world.watch().map().ring().rebalancing());
    pass(SECOND);
    check("REBALANCE START", "+OK");
    check("SHARDS ADD 4", "+OK");
    await("moving slots", () -> !world.watch().map().moves().isEmpty());
    check("SET k v; DBSIZE", ":1");
    check("FLUSHALL", "+OK");
    assertFalse(world.watch().map().moves().isEmpty(), "the slots have already arrived");
  }

  @Test
  void beforeTheUpgradeIsFinishedPipelinesStillShareEntries() {
    start(1, 1, config -> config.with(NodeConfig.CLUSTER_VERSION, ClusterVersion.RUNS - 1));
    double behindScript = entriesPerOperation(i -> i == 0 ? "EVAL " + LOCK + " 1 a" : "INCR k" + i);
    assertTrue(behindScript < 0.5, behindScript + " entries for a write behind a script");
    double published = entriesPerOperation(i -> "PUBLISH news " + i);
    assertTrue(published < 0.5, published + " entries for a message");
  }

  @Test
  void streamReadsThatDoNotBlockShareEntries() {
    start(1, 1, config -> config);
    check("XGROUP CREATE s g $ MKSTREAM", "+OK");
    double entries = entriesPerOperation(i -> "XADD s * f v; XREADGROUP GROUP g c STREAMS s >");
    assertTrue(entries < 0.5, entries + " entries");
    check("XADD t 1 f v; XREAD STREAMS t 0", "[[$t, [[$1-0, [$f, $v]]]]]");
  }

  /**
   * Sends {@code first}, waits for its reply, and returns the simulated time that 200 pipelined
   * reads then take.
   */
  private long nanosOfReadsBehind(String first) {
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    Supplier<String> opened = ask(client, router(2), first, null, false);
    await("a reply to " + first, () -> opened.get() != null);
    assertEquals("+OK", opened.get());
    long start = world.time();
    Supplier<String> last = ask(client, router(2), "GET k; ".repeat(200), null, true);
    while (last.get() == null && world.time() - start < 10 * SECOND) {
      pass(MILLI / 10);
    }
    assertEquals("$null", last.get());
    return world.time() - start;
  }

  @Test
  void readsOfAClientWithNoloopTravelTogether() {
    start(1);
    long usual = nanosOfReadsBehind("CLIENT TRACKING ON");
    long noloop = nanosOfReadsBehind("CLIENT TRACKING ON NOLOOP");
    assertTrue(noloop < 5 * usual, noloop + " ns instead of " + usual);
  }

  @Test
  void longRepliesBehindAWriteToAnotherGroupDoNotFail() {
    start(1);
    String big = key(2);
    check("SETRANGE " + big + " 999999 x", ":1000000");
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    String line = "SET " + key(1) + " v; " + ("GET " + big + "; ").repeat(40);
    Supplier<String> last = ask(client, router(2), line, null, true);
    await("the last reply", () -> last.get() != null);
    assertFalse(last.get().startsWith("-"), last);
  }

  @Test
  void aLaterWriteIsNotVisibleWhileAnEarlierOneIsDelayed() {
    String[] keys = keysAtDifferentLeaders();
    delay(router(1), leader(groupOf(keys[0])), 200 * MILLI);
    ask(router(1), "SET " + keys[0] + " 1; SET " + keys[1] + " 1", "+OK");
    await("the later write", () -> call("GET " + keys[1]).equals("$1"));
    check("GET " + keys[0], "$1");
    judge();
  }

  @Test
  void inGroupOrderALaterWriteDoesNotWait() {
    String[] keys = keysAtDifferentLeaders();
    delay(router(1), leader(groupOf(keys[0])), 200 * MILLI);
    ask(router(1), "CLIENT ORDER GROUP; SET " + keys[0] + " 1; SET " + keys[1] + " 1", "+OK");
    await("the later write", () -> call("GET " + keys[1]).equals("$1"));
    check("GET " + keys[0], "$null");
    judge();
    check("CLIENT ORDER", "+connection");
    check("CONFIG SET pipeline-order group; CLIENT ORDER", "+group");
    check("CLIENT ORDER CONNECTION; RESET; CLIENT ORDER", "+group");
    check("CLIENT ORDER FAST", "-ERR syntax error, use CLIENT ORDER [CONNECTION|GROUP]");
  }

  @Test
  void theKeysOfARouterThatIsCutOffAreFreeAgainSoon() {
    String[] keys = keysAtDifferentLeaders();
    SimNode first = leader(groupOf(keys[0]));
    SimNode second = leader(groupOf(keys[1]));
    delay(first, router(1), 10 * SECOND);
    ask(router(1), "INCR " + keys[0] + "; INCR " + keys[1], null);
    pass(100 * MILLI);
    world.nodes().forEach(node -> separate(router(1), node));
    Supplier<String> reply = ask(router(2), "INCR " + keys[1], ":1");
    pass(100 * MILLI);
    assertNull(reply.get(), "it waits for the reservation at " + second);
    judge();
  }

  @Test
  void aScriptThatItsGroupRefusesKeepsItsPlace() {
    start(1);
    String here = key(1);
    String there = key(2);
    String script = "redis.call('rpush',KEYS[1],'s');return(redis.call('incr',ARGV[1]))";
    String eval = "EVAL " + script + " 1 " + here + " ";
    check(eval + key(1), ":1");
    check(
        "RPUSH "
            + here
            + " a; "
            + eval
            + there
            + "; RPUSH "
            + here
            + " b; LRANGE "
            + here
            + " 0 -1",
        "[$s, $a, $s, $b]");
    assertEquals("$1", call("GET " + there));
  }

  @Test
  void aMessageWaitsForAnEarlierWriteInAnotherGroup() {
    String[] keys = keysAtDifferentLeaders();
    String key = leader(groupOf(keys[0])) == leader(groupOf("")) ? keys[1] : keys[0];
    ask(router(1), "PUBLISH news 0", ":0");
    judge();
    delay(router(1), leader(groupOf(key)), 200 * MILLI);
    long before = entries(groupOf(""));
    ask(router(1), "SET " + key + " 1; PUBLISH news 1", ":0");
    pass(150 * MILLI);
    assertEquals(before, entries(groupOf("")));
    judge();
  }

  @Test
  void aRouterCommandThatWaitsIsNotMixedUpWithOtherClients() {
    start(1);
    String key = key(1);
    delay(router(2), leader(1), 100 * MILLI);
    ask(router(2), "SET " + key + " 1; CONSISTENCY SESSION", "+OK");
    pass(20 * MILLI);
    ask(router(2), "CONSISTENCY QUORUM GET " + key(2), "$null");
    judge();
  }

  @Test
  void aSlowGroupDoesNotDelayTheReadsInFrontOfItsOwn() {
    String[] keys = keysAtDifferentLeaders();
    delay(router(1), leader(groupOf(keys[1])), 200 * MILLI);
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    List<Supplier<String>> replies = send(client, router(1), "GET " + keys[0] + "; GET " + keys[1]);
    pass(50 * MILLI);
    assertEquals("$null", replies.getFirst().get());
    assertNull(replies.getLast().get());
    await("the second read", () -> replies.getLast().get() != null);
  }

  /** Starts a cluster, and returns two keys whose groups are led by different nodes. */
  private String[] keysAtDifferentLeaders() {
    start(1, 3, config -> config);
    int other = leader(2) != leader(1) ? 2 : 3;
    assertTrue(leader(other) != leader(1));
    return new String[] {key(1), key(other)};
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReadAtAnyDoesNotSeeTheWriteBehindIt(boolean inSecondRun) {
    String[] keys = keysAtDifferentLeaders();
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    for (int round = 0; round < 40; round++) {
      String key = key(groupOf(keys[0]));
      String first = "CONSISTENCY ANY; SET " + keys[0] + " 1; SET " + keys[1] + " 1";
      SimNode leader = leader(groupOf(key));
      for (SimNode node : world.nodes()) {
        if (node != leader && node != leader(groupOf(keys[1]))) {
          delay(router(1), node, 100 * MILLI);
        }
      }
      if (inSecondRun) {
        ask(client, router(1), first, null, false);
        pass(round * MILLI / 4);
      }
      List<Supplier<String>> replies =
          send(
              client,
              router(1),
              (inSecondRun ? "" : first + "; ") + "GET " + key + "; SET " + key + " 2");
      await("the write", () -> replies.getLast().get() != null);
      assertEquals("$null", replies.get(replies.size() - 2).get());
    }
  }

  /**
   * A read that finds an expired key is executed through the log. It must wait for reservations
   * there too.
   */
  @Test
  void aReadOfAnExpiredKeyDoesNotPassAReservation() {
    String[] keys = keysAtDifferentLeaders();
    SimNode slow = leader(groupOf(keys[0]));
    String expiring = "{" + keys[0] + "}expiring";
    long expiry = unixMillis() + 400;
    check("SET " + expiring + " v PXAT " + expiry, "+OK");
    delay(slow, router(1), 50 * MILLI);
    ask(router(1), "SET " + keys[0] + " 1; SET " + keys[1] + " 1", "+OK");
    pass(25 * MILLI);
    delay(router(1), slow, 800 * MILLI);
    await("the later write", () -> call("GET " + keys[1]).equals("$1"));
    // The router resumes when the key has just expired, and sends both reads in one batch.
    router(2).processRun().pauseUntil(world.time() + (expiry + 1 - unixMillis()) * MILLI);
    ask(router(2), "GET " + expiring, "$null");
    ask(router(2), "GET " + keys[0], "$1");
    judge();
  }
}
