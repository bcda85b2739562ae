package io.pontoon.tests.sim.large;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.tests.sim.Scenario;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions with many keys take turns in a router with a small heap, and none fails for it. */
@Tag("integration")
@NullMarked
final class ManyKeysTest extends Scenario {
  private static final long DEADLINE = SECOND / 2;

  private long recordBytes = 2 << 20;

  /** The router allows about 1,300 keys in flight. */
  private void begin(int groups) {
    begin(groups, 32 << 20);
  }

  private void begin(int groups, long heap) {
    routerSettings = config -> config.with(RouterConfig.DEADLINE, (int) (DEADLINE / MILLI));
    start(
        1,
        groups,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, recordBytes)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 2 * recordBytes)
                .with(NodeConfig.WAL_BYTES_MAX, 32 * recordBytes)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, recordBytes / 2)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 16 * recordBytes));
    router(1).heapBytes(heap);
    router(1).restartWithCurrentNodes();
    pass(2 * SECOND);
  }

  private static String keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).collect(joining(" "));
  }

  /** Each needs several round trips, so that all of them together outlast the deadline. */
  @ParameterizedTest
  @CsvSource({
    "1, SUNIONSTORE out <keys>, :1",
    "2, SUNIONSTORE out <keys>, :1",
    "2, MULTI; SUNIONSTORE out <keys>; EXEC, [:1]"
  })
  void theirWaitIsNotPartOfTheDeadline(int groups, String command, String reply) {
    begin(groups);
    check("SADD k7 a", ":1");
    lag(router(1), leader(1), DEADLINE / 20);
    String line = command.replace("<keys>", keys("k", 1_500));
    for (int i = 0; i < 12; i++) {
      ask(router(1), line, reply);
    }
    judge();
  }

  /** The router can fetch about 5,000 keys. */
  @ParameterizedTest
  @ValueSource(ints = {2_000, 20_000})
  void aCommandsSlotsMoveIfItsKeysCannotBeFetched(int count) {
    begin(2);
    String source = "{" + key(1) + "}";
    String target = key(2);
    check("SADD " + source + "0 a; SADD " + source + (count - 1) + " b", ":1");
    String command = "SUNIONSTORE " + target + " " + keys(source, count);
    Supplier<String> reply = ask(router(1), command, null);
    await("the union", () -> reply.get() != null);
    assertEquals(":2", reply.get());
    check("SCARD " + target, ":2");
    assertEquals(count > 5_000, groupOf(source) == groupOf(target));
  }

  /** The block is planned, and the second command finds a key of the first. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aBlockSetsManyKeysIfAllAreNew(int groups) {
    begin(groups);
    check(
        "MULTI; MSETNX %s; MSETNX %s a7 2; MGET a0 a7 a4999 b0; DBSIZE; EXEC"
            .formatted(pairs("a", 5_000, "1"), pairs("b", 5_000, "2")),
        "[:1, :0, [$1, $1, $1, $null], :5000]");
    assertSlotsStayed();
  }

  /** These keys are in most slots, so moving their slots would move most of the cluster's data. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void conditionalWritesOfManyKeysMoveNoSlots(int groups) {
    begin(groups);
    String first = pairs("a", 17_000, "1");
    check("MSETEX 17000 " + first + " XX", ":0");
    check("MSETEX 17000 " + first + " NX EX 1000", ":1");
    check("MSETEX 17001 " + pairs("b", 17_000, "2") + " a7 2 NX", ":0");
    String documents = pairs("c", 17_000, "$ 3");
    String refused = call("MULTI; JSON.MSET " + documents + " a7 $ 3; DBSIZE; EXEC");
    assertTrue(refused.startsWith("[-") && refused.endsWith(", :17000]"), refused);
    check("MULTI; DBSIZE; JSON.MSET " + documents + "; DBSIZE; EXEC", "[:17000, +OK, :34000]");
    check("MULTI; MGET a0 a7 a16999 b0; JSON.GET c16999; EXEC", "[[$1, $1, $1, $null], $3]");
    assertSlotsStayed();
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "3, 3", "3, 9000"})
  void aRefusedCommandReportsTheErrorOfItsFirstBadKey(int groups, int count) {
    begin(groups);
    String documents = pairs("d", count, "$ 1");
    for (int i = 0; i < 3; i++) {
      check("SET word" + i + " 1", "+OK");
      String wrongType = " word" + i + " $ 1";
      String wrongPath = " none" + i + " $.a 1";
      String first = call("JSON.MSET " + documents + wrongType + wrongPath);
      assertEquals(call("JSON.MSET" + wrongType), first);
      String second = call("JSON.MSET " + documents + wrongPath + wrongType);
      assertEquals(call("JSON.MSET" + wrongPath), second);
      assertNotEquals(first, second);
    }
    check("DBSIZE", ":3");
  }

  /** One group would execute the command long before the deadline, so its keys earn more time. */
  @Test
  void groupsGetTimeInProportionToTheKeys() {
    begin(2, 1 << 30);
    lag(router(1), leader(1), DEADLINE);
    ask(router(1), "DEL " + keys("", 120_000), ":0");
    judge();
  }

  /** In each attempt, the trial that follows the locks takes more than half of the deadline. */
  @Test
  void aScriptWithLocksWaitsLongerForALargeCall() {
    recordBytes = 16 << 20;
    begin(2, 1 << 30);
    String script =
        "local ok = redis.call('SET', KEYS[1], string.rep('x', 7e6)) return redis.call('DBSIZE')";
    Supplier<String> reply =
        ask(router(1), "EVAL " + script.replace(' ', '\t') + " 1 " + key(1), null);
    boolean wasLocked = false;
    while (reply.get() == null) {
      boolean isLocked = isLocked(2);
      if (isLocked && !wasLocked) {
        lag(router(1), leader(1), DEADLINE * 3 / 4);
        pass(DEADLINE / 10);
        lag(router(1), leader(1), 0);
      }
      wasLocked = isLocked;
      pass(MILLI / 10);
    }
    assertEquals(":1", reply.get());
  }

  private boolean isLocked(int group) {
    return world.watch().replicasOf(group).stream()
        .map(replica -> ((KeyspaceStateMachine) replica.machine()).transactions())
        .anyMatch(transactions -> !transactions.parts().isEmpty());
  }

  private static String pairs(String prefix, int count, String value) {
    return keys(prefix, count).replace(" ", " " + value + " ") + " " + value;
  }

  private void assertSlotsStayed() {
    assertEquals(world.watch().map().ring().targets(), world.watch().map().slots());
  }

  @Test
  void theyWaitForEachOtherAndSmallerOnesDoNot() {
    begin(3);
    String unreachable = key(3);
    String near = keys("{" + key(1) + "}", 1_400) + " " + key(2);
    separate(router(1), leader(3));
    Supplier<String> stuck =
        ask(router(1), "DEL " + keys("{" + unreachable + "}", 1_400) + " " + key(1), null);
    pass(DEADLINE / 10);
    Supplier<String> waiting = ask(router(1), "DEL " + near, null);
    Supplier<String> smaller =
        ask(router(1), "DEL " + keys("{" + key(2) + "}", 100) + " {" + key(1) + "}x", null);
    await("the smaller one", () -> smaller.get() != null);
    assertEquals(":0", smaller.get());
    assertNull(stuck.get());
    assertNull(waiting.get());
    await("the turn after a failure", () -> waiting.get() != null);
    assertEquals(":0", waiting.get());
  }
}
