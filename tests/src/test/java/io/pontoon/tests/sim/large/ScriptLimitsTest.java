package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.meta.MapChange;
import io.pontoon.tests.harness.TestSeed;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess.End;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A script that exceeds a limit of the router gives the same replies with several groups as with
 * one. Pins are manual, and rebalancing is paused unless a test starts it.
 */
@NullMarked
@Tag("integration")
final class ScriptLimitsTest extends Scenario {
  private static final int GROUPS = 3;

  /** A router with this heap may hold 8 MiB, and it needs three times a value's size. */
  private static final long SMALL_HEAP = 32 << 20;

  private static final int LARGE = 3 << 20;
  private static final String FILL = "SETRANGE large " + (LARGE - 1) + " x";
  private static final String READ = "local n = #redis.call('GET', 'large') ";
  private static final String ADD = READ + "return redis.call('INCRBY', KEYS[1], n)";

  /** These keys are in all groups, and in more slots than all pins together may have. */
  private static final String MANY =
      IntStream.rangeClosed(1, 400).mapToObj(i -> "k" + i).collect(Collectors.joining(" "));

  /** Each call depends on the reply before it, so a router needs a round trip for each. */
  private static final String FOLLOW =
      "local link = '0' repeat link = redis.call('HGET', 'chain', link) until link == 'end' ";

  private long heap = SMALL_HEAP;
  private boolean isChainSlow;

  @Test
  void aBlockWithAScriptReadsALargeValue() {
    compare(
        "WATCH k1 k2 k3 k4; MULTI; INCR k5; " + eval(ADD, "1 k6") + "; INCR k7; EXEC",
        "MGET k5 k6 k7");
  }

  @Test
  void aChangedWatchStopsSuchABlock() {
    begin(GROUPS);
    run(FILL);
    SimClient client = client();
    String watched = key(1 + groupOf("large") % GROUPS);
    collect(send(client, router(1), "WATCH large " + watched));
    run("SET " + watched + " changed");
    List<Supplier<String>> replies =
        send(client, router(1), "MULTI; " + eval(ADD, "1 sum") + "; EXEC");
    assertEquals("[]", collect(replies).getLast());
    assertFalse(isBalanced());
    assertEquals(run("EXISTS none"), run("EXISTS sum"));
  }

  @Test
  void aScriptDeclaresMoreSlotsThanPinsHold() {
    String script = READ + "for _, key in ipairs(KEYS) do redis.call('INCRBY', key, n) end";
    compare(eval(script, "400 " + MANY) + "; INCR k1", "MGET " + MANY);
  }

  @Test
  void aScriptUsesUndeclaredKeysAfterTheLargeValue() {
    String script = READ + "for i = 1, 100 do redis.call('INCRBY', 'k' .. i, n) end return n";
    compare(eval(script, "0"), "MGET " + MANY);
  }

  @Test
  void eachUndeclaredKeyIsNamedByTheOneBefore() {
    String script =
        READ
            + "local key = 'k1' for i = 1, 6 do key = redis.call('GETSET', key, n) end"
            + " return {key, redis.call('PUBLISH', 'channel', n)}";
    compare("MSET k1 k2 k2 k3 k3 k4 k4 k5 k5 k6 k6 end", eval(script, "0"), "MGET " + MANY);
  }

  @Test
  void aScriptReturnsALargeValue() {
    compare(eval("redis.call('INCR', 'k1') return redis.call('GET', 'large')", "0"), "GET k1");
  }

  /** The router has too little Lua memory, and one log entry has too few steps. */
  @Test
  void aLongScriptFindsFurtherKeysInItsSlices() {
    String script =
        "local s = string.rep('x', 3000000) for i = 1, 30000 do redis.call('INCR', 'k1') end"
            + " for i = 2, 20 do redis.call('INCRBY', 'k' .. i, #s) end return #s";
    compare(eval(script, "0"), "MGET " + MANY);
  }

  /** The writes fill a chunk, which locks their keys while the script follows the chain. */
  @Test
  void aScriptWouldHoldItsKeysTooLongInTheRouter() {
    heap = 2L << 30;
    String script =
        "for i = 1, 9000 do redis.call('SET', KEYS[1 + i % 4], i) end " + FOLLOW + "return link";
    List<List<String>> outcomes = new ArrayList<>();
    for (int groups : List.of(1, GROUPS)) {
      begin(groups);
      slowChain(700);
      outcomes.add(run(eval(script, "4 k1 k2 k3 k4") + "; MGET k1 k2 k3 k4"));
      assertEquals(groups == 1, isBalanced());
      world.close();
    }
    assertSucceeded(outcomes.getFirst());
    assertEquals(outcomes.getFirst(), outcomes.getLast());
  }

  @Test
  void aScriptThatNoGroupCanRunMovesNoSlot() {
    begin(GROUPS);
    run(FILL);
    String script = "redis.call('PUBSUB', 'NUMPAT') " + ADD;
    String reply = run(eval(script, "4 k1 k2 k3 k4")).getFirst();
    assertTrue(reply.startsWith("-OOM "), reply);
    assertTrue(isBalanced());
  }

  @Tag("long")
  @Test
  void aScriptThatCountsAllKeysGathersAllSlots() {
    compare("MSET k1 1 k2 2 k3 3 k4 4", eval(READ + "return n + redis.call('DBSIZE')", "0"));
  }

  @Test
  void theSlotsStillArriveAfterTheControllerHasDied() {
    begin(GROUPS);
    run(FILL);
    String script = READ + "for _, key in ipairs(KEYS) do redis.call('SET', key, n) end return n";
    Supplier<String> reply = ask(router(1), eval(script, "400 " + MANY), null);
    await("a move", () -> !world.watch().map().moves().isEmpty());
    leader(GroupInfo.META).die(End.KILLED);
    assertEquals(List.of(":" + LARGE), collect(List.of(reply)));
  }

  /** The two scripts prefer different groups for the slots that they share. */
  @Test
  void overlappingScriptsFinishAndTheirSlotsReturn() {
    begin(GROUPS);
    world.nemesis().request(new MapChange.Rebalance(true));
    String script =
        "local n = #redis.call('GET', ARGV[1]) for _, key in ipairs(KEYS) do"
            + " redis.call('INCRBY', key, n) end return n";
    List<Supplier<String>> replies = new ArrayList<>();
    for (String large : List.of(key(2), key(3))) {
      run("SETRANGE " + large + " " + (LARGE - 1) + " x");
      replies.add(ask(router(1), eval(script, "5 k1 k2 k3 k4 k5 " + large), null));
    }
    assertSucceeded(collect(replies));
    assertEquals(run("INCRBY sum " + 2 * LARGE), run("INCRBY k5 0"));
    assertFalse(isBalanced());
    pass(30 * SECOND);
    await("the return of the slots", this::isBalanced);
  }

  /** Each script borrows more than half of the router's room for its Lua memory. */
  @Test
  void scriptsWaitForLuaMemoryBeyondTheirDeadline() {
    heap = 128 << 20;
    begin(GROUPS);
    String script = "local s = string.rep('x', 9000000) " + FOLLOW + "return #s";
    slowChain(15);
    long began = world.time();
    List<String> replies =
        collect(
            IntStream.range(0, 8).mapToObj(_ -> ask(router(1), eval(script, "0"), null)).toList());
    assertTrue(world.time() - began > 10 * SECOND, "the scripts have not waited for each other");
    assertEquals(List.of(":9000000"), replies.stream().distinct().toList());
    assertTrue(isBalanced());
  }

  /** Stores the hash for {@link #FOLLOW}, and makes each round trip to it take 100 ms. */
  private void slowChain(int links) {
    run(
        IntStream.range(0, links)
            .mapToObj(i -> i + " " + (i + 1 < links ? String.valueOf(i + 1) : "end"))
            .collect(Collectors.joining(" ", "HSET chain ", "")));
    isChainSlow = true;
  }

  private boolean isBalanced() {
    return world.watch().map().slots().equals(world.watch().map().ring().targets());
  }

  /** A line's words are separated by spaces, so the script's become tabs. */
  private static String eval(String script, String arguments) {
    return "EVAL " + script.replace(' ', '\t') + " " + arguments;
  }

  private void compare(String... pipelines) {
    List<String> expected = outcome(1, pipelines);
    assertTrue(expected.equals(outcome(GROUPS, pipelines)), "world " + world.plan().seed());
  }

  private static void assertSucceeded(List<String> replies) {
    assertEquals(List.of(), replies.stream().filter(each -> each.contains("executed")).toList());
  }

  private List<String> outcome(int groups, String... pipelines) {
    begin(groups);
    List<String> replies = new ArrayList<>(run(FILL));
    for (String pipeline : pipelines) {
      replies.addAll(run(pipeline));
    }
    assertSucceeded(replies);
    assertEquals(groups == 1, isBalanced(), "whether the router could do without moving slots");
    pass(SECOND);
    world.watch().checkEqual();
    world.close();
    return replies;
  }

  private void begin(int groups) {
    start(TestSeed.FIRST_WORLD, groups, config -> config);
    router(1).heapBytes(heap);
    router(1).restartWithCurrentNodes();
    pass(2 * SECOND);
  }

  private List<String> run(String pipeline) {
    SimClient client = client();
    return collect(send(client, router(1), pipeline));
  }

  private List<String> collect(List<Supplier<String>> replies) {
    long end = world.time() + 300 * SECOND;
    while (replies.stream().anyMatch(reply -> reply.get() == null)) {
      assertTrue(world.time() < end, "world " + world.plan().seed() + " lacks a reply");
      if (isChainSlow) {
        lag(router(1), leader(groupOf("chain")), 100 * MILLI); // The leader may have changed.
      }
      pass(10 * MILLI);
    }
    return replies.stream().map(Supplier::get).toList();
  }
}
