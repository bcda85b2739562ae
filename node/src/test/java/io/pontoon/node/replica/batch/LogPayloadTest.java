package io.pontoon.node.replica.batch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LogPayloadTest {
  /** A buffer that stayed large would count against the node's budget, and batches would wait. */
  @Test
  void aBuilderShrinksAroundTheSectionsThatItHolds() {
    byte[] small = {1, 2, 3};
    LogPayload.Builder grown = new LogPayload.Builder();
    grown.addSlot(new byte[200_000]);
    grown.take(false, 1, 1);
    grown.addSlot(small);
    grown.shrink();
    assertEquals(0, grown.grownBytes());

    LogPayload.Builder fresh = new LogPayload.Builder();
    fresh.addSlot(small);
    assertArrayEquals(fresh.take(false, 2, 2), grown.take(false, 2, 2));
  }
}
