package io.pontoon.node.replica.batch;

import io.pontoon.common.protocol.ReplyBatch.Status;
import java.util.ArrayList;
import java.util.List;

/**
 * Replies to reads of level ALL that were executed but must not be sent yet: they show a state that
 * some voter may not have.
 */
public final class DelayedReplies {
  private record Held(BatchOrigin origin, BatchReply reply) {}

  private final List<Held> held = new ArrayList<>();
  private final long ticket;
  private final long index;
  private long bytes;

  /**
   * @param index of the state that the replies show
   */
  public DelayedReplies(long ticket, long index) {
    this.ticket = ticket;
    this.index = index;
  }

  public long ticket() {
    return ticket;
  }

  public long index() {
    return index;
  }

  public long bytes() {
    return bytes;
  }

  /** Returns an origin that holds back the batch's reply here. */
  public BatchOrigin hold(BatchOrigin batchOrigin) {
    return batchOrigin.to(
        new BatchReply.Sink() {
          @Override
          public void reply(BatchReply reply) {
            bytes += reply.length();
            held.add(new Held(batchOrigin, reply.copy()));
          }

          @Override
          public int inlineRoom() {
            return Math.clamp(batchOrigin.sink().inlineRoom() - bytes, 0, Integer.MAX_VALUE);
          }
        });
  }

  /** Sends the replies. */
  public void send() {
    held.forEach(each -> each.origin.sink().reply(each.reply));
  }

  public void refuse(Status status, int hint) {
    held.forEach(each -> each.origin.reply(status, hint));
  }
}
