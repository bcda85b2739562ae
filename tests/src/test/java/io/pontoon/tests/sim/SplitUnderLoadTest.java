package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a split freezes many slots together, and not one after the other. A connection that
 * many callers share uses most slots, so it would wait for each of the freezes in turn.
 */
@Tag("integration")
final class SplitUnderLoadTest extends Scenario {
  private static final int CALLERS = 50;

  private static NodeConfig asInProduction(NodeConfig drawn) {
    return NodeConfig.defaults()
        .with(NodeConfig.CLUSTER_NODES, drawn.get(NodeConfig.CLUSTER_NODES))
        .with(NodeConfig.CLUSTER_SHARDS, 1)
        .with(NodeConfig.WAL_SEGMENT_BYTES, 4L << 20)
        .with(NodeConfig.WAL_MAX_RECORD_BYTES, 1L << 20)
        .with(NodeConfig.WAL_BYTES_MAX, 64L << 20)
        .with(NodeConfig.MEMORY_BUFFERS_MAX, 256L << 20)
        .with(PlacementConfig.LEADERS, LeaderPlacement.AUTO);
  }

  /** Returns the rounds of all callers that complete in {@code nanos} of simulated time. */
  private int rounds(SimClient client, long nanos) {
    int rounds = 0;
    for (long end = world.time() + nanos; world.time() < end; rounds++) {
      String line =
          IntStream.range(0, CALLERS)
              .mapToObj(_ -> "INCR k" + chance.below(10_000))
              .collect(Collectors.joining("; "));
      Supplier<String> last = ask(client, router(2), line, null, false);
      while (last.get() == null) {
        assertTrue(world.time() < end + 10 * SECOND, "no reply");
        pass(MILLI / 10);
      }
      assertFalse(last.get().startsWith("-"), last.get());
    }
    return rounds;
  }

  @Test
  void aSharedConnectionKeepsMostOfItsRateWhileItsGroupSplits() {
    start(1, 1, SplitUnderLoadTest::asInProduction);
    SimClient client = client();
    client.depth(Integer.MAX_VALUE);
    rounds(client, SECOND);
    int before = rounds(client, SECOND);
    check("REBALANCE START; SHARDS ADD 1", "+OK");
    rounds(client, SECOND);
    long epoch = world.watch().map().epoch();
    int during = rounds(client, 2 * SECOND) / 2;

    assertTrue(during >= 0.75 * before, during + " rounds a second, and " + before + " before");
    int moved = world.watch().map().slots().count(2);
    assertTrue(moved >= 600, moved + " slots have moved");
    long maps = world.watch().map().epoch() - epoch;
    assertTrue(maps <= 80, maps + " maps");
  }
}
