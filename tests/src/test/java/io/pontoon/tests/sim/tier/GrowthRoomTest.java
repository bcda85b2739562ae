package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.SimNode;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that add more than their own size stay within the room of every replica. */
@Tag("long")
@NullMarked
final class GrowthRoomTest extends TierScenario {
  private static final long DISK_BYTES = 40 << 20;
  private static final int GROUPS = 12;
  private static final int MEMBERS = 1_000;
  private static final String OOM = "-(EXECABORT .*)?OOM .*";

  /** Starts nodes without tiering, of which these have a room of 64 MiB. */
  private void startWithSmallMachines(int groups, int... nodes) {
    start(
        seed,
        groups,
        config ->
            config
                .with(NodeConfig.MEMORY_MAX, 0L)
                .with(NodeConfig.TIERING_DATA_MAX, 0L)
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 4L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 64L << 20)
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 64L << 20)
                .with(NodeConfig.RAFT_CHECKSUM_EVERY, 100_000));
    IntStream.of(nodes).forEach(node -> world.nodes().get(node).machineBytes(1));
    restartAll(groups);
  }

  private void restartAll(int groups) {
    world.nodes().forEach(node -> node.restartWith(config -> config));
    await("a write", () -> call("DEL first").equals(":0"));
    IntStream.rangeClosed(1, groups)
        .forEach(group -> await("a write", () -> call("DEL " + key(group)).equals(":0")));
    pass(SECOND);
  }

  private static String block(int count, IntFunction<String> command) {
    return IntStream.range(0, count)
        .mapToObj(command)
        .collect(Collectors.joining("; ", "MULTI; ", "; EXEC"));
  }

  private static void assertMatches(String pattern, String reply) {
    assertTrue(reply.matches(pattern), reply);
  }

  private List<String> inEachGroup(String command) {
    List<Supplier<String>> replies =
        IntStream.rangeClosed(1, GROUPS)
            .mapToObj(group -> ask(router(2), command.formatted(key(group)), null))
            .toList();
    awaitLong("replies", () -> replies.stream().allMatch(reply -> reply.get() != null));
    return replies.stream().map(Supplier::get).toList();
  }

  /** Each result has 4 MB. The names of the keys are those of one slot. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SINTERSTORE TO SET SET",
        "SDIFFSTORE TO SET NONE",
        "ZINTERSTORE TO 1 SET",
        "ZDIFFSTORE TO 1 SORTED",
        "ZRANGESTORE TO SORTED 0 -1",
        "GEOSEARCHSTORE TO SORTED FROMLONLAT 1 1 BYRADIUS 1 km",
        "SORT SET ALPHA STORE TO"
      })
  void storedResultsThatOutgrowTheMemoryAreUndone(String form) {
    startWithSmallMachines(2, 0, 1, 2);
    String tag = "{" + key(1) + "}";
    checkEach(0, MEMBERS, i -> "SADD " + tag + "set " + value(i), _ -> ":1");
    checkEach(0, MEMBERS, i -> "GEOADD " + tag + "sorted 1 1 " + value(i), _ -> ":1");
    String store =
        form.replace(" SET", " " + tag + "set")
            .replace(" SORTED", " " + tag + "sorted")
            .replace(" NONE", " " + tag + "none")
            .replace(" TO", " " + tag + "%d");

    assertMatches(OOM, call(block(20, store::formatted)));
    String other = "; SET " + key(2) + " 1; EXEC";
    assertMatches(OOM, call(block(20, store::formatted).replace("; EXEC", other)));
    String calls = "redis.call('" + store.replace(" ", "','").replace("%d'", "'..i") + "')";
    assertMatches(OOM, call(eval("for i=1,20 do " + calls + " end", "1 " + tag)));
    check("DBSIZE", ":2");

    assertEquals("[:1000, :1000, :1000]", call(block(3, store::formatted)));
    world.watch().checkEqual();
  }

  @Test
  void smallResultsOfLargeSourcesAreStored() {
    startWithSmallMachines(2, 0, 1, 2);
    String tag = "{" + key(1) + "}";
    checkEach(0, MEMBERS, i -> "SADD " + tag + "large " + value(i), _ -> ":1");
    check("SADD " + tag + "small " + value(0), ":1");

    String store = "SINTERSTORE " + tag + "%d " + tag + "large " + tag + "small";
    assertMatches("\\[(:1, ){39}:1]", call(block(40, store::formatted)));
  }

  /** Each transaction is estimated at more than half of the room, and adds nothing. */
  @Test
  void groupsWithLargeEstimatesTakeTurns() {
    startWithSmallMachines(GROUPS, 0, 1, 2);
    checkEach(0, 100 * GROUPS, i -> "SADD " + key(1 + i % GROUPS) + " " + value(i), _ -> ":1");

    String differences = block(50, _ -> "SDIFFSTORE {%1$s}none %1$s %1$s");
    for (int round = 0; round < 2; round++) {
      inEachGroup(differences).forEach(reply -> assertMatches("\\[(:0, )+:0]", reply));
    }
  }

  @Test
  void aSmallResultIsStoredAlthoughItsSourcesExceedTheRoomOfTheDisk() {
    startTiered(1);
    world.nodes().forEach(node -> node.disk().resize(DISK_BYTES));
    restartAll(1);
    checkEach(0, 500, i -> "SADD large " + value(i), _ -> ":1");
    check("SADD small " + value(0), ":1");

    String store = "SINTERSTORE to small" + " large".repeat(20);
    check(store, ":1");
    assertEquals("[:1]", call(block(1, _ -> store)));
  }

  @Test
  void oneStoredResultThatOutgrowsTheMemoryIsDiscarded() {
    startWithSmallMachines(2, 0, 1, 2);
    String tag = "{" + key(1) + "}";
    String add =
        "local v=string.rep('x',4000) for i=1,5000 do redis.call('sadd',KEYS[1],ARGV[1]..i..v) end";
    IntStream.range(0, 4).forEach(i -> call(eval(add, "1 " + tag + " p" + i)));
    check("SCARD " + tag, ":20000");
    check("SET " + tag + "to kept", "+OK");

    assertMatches(OOM, call("SINTERSTORE %1$sto %1$s %1$s".formatted(tag)));
    assertMatches(OOM, call("ZDIFFSTORE %1$sto 1 %1$s".formatted(tag)));
    check("GET " + tag + "to", "$kept");
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "FLUSHDB", "SWAPDB 0 1", "DBSIZE", "PUBLISH c m"})
  void aTransactionThatMayBeUndoneStillExecutesCommandsWithoutKeys(String command) {
    startWithSmallMachines(1, 0, 1, 2);
    check("RPUSH list 2 1", ":2");

    String reply = call("MULTI; SORT list STORE a; " + command + "; RPUSH b 1; EXEC");
    assertMatches("\\[:2, (\\+OK|:\\d), :1]", reply);
    check("LLEN b", ":1");
    world.watch().checkEqual();
  }

  /** All scripts are admitted before the first has filled the memory. */
  @Test
  void scriptsInManyGroupsStayWithinTheMemoryTogether() {
    startWithSmallMachines(GROUPS, 0, 1, 2);
    world.nodes().forEach(node -> node.memoryMax(10 << 20));
    restartAll(GROUPS);

    List<String> replies = inEachGroup("EVAL return(redis.call('setbit',KEYS[1],2e8-1,1)) 1 %s");
    replies.forEach(reply -> assertMatches(":0|" + OOM, reply));
    long stored = replies.stream().filter(":0"::equals).count();
    assertTrue(stored == 1 || stored == 2, replies.toString()); // Each has 25 MB.
    world.watch().checkEqual();
  }

  /** The script is plain, and has run before, so the router pipelines it over groups. */
  @Test
  void aPipelinedScriptThatExceedsItsShareIsSentAgain() {
    startTiered(GROUPS);
    world.nodes().forEach(node -> node.disk().resize(DISK_BYTES));
    restartAll(GROUPS);
    String pad = "EVAL return(redis.call('setrange',KEYS[1],ARGV[1],'x')) 1 ";
    var client = client();
    assertEquals(List.of(":1"), awaitAll(send(client, router(2), pad + key(1) + " 0")));

    String pipeline = "SET " + key(2) + " 1; " + pad + key(1) + " 3000000";
    assertEquals(List.of("+OK", ":3000001"), awaitAll(send(client, router(2), pipeline)));
  }

  /** Each script adds 3 MB for the argument 1, which exceeds its share, and little for 0. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('setrange',KEYS[1],ARGV[1]*3e6,'x')",
        "redis.call('set',KEYS[1],string.rep('x',ARGV[1]*3e6+1))",
        "for i=1,1000 do redis.call('append',KEYS[1],string.rep('x',ARGV[1]*3e3)) end"
            + " redis.call('setnx',KEYS[1],'') redis.call('setrange',KEYS[1],ARGV[1]*3e6,'x')"
      })
  void aScriptThatExceedsItsShareKeepsItsPlaceInAPipeline(String script) {
    startTiered(GROUPS);
    world.nodes().forEach(node -> node.disk().resize(DISK_BYTES));
    restartAll(GROUPS);
    String key = key(1);
    String run = eval(script + " return 1", "1 " + key);
    var client = client();
    assertEquals(List.of(":1"), awaitAll(send(client, router(2), run + " 0")));

    String pipeline = "SET %2$s 1; %3$s 1; APPEND %1$s y; INCR %2$s".formatted(key, key(2), run);
    assertEquals(
        List.of("+OK", ":1", ":3000002", ":2"), awaitAll(send(client, router(2), pipeline)));
    world.watch().checkEqual();
  }

  @Test
  void theScriptsOfOnePipelineStayWithinTheMemoryTogether() {
    startWithSmallMachines(GROUPS, 0, 1, 2);
    world.nodes().forEach(node -> node.memoryMax(10 << 20));
    restartAll(GROUPS);
    String pad = "EVAL return(redis.call('setbit',KEYS[1],ARGV[1],1)) 1 ";
    var client = client();
    assertEquals(List.of(":0"), awaitAll(send(client, router(2), pad + key(1) + " 0")));

    String pipeline =
        IntStream.rangeClosed(1, GROUPS)
            .mapToObj(group -> pad + key(group) + " 199999999")
            .collect(Collectors.joining("; "));
    List<String> replies = awaitAll(send(client, router(2), pipeline));
    replies.forEach(reply -> assertMatches(":0|" + OOM, reply));
    long stored = replies.stream().filter(":0"::equals).count();
    assertTrue(stored == 1 || stored == 2, replies.toString()); // Each has 25 MB.
    world.watch().checkEqual();
  }

  @Test
  void theMemoryOfAFollowerBoundsAWrite() {
    startWithSmallMachines(6, 0);
    SimNode small = world.nodes().getFirst();
    int[] led = IntStream.rangeClosed(1, 6).toArray();
    await("another leader", () -> IntStream.of(led).anyMatch(each -> leader(each) != small));
    int group = IntStream.of(led).filter(each -> leader(each) != small).findFirst().orElseThrow();

    assertMatches(OOM, call("SETRANGE " + key(group) + " 70000000 x"));
    String padding = "redis.call('setrange',KEYS[1],70000000,'x') return 1";
    assertMatches(OOM, call(eval(padding, "1 " + key(group))));
    check("SETRANGE " + key(group) + " 7000000 x", ":7000001");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis.call('setrange',KEYS[1],3000000,'x') return 1",
        "local v=string.rep('x',100) for i=1,30000 do redis.call('rpush',KEYS[1],v) end return 1"
      })
  void aScriptMayAddMoreThanTheShareOfItsGroup(String script) {
    startTiered(GROUPS);
    world.nodes().forEach(node -> node.disk().resize(DISK_BYTES));
    restartAll(GROUPS);

    check(eval(script, "1 " + key(1)), ":1");
    world.watch().checkEqual();
  }

  /** Only one node has a small disk, and the leaders of most groups are on the others. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SETRANGE %s 4000000 x",
        "EVAL return(redis.call('setrange',KEYS[1],4000000,'x')) 1 %s"
      })
  void leadersTogetherStayWithinTheRoomOfTheirFollower(String padding) {
    startTiered(GROUPS);
    SimNode small = world.nodes().getFirst();
    small.disk().resize(DISK_BYTES);
    restartAll(GROUPS);

    List<String> replies = inEachGroup(padding);
    replies.forEach(reply -> assertMatches(":4000001|-(MISCONF|OOM) .*", reply));
    assertTrue(replies.contains(":4000001"), replies.toString());
    pass(SECOND);
    assertFalse(small.tiering().tier().hasWaiters());
    assertTrue(usage(small).coldBytes() < DISK_BYTES / 2, usage(small).toString());
    world.watch().checkEqual();
  }
}
