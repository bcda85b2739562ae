package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.pontoon.common.protocol.ClientBatch;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/**
 * A batch may enter the log without its reservation only if it was sent in a joint round and its
 * deadline has passed.
 */
final class ReservedBatchesTest {
  private static final long RESERVED_REQUEST = 0x1000_0000_0001_0001L;

  @Test
  void aJointRoundEndsWithTheBatchesThatItsHeaderCounts() {
    ByteBuf frame = Unpooled.buffer();
    byte[] counts = ByteBuffer.allocate(2 * Integer.BYTES).putInt(0).putInt(1).array();
    ClientBatch.write(frame, 1, 1, 1, ClientBatch.JOINT, 0, 0, 0, counts, counts.length);
    for (long seq = 1; seq <= 2; seq++) {
      ClientBatch.write(frame, 1, RESERVED_REQUEST, 1, 7, seq, 0, 0, new byte[0], 0);
    }
    ReservedBatches batches = new ReservedBatches();

    batches.sent(frame, 100);

    assertTrue(batches.wasSentJointlyBefore(new ReservedBatches.Id(7, 1), 101));
    assertFalse(batches.wasSentJointlyBefore(new ReservedBatches.Id(7, 1), 100));
    assertFalse(batches.wasSentJointlyBefore(new ReservedBatches.Id(7, 2), 101));
  }
}
