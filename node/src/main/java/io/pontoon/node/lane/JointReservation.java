package io.pontoon.node.lane;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReserveRequest;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.lane.wire.ReplyOutbox;
import io.pontoon.node.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the keys of a {@link ClientBatch#JOINT} round in all its groups, or in none. Nothing
 * else runs on the lane before the round's batches are read, so the router need not wait for a
 * grant. Owned by the lane's thread.
 */
@NullMarked
final class JointReservation {
  private record Granted(Replica replica, ReserveRequest request) {}

  private final Lane lane;
  private final IntFunction<@Nullable Replica> serving;
  private final ClientBatch part = new ClientBatch();

  JointReservation(Lane lane, IntFunction<@Nullable Replica> serving) {
    this.lane = lane;
    this.serving = serving;
  }

  /**
   * Reads a joint round's header and reservations, and tries to reserve all its keys. On success
   * the round's batches stay in {@code body} for the caller; otherwise they are skipped and the
   * round is refused.
   *
   * @throws IllegalArgumentException when the round is damaged
   */
  void take(ClientBatch header, ByteBuf body, ReplyOutbox.Router router) {
    if (header.length() != 2 * Integer.BYTES) {
      throw new IllegalArgumentException(
          "damaged batch: a joint header of " + header.length() + " bytes");
    }
    int reservations = body.readInt();
    int batches = body.readInt();
    boolean isTaken = header.acked() == 0 || header.acked() == router.jointRound();
    List<Granted> granted = new ArrayList<>();
    for (int i = 0; i < reservations; i++) {
      next(body);
      ReserveRequest request = ReserveRequest.read(body, part.length(), Slots.COUNT);
      isTaken = isTaken && reserve(request, granted);
    }
    if (isTaken) {
      router.tookJointRound(header.requestId());
    } else {
      granted.forEach(each -> each.replica.runs().cancel(each.request));
      for (int i = 0; i < batches; i++) {
        next(body);
        body.skipBytes(part.length());
      }
      router.refuse(header.group(), header.requestId());
    }
  }

  private void next(ByteBuf body) {
    if (!part.next(body)) {
      throw new IllegalArgumentException("damaged frame: a joint round ends early");
    }
  }

  private boolean reserve(ReserveRequest request, List<Granted> granted) {
    Replica replica = serving.apply(part.group());
    if (replica == null) {
      return false;
    }
    lane.prepare(replica);
    granted.add(new Granted(replica, request));
    return replica.runs().reserveAll(request, part.epoch());
  }
}
