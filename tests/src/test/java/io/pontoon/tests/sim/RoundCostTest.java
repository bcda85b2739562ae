package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what one round of commands from all callers of a shared connection costs three nodes, and
 * where its scripts are executed.
 */
@Tag("integration")
final class RoundCostTest extends Scenario {
  private static final int CALLERS = 40;
  private static final int ROUNDS = 20;
  private static final String COUNT = "return(redis.call('incr',KEYS[1]))";

  private long total(MetricName name) {
    return world.nodes().stream().mapToLong(node -> node.core().metrics().count(name, "")).sum();
  }

  private long syncs() {
    return world.nodes().stream().mapToLong(node -> node.timing().syncs()).sum();
  }

  private void rounds(SimClient client, String command) {
    String line =
        IntStream.range(0, CALLERS).mapToObj(command::formatted).collect(Collectors.joining("; "));
    for (int round = 0; round < ROUNDS; round++) {
      Supplier<String> last = ask(client, router(2), line, null, false);
      for (long end = world.time() + 10 * SECOND; last.get() == null; pass(MILLI / 10)) {
        assertTrue(world.time() < end, "no reply");
      }
      assertFalse(last.get().startsWith("-"), last.get());
    }
  }

  private SimClient pipelining() {
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    return client;
  }

  @ParameterizedTest
  @CsvSource({"1, AUTO, 1, 5, 3.5", "6, SPREAD, 6, 28, 3.5", "6, AUTO, 6, 28, 3.5"})
  void aRoundStaysWithinItsEntriesMessagesAndSyncs(
      int groups, LeaderPlacement leaders, double entriesMax, double messagesMax, double syncsMax) {
    start(
        1,
        groups,
        config ->
            config
                .with(NodeConfig.LANES, 1)
                .with(PlacementConfig.LEADERS, leaders)
                .with(NodeConfig.RAFT_BATCH_INTERVAL, 5)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 4L << 20)
                .with(NodeConfig.WAL_BYTES_MAX, 64L << 20)
                .with(NodeConfig.SNAPSHOT_AFTER_BYTES, 64L << 20)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 8L << 20));
    SimClient client = pipelining();
    rounds(client, "SET k%d v");
    long entries = -total(MetricName.PROPOSALS);
    long messages = -total(MetricName.MESSAGES);
    long syncs = -syncs();
    rounds(client, "SET k%d v");
    entries += total(MetricName.PROPOSALS);
    messages += total(MetricName.MESSAGES);
    syncs += syncs();
    String cost = "%d entries, %d messages, %d syncs".formatted(entries, messages, syncs);
    assertTrue(entries >= ROUNDS && entries <= entriesMax * ROUNDS, cost);
    assertTrue(messages <= messagesMax * ROUNDS, cost);
    assertTrue(syncs <= syncsMax * ROUNDS, cost);
  }

  @ParameterizedTest
  @CsvSource({"6, SPREAD", "12, AUTO"})
  void theCommitsOfASharedConnectionShareTheEntriesOfItsNextTransaction(
      int groups, LeaderPlacement leaders) {
    start(
        1,
        groups,
        config ->
            config
                .with(PlacementConfig.LEADERS, leaders)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 1L << 20));
    SimClient client = pipelining();
    rounds(client, "SET k%d v");
    long entries = 0;
    world.nodes().forEach(node -> delay(node, router(2), 50 * MILLI));
    Supplier<String> last = msets(client, CALLERS / 2);
    pass(20 * MILLI);
    // Send more commands while the first ones are in flight. From that overlap, the router learns
    // that several callers share the connection.
    msets(client, CALLERS / 2);
    for (int round = 0; round <= ROUNDS; round++) {
      for (long end = world.time() + 10 * SECOND; last.get() == null; pass(MILLI / 10)) {
        assertTrue(world.time() < end, "no reply");
      }
      assertEquals("+OK", last.get());
      entries = round == 0 ? -total(MetricName.PROPOSALS) : entries;
      pass(MILLI);
      last = msets(client, round == 0 ? CALLERS / 2 : CALLERS);
    }
    entries += total(MetricName.PROPOSALS);
    assertTrue(entries <= (groups + 1L) * ROUNDS, entries + " entries");

    pass(100 * MILLI);
    assertEquals("+OK", last.get());
    for (int group = 1; group <= groups; group++) {
      assertTrue(isUnlocked(group), "the last commit has not reached group " + group);
    }
  }

  /** Sends {@code count} MSETs, and returns the reply to the last. */
  private Supplier<String> msets(SimClient client, int count) {
    String line =
        IntStream.range(0, count)
            .mapToObj(i -> "MSET a" + i + " v b" + i + " v")
            .collect(Collectors.joining("; "));
    return send(client, router(2), line).getLast();
  }

  private boolean isUnlocked(int group) {
    return leader(group).core().lanes().of(group).replicas().find(group).machine()
            instanceof KeyspaceStateMachine machine
        && machine.transactions().locks().isIdle();
  }

  @Test
  void followersApplyMostScriptsAsEffectsAndKeepThemThroughAFailover() {
    start(1, 1, config -> config);
    rounds(pipelining(), "EVAL " + COUNT + " 1 k%d");
    pass(SECOND);
    long applied = total(MetricName.SCRIPT_EFFECTS);
    assertTrue(applied > 0.7 * 2 * CALLERS * ROUNDS, applied + " scripts were applied as effects");
    SimNode leader = leader(1);
    world.nodes().stream().filter(node -> node != leader).forEach(node -> separate(leader, node));
    pass(3 * SECOND);
    assertEquals("$" + ROUNDS, call("GET k7"));
  }

  @Test
  void aPopOverSeveralGroupsLeavesOutTheKeysBehindItsElement() {
    start(1, 3, config -> config);
    List<String> keys = List.of(key(1), key(2), key(3));
    String pop = "BLPOP " + String.join(" ", keys) + " 0";
    keys.forEach(key -> check("RPUSH " + key + " x", ":1"));
    List<Long> costs = new ArrayList<>();
    for (String key : keys) {
      pass(SECOND);
      long before = total(MetricName.PROPOSALS);
      check(pop, "[$" + key + ", $x]");
      pass(SECOND);
      costs.add(total(MetricName.PROPOSALS) - before);
    }
    assertEquals(1, costs.getFirst(), costs::toString);
    assertTrue(costs.get(1) < costs.get(2), costs::toString);
  }

  @Test
  void aPopWhoseKeyWasEmptiedTakesFromALaterOne() {
    start(1, 2, config -> config);
    String first = key(1);
    String second = key(2);
    check("RPUSH " + first + " x", ":1");
    check("RPUSH " + second + " y", ":1");
    delay(leader(1), router(1), 100 * MILLI);
    ask(router(1), "BLPOP " + first + " " + second + " 0.001", "[$" + second + ", $y]");
    pass(40 * MILLI);
    check("LPOP " + first, "$x");
    judge();
  }
}
