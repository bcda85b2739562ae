package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class SimClockTest extends Scenario {
  /**
   * A slow thread runs ahead of the simulation, and reads the clock at a future time. A later
   * change of the clock's rate must not alter that reading, so it takes effect only after that
   * time.
   */
  @Test
  void twoChangesOfRateLeaveTheReadingsBeforeThemUnchanged() {
    start(1);
    SimClock clock = new SimClock(world, 1, 0, 0);
    SimThread slow = world.nodes().getFirst().processRun().thread("slow");
    slow.execute(() -> {
      world.spend(SECOND);
      assertTrue(clock.monotonicNanos() >= SECOND);
    });
    pass(100 * MILLI);
    long before = clock.monotonicNanos();

    clock.rate(1.1);
    clock.rate(1);

    assertEquals(before, clock.monotonicNanos());
  }
}
