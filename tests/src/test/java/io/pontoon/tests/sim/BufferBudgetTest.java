package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.node.lane.Lane;
import io.pontoon.node.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests groups whose individual buffer limits add up to many times the budget of their nodes. */
@Tag("integration")
final class BufferBudgetTest extends Scenario {
  private static final int GROUPS = 16;
  private static final long BUDGET = 512 << 10;
  private static final String VALUE = "v".repeat(20_000);

  @BeforeEach
  void startCluster() {
    start(
        1,
        GROUPS,
        config ->
            config
                .with(NodeConfig.MEMORY_BUFFERS_MAX, BUDGET)
                .with(NodeConfig.WAL_SEGMENT_BYTES, 256L << 10)
                .with(NodeConfig.WAL_BYTES_MAX, 0L)
                .with(NodeConfig.RAFT_APPEND_BYTES_MAX, 64L << 10)
                .with(NodeConfig.RAFT_LOG_BYTES_MAX, 8L << 20));
  }

  /** Sums {@code bytes} over each node's replicas, and returns the largest sum. */
  private long most(ToLongFunction<Replica> bytes) {
    long most = 0;
    for (SimNode node : world.nodes()) {
      long sum = 0;
      for (Lane lane : node.core() == null ? List.<Lane>of() : node.core().lanes().all()) {
        for (int i = 0; i < lane.replicas().size(); i++) {
          sum += bytes.applyAsLong(lane.replicas().at(i));
        }
      }
      most = Math.max(most, sum);
    }
    return most;
  }

  @Test
  void logTailsStayWithinTheBudgetAndClientsGetNoError() {
    for (int round = 0; round < 6; round++) {
      for (int group = 1; group <= GROUPS; group++) {
        ask("SET " + key(group) + " " + VALUE, "+OK");
      }
      judge();
      long logs = most(replica -> replica.raftStatus().logBytes());
      assertTrue(logs <= BUDGET, logs + " bytes of log tails");
    }
    pass(SECOND);

    assertTrue(most(replica -> replica.heap().transientBytes()) <= BUDGET / 2);
    world.watch().checkEqual();
  }

  @Test
  void longKeptRepliesTakeNoHeap() {
    for (int group = 1; group <= GROUPS; group++) {
      String key = key(group);
      check("SET " + key + " " + VALUE, "+OK");
      assertTrue(call("GETDEL " + key).contains(VALUE));
    }

    assertTrue(most(replica -> replica.machine().heapBytes()) < 2L * VALUE.length());
    world.watch().checkEqual();
  }

  @Test
  void blockedCommandsAreRefusedAboveTheBudgetAndOtherCommandsAreNot() {
    String padding = "k".repeat(10_000);
    List<Supplier<String>> replies = new ArrayList<>();
    for (int i = 0; i < 5 * GROUPS; i++) {
      String key = "{" + key(1 + i % GROUPS) + "}" + padding;
      replies.add(ask(router(1), "BLPOP " + key + " 0", null));
      pass(50 * MILLI);
    }
    pass(SECOND);

    long state = most(replica -> replica.machine().heapBytes());
    assertTrue(state < BUDGET * 3 / 2, state + " bytes of blocked commands");
    assertEquals(
        List.of("-BUSY"),
        replies.stream()
            .map(Supplier::get)
            .filter(Objects::nonNull)
            .map(reply -> reply.split(" ", -1)[0])
            .distinct()
            .toList());
    check("SET " + key(1) + " " + VALUE, "+OK");
    world.watch().checkEqual();
  }
}
