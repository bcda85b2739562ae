package io.pontoon.tests.sim;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.router.cluster.group.GroupLink;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * When routers first sent each reserved batch. A batch with an unknown outcome is resent long after
 * its deadline, so the time of its log entry does not tell which faults have affected it.
 */
@NullMarked
final class ReservedBatches {
  /** Identifies a batch across its transmissions. */
  record Id(long session, long seq) {}

  private final Map<Id, Long> firstSent = new HashMap<>();
  private final Set<Id> joint = new HashSet<>();
  private final ClientBatch batch = new ClientBatch();

  /** Records the batches in the body of a frame with commands. */
  void sent(ByteBuf body, long now) {
    int leftOfRound = 0;
    while (batch.next(body)) {
      if (batch.seq() == 0 && batch.session() == ClientBatch.JOINT) {
        leftOfRound = body.getInt(body.readerIndex() + Integer.BYTES);
      } else if (batch.seq() > 0 && leftOfRound > 0) {
        leftOfRound--;
        joint.add(new Id(batch.session(), batch.seq()));
      }
      if (batch.seq() > 0 && GroupLink.isOfReservedRuns(batch.requestId())) {
        firstSent.putIfAbsent(new Id(batch.session(), batch.seq()), now);
      }
      body.skipBytes(batch.length());
    }
  }

  /** Whether the batch was first sent in a joint round, before this time. */
  boolean wasSentJointlyBefore(Id id, long time) {
    return joint.contains(id) && firstSent(id, time) < time;
  }

  /** The time of the batch's first transmission, or {@code latest} if that is earlier. */
  long firstSent(Id id, long latest) {
    return Math.min(latest, firstSent.getOrDefault(id, latest));
  }
}
