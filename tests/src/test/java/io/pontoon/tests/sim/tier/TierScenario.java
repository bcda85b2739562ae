package io.pontoon.tests.sim.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimNode;
import io.pontoon.tests.sim.TierAudit;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * A simulated cluster with tiering at the product's own thresholds. Its keys {@code k0, k1, …} take
 * five times {@code memory.max}, and no node may ever hold much more than that limit in memory.
 */
@NullMarked
abstract class TierScenario extends Scenario {
  static final long MEMORY_MAX = 2 << 20;
  static final long DATA_BYTES = 5 * MEMORY_MAX;
  static final int VALUE_BYTES = 4_000;
  static final int KEYS = (int) (DATA_BYTES / VALUE_BYTES);

  private static final int PIPELINE = 50;
  private static final double HOT_PART_MAX = 1.15;

  long seed = Long.getLong("sim.seed", 1);

  private long hotBytesPeak;

  final void startTiered(int groups) {
    startTiered(groups, config -> config);
  }

  final void startTiered(int groups, UnaryOperator<NodeConfig> settings) {
    start(
        seed,
        groups,
        config ->
            settings.apply(
                config
                    .with(NodeConfig.MEMORY_MAX, MEMORY_MAX)
                    .with(NodeConfig.TIERING_DATA_MAX, 3 * DATA_BYTES)
                    .with(NodeConfig.WAL_MAX_RECORD_BYTES, 2L << 20)
                    .with(NodeConfig.WAL_SEGMENT_BYTES, 1L << 20)
                    .with(NodeConfig.WAL_BYTES_MAX, 16L << 20)
                    .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 4L << 20)
                    .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                    .with(NodeConfig.RAFT_INFLIGHT_MAX, 16)
                    .with(NodeConfig.RAFT_LOG_BYTES_MAX, 4L << 20)
                    .with(NodeConfig.RAFT_CHECKSUM_EVERY, 2_000)));
    watchMemory();
  }

  private void watchMemory() {
    for (SimNode node : world.nodes()) {
      hotBytesPeak = Math.max(hotBytesPeak, usage(node).hotBytes());
    }
    world.after(MILLI, this::watchMemory);
  }

  final List<SimNode> tieredNodes() {
    return world.nodes().stream().filter(node -> node.tiering().tier() != null).toList();
  }

  static TierUsage usage(SimNode node) {
    return node.tiering().usage();
  }

  static boolean hasNoFiles(SimNode node) {
    return node.tiering().files().isEmpty();
  }

  final void restartWithoutTiering(SimNode node) {
    node.restartWith(
        config -> config.with(NodeConfig.MEMORY_MAX, 0L).with(NodeConfig.TIERING_DATA_MAX, 0L));
    await("the restart", () -> node.core() != null);
    pass(2 * SECOND);
  }

  static String value(int number) {
    return (number + "-").repeat(VALUE_BYTES / 2).substring(0, VALUE_BYTES);
  }

  static String eval(String script, String keysAndArguments) {
    return "EVAL " + script.replace(' ', '\t') + " " + keysAndArguments;
  }

  /** Sends one command for each number in pipelines, and returns all replies. */
  final List<String> callEach(int from, int to, IntFunction<String> command) {
    var client = client();
    List<String> replies =
        IntStream.iterate(from, first -> first < to, first -> first + PIPELINE)
            .mapToObj(first -> IntStream.range(first, Math.min(to, first + PIPELINE)))
            .map(numbers -> numbers.mapToObj(command).collect(Collectors.joining("; ")))
            .flatMap(line -> awaitAll(send(client, router(2), line)).stream())
            .toList();
    client.hangUp();
    return replies;
  }

  final List<String> awaitAll(List<Supplier<String>> replies) {
    await("replies", () -> replies.getLast().get() != null);
    return replies.stream().map(Supplier::get).toList();
  }

  final void checkEach(int from, int to, IntFunction<String> command, IntFunction<String> reply) {
    List<String> replies = callEach(from, to, command);
    for (int i = from; i < to; i++) {
      assertEquals(reply.apply(i), replies.get(i - from), "number " + i);
    }
  }

  final void write(int from, int to) {
    checkEach(from, to, i -> "SET k" + i + " " + value(i), _ -> "+OK");
  }

  final void read(int from, int to) {
    checkEach(from, to, i -> "GET k" + i, i -> "$" + value(i));
  }

  /** Writes all keys, and checks that most of them have gone cold. */
  final void fill() {
    write(0, KEYS);
    assertMostlyCold();
  }

  final void assertMostlyCold() {
    assertTrue(!tieredNodes().isEmpty(), "no node has tiering");
    for (SimNode node : tieredNodes()) {
      await("cold data on " + node, () -> usage(node).coldBytes() > 3 * MEMORY_MAX);
    }
  }

  /** Like {@link #await}, for what takes more than ten seconds. */
  final void awaitLong(String what, BooleanSupplier condition) {
    long deadline = world.time() + 120 * SECOND;
    while (!condition.getAsBoolean()) {
      assertTrue(world.time() < deadline, "no " + what);
      pass(100 * MILLI);
    }
  }

  static void assertStarts(String start, String reply) {
    assertEquals(start, reply.substring(0, Math.min(reply.length(), start.length())));
  }

  /** Compares the replicas, and checks each node's files, sums and peak of memory. */
  final void audit() {
    pass(2 * SECOND);
    world.watch().checkEqual();
    new TierAudit(world).check();
    assertTrue(hotBytesPeak <= HOT_PART_MAX * MEMORY_MAX, hotBytesPeak + " bytes were in memory");
  }
}
