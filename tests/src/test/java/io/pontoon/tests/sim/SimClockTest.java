package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class SimClockTest extends Scenario {
  /**
   * A slow thread reads the clock at a time that the simulation has not reached yet, so a change of
   * rate may take effect only after that reading.
   */
  @Test
  void twoChangesOfRateLeaveTheReadingsBeforeThemUnchanged() {
    start(1);
    SimClock clock = new SimClock(world, 1, 0, 0);
    SimThread slow = world.nodes().getFirst().processRun().thread("slow");
    slow.execute(
        () -> {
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
