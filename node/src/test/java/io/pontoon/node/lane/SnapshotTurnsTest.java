package io.pontoon.node.lane;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.lane.wire.SnapshotRateLimiter;
import org.junit.jupiter.api.Test;

final class SnapshotTurnsTest {
  private final SnapshotRateLimiter limiter = new SnapshotRateLimiter(25);

  @Test
  void snapshotsThatAreAlwaysDueWriteAsMuchAsTheLog() {
    long written = 0;
    for (long logged = 0; logged < 10_000; logged += 10) {
      written += limiter.takeTurn(500, logged, false) ? 500 : 0;
    }

    assertEquals(10_000, written);
  }

  @Test
  void aRequiredSnapshotBeginsAtOnceAndDelaysTheOthers() {
    assertTrue(limiter.takeTurn(500, 0, false));
    assertTrue(limiter.takeTurn(500, 0, true));

    assertFalse(limiter.takeTurn(500, 999, false));
    assertTrue(limiter.takeTurn(500, 1_000, false));
  }
}
