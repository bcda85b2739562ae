package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.protocol.ClientBatch;
import org.junit.jupiter.api.Test;

final class ReservedBatchesTest {
  private static final long SESSION = 77;
  private static final long RESERVED_REQUEST = 0x1000_0000_0003_0001L;

  private final ReservedBatches batches = new ReservedBatches();

  private void send(long now, long... seqs) {
    ByteBuf body = Unpooled.buffer();
    for (long seq : seqs) {
      ClientBatch.write(body, 1, RESERVED_REQUEST, 1, SESSION, seq, 0, 1, new byte[8], 8);
    }
    batches.sent(body, now);
    body.release();
  }

  @Test
  void aResentBatchKeepsItsFirstTimeAndDoesNotPassItOn() {
    send(10, 1);
    send(900, 1, 2);
    assertEquals(10, batches.firstSent(new ReservedBatches.Id(SESSION, 1), 800));
    assertEquals(800, batches.firstSent(new ReservedBatches.Id(SESSION, 2), 800));
  }
}
