package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.sim.base.Bursts;
import org.junit.jupiter.api.Test;

class BurstsTest {
  private static final long MILLI = 1_000_000;

  private final Bursts bursts = new Bursts();

  private long pauseAfter(int replies, long millis) {
    for (int i = 0; i < replies; i++) {
      bursts.replied(millis * MILLI);
    }
    return bursts.pause(millis * MILLI) / MILLI;
  }

  @Test
  void aShortWorldIsNeverSlowed() {
    assertEquals(0, pauseAfter(50_000, 9_000));
    assertEquals(0, pauseAfter(1, 10_100));
  }

  @Test
  void clientsPauseUntilTheNextSecondAndMakeUpForAnOutage() {
    assertEquals(0, pauseAfter(2_000, 10_200));
    assertEquals(700, pauseAfter(1, 10_300));
    assertEquals(0, pauseAfter(18_000, 20_500));
  }
}
