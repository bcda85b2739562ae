package io.pontoon.tests.sim.large;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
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

  /** The router allows about 1,300 keys in flight. */
  private void begin(int groups) {
    routerSettings = config -> config.with(RouterConfig.DEADLINE, (int) (DEADLINE / MILLI));
    start(
        1,
        groups,
        config ->
            config
                .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 4L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 64L << 20)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 32L << 20));
    router(1).heapBytes(32 << 20);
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
    String first = keys("a", 1_500).replace(" ", " 1 ") + " 1";
    String second = keys("b", 1_500).replace(" ", " 2 ") + " 2";
    check(
        "MULTI; MSETNX %s; MSETNX %s a7 2; MGET a0 a7 a1499 b0; DBSIZE; EXEC"
            .formatted(first, second),
        "[:1, :0, [$1, $1, $1, $null], :1500]");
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
