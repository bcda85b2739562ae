package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.choice.EvictionPolicy;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Leaders ignore demands for eviction from before a raise of the limit, and only those. */
@Tag("integration")
final class RaisedLimitEvictionTest extends Scenario {
  private static final int LASTING_KEYS = 300;
  private static final int EXPIRING_KEYS = 1_500;
  private static final String VALUE = "v".repeat(1000);

  @ParameterizedTest
  @CsvSource({
    "1, maxmemory 1gb maxmemory-policy allkeys-random",
    "6, maxmemory 1gb maxmemory-policy allkeys-lru",
    "6, maxmemory 0 maxmemory-policy allkeys-random",
    "1, maxmemory 1gb",
    "6, maxmemory-policy noeviction"
  })
  void noKeyIsEvictedAfterTheReply(int groups, String change) {
    start(1, groups, config -> config);
    write("lasting", LASTING_KEYS, "");
    write("expiring", EXPIRING_KEYS, " EX 3600");
    String all = call("DBSIZE");
    check("CONFIG SET maxmemory 100kb maxmemory-policy volatile-lru", "+OK");
    await("an eviction", () -> !call("DBSIZE").equals(all));
    pass(150 * MILLI); // Heartbeats bring the followers' demands to the leaders.

    check("CONFIG SET " + change, "+OK");
    String left = call("DBSIZE");
    pass(3 * SECOND);

    assertNotEquals(":" + LASTING_KEYS, left, "the eviction ended before the change");
    assertEquals(left, call("DBSIZE"));
    check(
        IntStream.range(0, LASTING_KEYS)
            .mapToObj(i -> "lasting" + i)
            .collect(Collectors.joining(" ", "EXISTS ", "")),
        ":" + LASTING_KEYS);
  }

  /** A rolling change of {@code memory.policy} passes through this state. */
  @Test
  void aFollowerWithAnotherPolicyIsStillRelieved() {
    start(1, 1, config -> config.with(NodeConfig.MEMORY_POLICY, EvictionPolicy.ALLKEYS_LRU));
    SimNode leader = leader(1);
    SimNode follower = world.nodes().get(leader.id() % 3);
    follower.restartWith(config ->
        config
            .with(NodeConfig.MEMORY_MAX, 1L << 20)
            .with(NodeConfig.MEMORY_POLICY, EvictionPolicy.ALLKEYS_LFU));
    pass(5 * SECOND);
    write("key", 2_000, "");
    pass(5 * SECOND);

    assertEquals(leader, leader(1));
    int keys = Integer.parseInt(call("DBSIZE").substring(1));
    assertTrue(keys > 0 && keys * VALUE.length() < 1 << 20, keys + " keys");
  }

  private void write(String prefix, int keys, String options) {
    check(
        IntStream.range(0, keys)
            .mapToObj(i -> "SET " + prefix + i + " " + VALUE + options)
            .collect(Collectors.joining("; ")),
        "+OK");
  }
}
