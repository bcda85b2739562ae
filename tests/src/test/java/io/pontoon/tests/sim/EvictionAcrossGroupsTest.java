package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.EvictionPolicy;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Eviction takes the coldest keys of a node, whichever group has them and whoever leads it. */
@Tag("integration")
final class EvictionAcrossGroupsTest extends Scenario {
  private static final String VALUE = "v".repeat(1000);
  private static final int HOT = 90;
  private static final String HOT_KEYS =
      IntStream.range(0, HOT).mapToObj(i -> "hot" + i).collect(Collectors.joining(" "));

  private int cold;

  private void start(EvictionPolicy policy) {
    start(1, 3, config -> config.with(NodeConfig.MEMORY_POLICY, policy));
    check("MSET " + HOT_KEYS.replace(" ", " " + VALUE + " ") + " " + VALUE, "+OK");
  }

  /** Writes keys of one slot that nobody reads, and reads the hot keys. */
  private void work(int rounds, String options) {
    for (int round = 0; round < rounds; round++) {
      check(
          IntStream.range(0, 20)
              .mapToObj(i -> "SET {cold}" + cold++ + " " + VALUE + options)
              .collect(Collectors.joining("; ")),
          "+OK");
      call("MGET " + HOT_KEYS);
      pass(100 * MILLI);
    }
  }

  private long usedMemory() {
    return Long.parseLong(call("INFO memory").replaceAll("(?s).*\\bused_memory:(\\d+).*", "$1"));
  }

  @ParameterizedTest
  @EnumSource(names = {"ALLKEYS_LRU", "ALLKEYS_LFU"})
  void keysInUseSurviveColdKeysOfOneGroup(EvictionPolicy policy) {
    start(policy);
    work(40, "");
    pass(SECOND);
    long limit = usedMemory();
    check("CONFIG SET maxmemory " + limit, "+OK");
    work(60, "");
    check("EXISTS " + HOT_KEYS, ":" + HOT);
    pass(2 * SECOND);
    long used = usedMemory();
    assertTrue(used <= limit && used > limit * 0.95, used + " of " + limit);
  }

  @Test
  void aLoweredLimitEvictsOnlyTheExcessFromTheColdGroup() {
    start(EvictionPolicy.ALLKEYS_LRU);
    work(40, "");
    pass(4 * SECOND);
    call("MGET " + HOT_KEYS);
    long limit = usedMemory() - 3 * 400_000;
    check("CONFIG SET maxmemory " + limit, "+OK");
    pass(5 * SECOND);
    check("EXISTS " + HOT_KEYS, ":" + HOT);
    long used = usedMemory();
    assertTrue(used <= limit && used > limit * 0.95, used + " of " + limit);
  }

  @Test
  void aFewLargeVolatileValuesAreEvictedAtThePaceOfTheExcess() {
    start(EvictionPolicy.VOLATILE_LRU);
    check(
        IntStream.range(0, 3000)
            .mapToObj(i -> " {cold}small" + i + " v")
            .collect(Collectors.joining("", "MSET", "")),
        "+OK");
    for (int i = 0; i < 40; i++) {
      check("SET {cold}" + i + " " + VALUE.repeat(30) + " EX 3600", "+OK");
    }
    pass(SECOND);
    long limit = usedMemory() - 3 * 600_000;
    check("CONFIG SET maxmemory " + limit, "+OK");
    pass(SECOND);
    check("SET another value", "+OK");
    pass(4 * SECOND);
    long used = usedMemory();
    assertTrue(used <= limit && used > limit * 0.9, used + " of " + limit);
  }

  @Test
  void writesGetOomSoonIfAllVolatileKeysDoNotCoverTheExcess() {
    start(EvictionPolicy.VOLATILE_LRU);
    work(20, "");
    work(5, " EX 3600");
    check("CONFIG SET maxmemory " + usedMemory() / 4, "+OK");
    pass(SECOND);
    check("DBSIZE", ":" + (HOT + 400));
    String reply = call("SET another value");
    assertTrue(reply.startsWith("-OOM"), reply);
  }

  @Test
  void writesGetOomIfOnlyHashFieldsExpire() {
    start(1, 12, config -> config.with(NodeConfig.MEMORY_POLICY, EvictionPolicy.VOLATILE_LRU));
    List<String> writes =
        IntStream.rangeClosed(1, 12).mapToObj(group -> "DEL " + key(group)).toList();

    for (int group = 1; group <= 12; group++) {
      check("HSETEX " + key(group) + " EX 3600 FIELDS 1 field " + VALUE.repeat(30), ":1");
    }
    pass(SECOND);
    check("CONFIG SET maxmemory " + usedMemory() / 2, "+OK");
    pass(SECOND);
    writes.forEach(this::call); // These keep the groups from hibernating.
    pass(200 * MILLI);
    Supplier<String> reply = ask(router(2), "SET another value", null);
    pass(200 * MILLI);
    assertTrue(String.valueOf(reply.get()).startsWith("-OOM"), reply.get());
    check("DBSIZE", ":12");
  }

  /**
   * A transaction locks a key that eviction would choose, and may itself be waiting for eviction to
   * free memory.
   */
  @Test
  void aLockedKeyDoesNotStopEviction() {
    start(
        1,
        config ->
            config
                .with(NodeConfig.MEMORY_POLICY, EvictionPolicy.VOLATILE_TTL)
                .with(NodeConfig.CLUSTER_REPLICAS, 1));
    String locked = key(1);
    check("SET " + locked + " " + VALUE.repeat(100) + " EX 100", "+OK");
    ask(router(1), "DEL " + key(1) + "; DEL " + key(2), ":0");
    judge();
    String other = key(1);
    check("SET " + other + " " + VALUE.repeat(100) + " EX 3600", "+OK");
    delay(leader(2), router(1), 4 * SECOND);
    ask(router(1), "MSET " + locked + " v " + key(2) + " v", "+OK");
    pass(100 * MILLI);
    check("CONFIG SET maxmemory 150000", "+OK");
    pass(2 * SECOND);
    check("EXISTS " + other, ":0");
    judge();
  }

  /**
   * A transaction locks all keys, so eviction cannot continue until the transaction commits. Before
   * the commit, the router sends a write that waits for eviction. The commit must not wait behind
   * that write.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aLockOfAllKeysEndsAlthoughEvictionIsBehind(int lanes) {
    start(
        1,
        config ->
            config
                .with(NodeConfig.MEMORY_POLICY, EvictionPolicy.ALLKEYS_LRU)
                .with(NodeConfig.LANES, lanes));
    work(20, "");
    ask(router(1), "DEL " + key(1) + "; DEL " + key(2), ":0");
    judge();
    pass(SECOND);
    long limit = usedMemory() - 3 * 200_000;

    world.nodes().forEach(node -> delay(node, router(1), 600 * MILLI));
    ask(router(1), "SWAPDB 1 2", "+OK");
    pass(50 * MILLI);
    check("CONFIG SET maxmemory " + limit, "+OK");
    pass(400 * MILLI);
    ask(router(1), "SET " + key(1) + " v", "+OK");
    ask(router(1), "SET " + key(2) + " v", "+OK");
    judge();

    await("the eviction", () -> usedMemory() <= limit);
  }

  @Test
  void writesGoOnWhileOnlyAnotherNodeLeadsKeysThatMayBeEvicted() {
    start(EvictionPolicy.VOLATILE_LRU);
    work(20, " EX 3600");
    pass(SECOND);
    check("CONFIG SET maxmemory " + usedMemory(), "+OK");
    for (int i = 0; i < 60; i++) {
      check("SET lasting" + i + " " + VALUE, "+OK");
    }
    pass(2 * SECOND);
    check("EXISTS " + HOT_KEYS, ":" + HOT);
    assertTrue(Long.parseLong(call("DBSIZE").substring(1)) < HOT + cold + 60);
  }
}
