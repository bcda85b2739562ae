package io.pontoon.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ProcessWaitTest {
  private int asked;

  @Test
  void progressExtendsTheWait() throws Exception {
    assertTrue(ProcessWait.whileProgressing(0, () -> asked + "%", () -> ++asked == 5));
  }

  @Test
  void theWaitEndsWhenProgressDoes() throws Exception {
    assertFalse(
        ProcessWait.whileProgressing(0, () -> Math.min(asked, 2) + "%", () -> ++asked == 5));
    assertEquals(3, asked);
  }
}
