package io.pontoon.tests.sim;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.router.cluster.group.GroupLink;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * When routers first sent each reserved batch. A batch with an unknown outcome is resent long after
 * its deadline, so the time of its log entry does not tell which faults it has met.
 */
@NullMarked
final class ReservedBatches {
  /** Identifies a batch across its transmissions. */
  record Id(long session, long seq) {}

  private final Map<Id, Long> firstSent = new HashMap<>();
  private final ClientBatch batch = new ClientBatch();

  /** Takes the body of a frame with commands. */
  void sent(ByteBuf body, long now) {
    while (batch.next(body)) {
      if (batch.seq() > 0 && GroupLink.isOfReservedRuns(batch.requestId())) {
        firstSent.putIfAbsent(new Id(batch.session(), batch.seq()), now);
      }
      body.skipBytes(batch.length());
    }
  }

  /** The time of the batch's first transmission, or {@code latest} if that is earlier. */
  long firstSent(Id id, long latest) {
    return Math.min(latest, firstSent.getOrDefault(id, latest));
  }
}
