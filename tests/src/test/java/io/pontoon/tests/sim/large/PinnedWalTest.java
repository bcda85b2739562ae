package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.SimProcess;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A group cannot take a snapshot while a long script runs. That must not stop its nodes from
 * deleting old WAL segments.
 */
@Tag("integration")
final class PinnedWalTest extends LongScriptScenario {
  private static final long BOUND = 2L << 20;
  private static final String VALUE = "v".repeat(100_000);
  private static final int GROUPS = 5;
  private static final String COUNT =
      "redis.call('set', KEYS[1], 0) for i = 1, ARGV[1] + 0 do redis.call('incr', KEYS[1])"
          + " for j = 1, 300 do end end return 1";

  private void begin(int groups) {
    start(
        1,
        groups,
        config ->
            config
                .with(NodeConfig.CLUSTER_REPLICAS, 3)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 256L << 10)
                .with(NodeConfig.WAL_BYTES_MAX, BOUND)
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 64L << 20)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20));
  }

  @Test
  void aGroupThatLosesItsMajorityDuringAScriptReleasesTheWal() {
    nodeCount = 5;
    begin(GROUPS);
    int other =
        IntStream.rangeClosed(2, GROUPS)
            .filter(g -> shared(g).size() == 1)
            .findFirst()
            .orElseThrow();
    SimNode survivor = shared(other).getFirst();
    List<SimNode> lost = hosts(1).stream().filter(node -> !node.equals(survivor)).toList();
    String counter = key(1);
    check("SET " + counter + " before", "+OK");
    Supplier<String> script = ask(router(1), eval(COUNT, "1 " + counter + " 40000"), null);
    await("the script everywhere", () -> openReplicas() == 3);
    lost.forEach(this::powerOff);

    overwrite(key(other), List.of(survivor));
    assertTrue(isOpen(1));

    // The surviving node restarts from its snapshot, and must finish the script like the others.
    survivor.restartWith(config -> config);
    pass(SECOND);
    assertTrue(isOpen(1));
    lost.forEach(SimNode::start);
    await("the end of the script", () -> !isOpen(1) && script.get() != null);
    check("GET " + counter, ":1".equals(script.get()) ? "$40000" : "$before");
    replicasAreAlike();
  }

  @Test
  void aScriptThatKeepsRunningReleasesTheWalAndAnAbsentFollowerCatchesUp() {
    begin(1);
    SimNode absent =
        hosts(1).stream().filter(node -> !node.equals(leader(1))).findFirst().orElseThrow();
    powerOff(absent);
    Supplier<String> script = ask(router(1), eval(COUNT, "1 counter 90000"), null);
    awaitOpen(1);

    overwrite("other", world.nodes().stream().filter(SimNode::isUp).toList());
    absent.start();
    while (openReplicas() < 3) {
      assertTrue(isOpen(1), "the script has ended before the follower had its snapshot");
      pause(30 * MILLI);
    }
    while (script.get() == null) {
      pass(100 * MILLI);
    }
    assertEquals(":1", script.get());
    check("GET counter", "$90000");
    replicasAreAlike();
  }

  private long openReplicas() {
    return world.watch().replicasOf(1).stream()
        .filter(each -> !each.machine().maySnapshot())
        .count();
  }

  private List<SimNode> hosts(int group) {
    return world.nodes().stream()
        .filter(node -> world.watch().map().group(group).replicaOn(node.id()) != null)
        .toList();
  }

  /** The nodes that this group shares with group 1. */
  private List<SimNode> shared(int group) {
    return hosts(group).stream().filter(hosts(1)::contains).toList();
  }

  /**
   * Lets time pass with a delay between the script's router and the nodes. The delay lets even a
   * script with few slices run for all that time.
   */
  private void pause(long nanos) {
    world.nodes().forEach(node -> delay(router(1), node, 500 * MILLI));
    pass(nanos);
  }

  private void powerOff(SimNode node) {
    node.downFor(3_600 * SECOND);
    node.die(SimProcess.End.POWER_CUT);
  }

  /**
   * Writes four times {@code BOUND} bytes, and checks that the WALs of these nodes stay within
   * twice {@code BOUND}.
   */
  private void overwrite(String key, List<SimNode> nodes) {
    pause(400 * MILLI);
    for (int i = 0; i < 4 * BOUND / VALUE.length(); i++) {
      check("SET " + key + " " + VALUE, "+OK");
      pause(30 * MILLI);
    }
    for (SimNode node : nodes) {
      long bytes = node.core().wal().status().bytes();
      assertTrue(bytes <= 2 * BOUND, node + " has a WAL of " + bytes + " bytes");
    }
  }
}
