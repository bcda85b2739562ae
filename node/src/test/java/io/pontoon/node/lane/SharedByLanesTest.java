package io.pontoon.node.lane;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.pontoon.common.config.choice.EvictionPolicy;
import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.lane.capacity.MemoryLimit;
import io.pontoon.node.lane.wire.TransferLimit;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the state that all lanes of a node share, with a delayed lane and with concurrent lanes.
 */
class SharedByLanesTest {
  private static final long MILLI = 1_000_000;
  private static final long WALL_AT_START = 1_790_000_000_000L;

  /** A clock that simulates a stall of the calling thread before each reading of the wall clock. */
  private static final class StallingClock implements Clock {
    long nanos;
    long stallNanos;

    @Override
    public long monotonicNanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      nanos += stallNanos;
      return WALL_AT_START + nanos / MILLI;
    }
  }

  private final StallingClock clock = new StallingClock();
  private final NodeHeartbeat heartbeat =
      new NodeHeartbeat(
          1,
          new NodeHeartbeat.Settings(100 * MILLI, 300 * MILLI, 200 * MILLI, 10, 1),
          clock,
          UnpooledByteBufAllocator.DEFAULT,
          null,
          null,
          new Metrics(MetricName.Of.NODE, "1"));

  @Test
  void aStallAfterTheTickReadItsTimeDoesNotMoveTheExpiryClock() {
    clock.nanos = 5_000 * MILLI;
    heartbeat.tick(0);
    assertExpiryClockIsRight();
  }

  @Test
  void aStallBetweenTheReadingsOfBothClocksDoesNotMoveTheExpiryClock() {
    clock.stallNanos = 5_000 * MILLI;
    heartbeat.tick(0);
    assertExpiryClockIsRight();
  }

  private void assertExpiryClockIsRight() {
    assertEquals(WALL_AT_START + 5_000, heartbeat.time().millis(clock.nanos));
    assertEquals(0, heartbeat.time().wallAhead());
  }

  @Test
  void aLateLaneDoesNotBringBackAnEarlierMemoryLimit() {
    ClusterMap first = Bootstrap.map("lanes", List.of(new NodeInfo(1, "a", 7001, "")), 2, 1, 4);
    ClusterMap lowered = withMaxmemory(first, "1000");
    ClusterMap raised = withMaxmemory(lowered, "9000");
    MemoryLimit limit = new MemoryLimit(1, 0, EvictionPolicy.NOEVICTION, 5);
    limit.configure(raised);
    limit.configure(lowered);
    assertEquals(9000, limit.max());
  }

  private static ClusterMap withMaxmemory(ClusterMap map, String bytes) {
    MapChange change =
        new MapChange.Configured(
            map.settings().revision(), new TreeMap<>(Map.of("maxmemory", bytes)));
    return MapChange.applyAll(map, List.of(change));
  }

  @Test
  void lanesGetExactlyTheTransfersThatAreAllowed() {
    TransferLimit limit = new TransferLimit(10_000);
    assertEquals(10_000, IntStream.range(0, 40_000).parallel().filter(i -> limit.takeIn()).count());
  }
}
