package io.pontoon.router.request.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PipelineLimitTest {
  private static final int MOST = 10_000;

  private final PipelineLimit limit = new PipelineLimit(MOST);

  /** So many commands, each of which takes a group this long, as many at once as may be. */
  private void answered(int commands, long nanosEach) {
    for (int i = 0; i < commands; i++) {
      int ahead = limit.commands();
      assertTrue(limit.isReached(ahead) && !limit.isReached(ahead - 1));
      limit.replied(5);
      limit.took(ahead * nanosEach, ahead);
    }
  }

  @Test
  void quickCommandsFillTheWholePipeline() {
    answered(200, 5_000);
    assertEquals(MOST, limit.commands());
  }

  @Test
  void commandsThatTakeLongAreAnsweredWithinASecondOrSo() {
    answered(200, 1_000_000);
    assertTrue(limit.commands() > 800 && limit.commands() < 1_200, "at once: " + limit.commands());
    answered(200, 500_000_000);
    assertEquals(16, limit.commands());
    answered(400, 5_000);
    assertEquals(MOST, limit.commands(), "it may grow again");
  }
}
