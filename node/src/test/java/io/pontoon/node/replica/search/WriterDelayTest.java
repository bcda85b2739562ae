package io.pontoon.node.replica.search;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class WriterDelayTest {
  private static final int OVER = WriterDelay.PENDING_MAX + 500;

  private final WriterDelay delay = new WriterDelay();

  @Test
  void anEntryWaitsUntilTheVectorsOfTheLastAreLinked() {
    delay.measured(WriterDelay.PENDING_MAX, 768);
    assertFalse(delay.delays(4000, 1));
    delay.measured(OVER, 768);
    delay.proposed(4000, 1);
    delay.measured(OVER + 10, 768);
    assertTrue(delay.delays(4000, 2));
    delay.measured(OVER, 768);
    assertFalse(delay.delays(4000, 3));
  }

  @Test
  void aSmallEntryDoesNotWaitAndNoneWaitsLong() {
    delay.measured(OVER, 768);
    assertFalse(delay.delays(100, 1));
    delay.proposed(100, 1);
    assertTrue(delay.delays(4000, 2));
    assertFalse(delay.delays(4000, WriterDelay.DELAY_NANOS_MAX));
  }
}
