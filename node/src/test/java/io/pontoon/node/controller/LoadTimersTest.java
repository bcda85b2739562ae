package io.pontoon.node.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.meta.FourNodes;
import io.pontoon.node.meta.MapChange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoadTimersTest {
  private static final long SECOND = 1_000_000_000;

  private final ClusterMap atRest = FourNodes.map(3, 3).next(77);
  private final LoadTimers timers = new LoadTimers(4_000);

  /** A cluster map that pins two slots together, while they are still in different groups. */
  private ClusterMap pinning() {
    int other =
        IntStream.range(1, 16_384)
            .filter(slot -> atRest.slots().of(slot) != atRest.slots().of(0))
            .findFirst()
            .orElseThrow();
    return MapChange.apply(atRest, new MapChange.Pin(0, List.of(0, other)));
  }

  @Test
  void aPinRestartsTheTimers() {
    timers.tick(atRest, 0);
    timers.tick(atRest, 10 * SECOND);
    assertEquals(10_000, timers.restMillis());
    timers.tick(pinning(), 11 * SECOND);
    assertEquals(0, timers.restMillis());
  }

  @Test
  void aStreamOfPinsDoesNotPreventBalancing() {
    ClusterMap pinning = pinning();
    long longestRest = 0;
    for (int second = 0; second < 30; second++) {
      timers.tick(second % 2 == 0 ? atRest : pinning, second * SECOND);
      longestRest = Math.max(longestRest, timers.restMillis());
    }
    assertTrue(longestRest >= 20_000, longestRest + " ms");
  }
}
