package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.tests.sim.Scenario;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One group needs no copies, so the time that a copy between groups takes fails no client. */
@Tag("integration")
@NullMarked
final class SlowCopiesTest extends Scenario {
  private static final long DEADLINE = SECOND / 2;
  private static final String SCRIPT =
      "EVAL redis.call('INCR',KEYS[3])return(redis.call('RENAME',KEYS[1],KEYS[2])) 3 <s> <t> <c>";
  private static final int LENGTH = 20_000_000;

  private String source = "";
  private String target = "";
  private String counter = "";
  private String other = "";

  private void begin() {
    routerSettings =
        config ->
            config
                .with(RouterConfig.PIECE_BYTES, 32L << 10)
                .with(RouterConfig.DEADLINE, (int) (DEADLINE / MILLI));
    start(
        1,
        4,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 4L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 64L << 20)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 32L << 20));
    other = key(1);
    source = key(2);
    target = key(3);
    counter = key(4);
  }

  private String keyed(String line) {
    return line.replace("<s>", source)
        .replace("<t>", target)
        .replace("<c>", counter)
        .replace("<o>", other);
  }

  /** Lets time pass with slow links from the first router. Leaders would avoid a single one. */
  private void crawl(long nanos) {
    for (long end = world.time() + nanos; world.time() < end; pass(DEADLINE / 5)) {
      world.nodes().forEach(node -> delay(router(1), node, DEADLINE / 5));
    }
  }

  /** The copy also outlasts the time for which a script may hold its keys. */
  @ParameterizedTest
  @ValueSource(strings = {SCRIPT, "MULTI; INCR <c>; RENAME <s> <t>; EXEC"})
  void clientsWaitAsLongAsTheCopyGoesOn(String command) {
    begin();
    String append = "EVAL return(redis.call('APPEND',KEYS[1],('x'):rep(" + LENGTH / 2 + "))) 1 <s>";
    check(keyed(append + "; " + append), ":" + LENGTH);
    pass(SECOND);
    long began = world.time();
    Supplier<String> copied = ask(router(1), keyed(command), null);
    crawl(3 * DEADLINE);
    for (int at : List.of(1, 2)) {
      ask(router(at), keyed("STRLEN <t>"), ":" + LENGTH);
      ask(router(at), keyed("EXPIRE <s> 100"), ":0");
      ask(router(at), keyed("GET <c>"), "$1");
      ask(router(at), keyed("EXISTS <s> <t> <c>"), ":2");
      ask(router(at), keyed("MULTI; DEL <o>; EXISTS <t>; EXEC"), "[:0, :1]");
      ask(router(at), keyed("EVAL return(redis.call('EXISTS',unpack(KEYS))) 2 <o> <t>"), ":1");
      ask(router(at), keyed("EXISTS <t>; DEL <o> <s>; EXISTS <c>"), ":1");
    }
    Supplier<String> popped = ask(router(2), keyed("BLPOP <t> 0"), null);
    crawl(DEADLINE);
    ask(router(2), keyed("DEL <o>"), ":0"); // The waiting blocks must not keep this key.
    for (int i = 0; i < 100 && copied.get() == null; i++) {
      crawl(DEADLINE);
    }
    assertTrue(world.time() - began > 14 * DEADLINE, "it took " + (world.time() - began));
    judge();
    await("the copy's reply", () -> copied.get() != null && popped.get() != null);
    assertEquals(command.equals(SCRIPT) ? "+OK" : "[:1, +OK]", copied.get());
    assertTrue(popped.get().startsWith("-WRONGTYPE"), popped.get());
  }

  /** The pieces of the call take several deadlines, but the group answers each of them. */
  @Test
  void aScriptKeepsItsKeysWhileItSendsALargeCall() {
    begin();
    String script =
        "EVAL redis.call('INCR',KEYS[3])redis.call('SET',KEYS[1],('x'):rep(900000))"
            + "return(redis.call('APPEND',KEYS[2],redis.call('STRLEN',KEYS[1]))) 3 <s> <t> <c>";
    long began = world.time();
    Supplier<String> reply = ask(router(1), keyed(script), null);
    for (int i = 0; i < 100 && reply.get() == null; i++) {
      crawl(DEADLINE);
    }
    assertEquals(":6", reply.get());
    assertTrue(world.time() - began > 3 * DEADLINE, "it took " + (world.time() - began));
    assertNotEquals(groupOf(source), groupOf(target));
    check(keyed("MGET <t> <c>"), "[$900000, $1]");
  }

  /** The script has changed a document in place, and a label query waits for every lock. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void queriesWaitAsLongAsTheCopyGoesOn(boolean inOneGroup) {
    begin();
    target = inOneGroup ? "{" + source + "}t" : target;
    counter = inOneGroup ? "{" + source + "}c" : counter;
    String append = "EVAL return(redis.call('APPEND',KEYS[1],('x'):rep(" + LENGTH / 4 + "))) 1 <s>";
    check(keyed(append + "; " + append), ":" + LENGTH / 2);
    check(keyed("FT.CREATE i SCHEMA f TAG; TS.CREATE <o> LABELS a b; HSET <c> f old"), ":1");
    check("FT.SEARCH i @f:{old} LIMIT 0 0", "[:1]");
    pass(SECOND);
    long began = world.time();
    String script = SCRIPT.replace("'INCR',KEYS[3]", "'HSET',KEYS[3],'f','new'");
    Supplier<String> copied = ask(router(1), keyed(script), "+OK");
    crawl(3 * DEADLINE);
    for (int at : List.of(1, 2)) {
      ask(router(at), "FT.SEARCH i @f:{new} LIMIT 0 0", "[:1]");
      ask(router(at), "FT.SEARCH i @f:{old} LIMIT 0 0 TIMEOUT 10", "[:0]");
      ask(router(at), "FT.AGGREGATE i * GROUPBY 1 @f", "[:1, [$f, $new]]");
      ask(router(at), "FT.TAGVALS i f", "[$new]");
    }
    crawl(2 * DEADLINE); // Until now, no other command has told the second router of the copy.
    ask(router(2), "TS.QUERYINDEX a=b", "[$" + other + "]");
    for (int i = 0; i < 100 && copied.get() == null; i++) {
      crawl(DEADLINE);
    }
    assertEquals(inOneGroup, world.time() - began < 8 * DEADLINE);
    judge();
  }

  /** A group refuses transactions once it remembers 100,000 outcomes, of 200 bytes each. */
  @Test
  void groupsForgetTheTransactionsThatEndDuringACopy() {
    begin();
    String append = "EVAL return(redis.call('APPEND',KEYS[1],('x'):rep(" + LENGTH / 2 + "))) 1 <s>";
    check(keyed(append), ":" + LENGTH / 2);
    Supplier<String> copied = ask(router(1), keyed("RENAME <s> <t>"), "+OK");
    crawl(DEADLINE);
    for (int i = 0; i < 2_000; i++) {
      ask(router(1), "MSET " + key(1) + " 1 " + key(4) + " 1", "+OK");
      crawl(i % 200 == 199 ? DEADLINE / 5 : 0);
    }
    crawl(DEADLINE);
    assertNull(copied.get());
    for (var replica : world.watch().replicasOf(1)) {
      int outcomes = ((KeyspaceStateMachine) replica.machine()).transactions().bytes() / 200;
      assertTrue(outcomes < 600, outcomes + " outcomes");
    }
    judge();
  }

  /** With its zeros the string would need 80 pieces, and so 16 simulated seconds. */
  @ParameterizedTest
  @ValueSource(strings = {"RENAME", "RENAMENX"})
  void theZerosOfAStringDoNotTravel(String rename) {
    begin();
    check(keyed("SETRANGE <s> 40000000 end; SETRANGE <s> 16777215 ab; EXPIRE <s> 900"), ":1");
    String script = "EVAL return(redis.call('" + rename + "',KEYS[1],KEYS[2])) 2 <s> <t>";
    Supplier<String> reply = ask(router(1), keyed(script), null);
    crawl(4 * SECOND);
    assertEquals(rename.equals("RENAME") ? "+OK" : ":1", reply.get());
    check(
        keyed(
            "MULTI; EXISTS <s>; BITCOUNT <t>; GETRANGE <t> 16777215 16777216;"
                + " GETRANGE <t> 40000000 -1; PERSIST <t>; EXEC"),
        "[:0, :18, $ab, $end, :1]");
  }
}
