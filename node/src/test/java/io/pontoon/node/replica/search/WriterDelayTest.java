package io.pontoon.node.replica.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class WriterDelayTest {
  private static final long OVER = 2 * WriterDelay.PENDING_BYTES_MAX;
  private final WriterDelay delay = new WriterDelay();

  @Test
  void nothingWaitsWithinTheBounds() {
    delay.measured(WriterDelay.BACKLOG_BYTES_MAX, 0, WriterDelay.PENDING_BYTES_MAX, 1);
    assertFalse(delay.delays(true, 1));
    assertFalse(delay.defers(1 << 20, 1 << 20));
  }

  @Test
  void anEntryWaitsForTheWorkOfTheLastAndAPartOfTheExcess() {
    delay.measured(OVER, OVER, OVER, 1);
    delay.proposed(4000, 1);
    delay.measured(OVER - 2000, OVER, OVER, 2);
    assertTrue(delay.delays(false, 2));
    delay.measured(OVER, OVER, OVER - 2000, 2);
    assertTrue(delay.delays(false, 2));
    delay.measured(OVER - 2000, OVER, OVER - 2000, 3);
    assertFalse(delay.delays(false, 3));
  }

  @Test
  void theBoundIsTheLanesButOnlyGroupsWithABacklogWait() {
    delay.measured(0, OVER, 0, 1);
    assertFalse(delay.delays(false, 1));
    delay.measured(100, OVER, 0, 1);
    assertTrue(delay.delays(false, 1));
  }

  @Test
  void aSmallBatchIsNotDeferredAndNoEntryWaitsLong() {
    delay.measured(0, 0, OVER, 1);
    assertFalse(delay.defers(1 << 20, 100));
    assertTrue(delay.defers(200_000, 200_000));
    assertFalse(delay.delays(true, WriterDelay.DELAY_NANOS_MAX));
  }

  @Test
  void entriesAreSizedByTheTimeThatTheyTakeToIndex() {
    long now = 0;
    for (long nanosOfByte : new long[] {500, 1, 100}) {
      for (int entry = 0; entry < 10; entry++) {
        int bytes = Math.max(30_000, delay.batchBytes());
        delay.proposed(bytes, now);
        delay.measured(bytes, OVER, 0, now);
        now += bytes * nanosOfByte;
        delay.measured(0, 0, 0, now);
      }
      assertEquals(Math.min(1 << 20, 20_000_000 / nanosOfByte), delay.batchBytes());
    }
    delay.measured(0, 0, 0, now + 1_000_000_000);
    assertEquals(0, delay.batchBytes());
  }
}
