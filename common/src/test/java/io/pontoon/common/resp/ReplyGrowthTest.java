package io.pontoon.common.resp;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReplyGrowthTest {
  private static final int LIMIT = 4 << 20;

  @ParameterizedTest
  @ValueSource(ints = {1_000, 65_000, 125_000, 500_000})
  void aGrowingReplyNeedsAtMostOneAndAHalfTimesItsLimit(int elementBytes) {
    RespWriter reply = new RespWriter(64);
    reply.expectAtMost(LIMIT);
    while (reply.length() + elementBytes + 32 <= LIMIT) {
      byte[] before = reply.array();
      reply.bulkSpace(elementBytes);
      int both = reply.array().length + (reply.array().length > before.length ? before.length : 0);
      assertTrue(both <= LIMIT * 3L / 2, both + " bytes");
    }
  }
}
