package io.pontoon.router.cluster.reply;

import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;

/**
 * A node's reply to one batch.
 *
 * @param requestId of the transmission that it replies to
 * @param leaderHint the node that leads the group, or that is missing; 0 when unknown
 * @param index up to which the node has applied the log
 * @param lagMillis how old the node's state may be; negative when unknown
 * @param count of commands that have a reply, the first ones of the batch
 * @param bytes for each of them a length and the reply, from {@code offset} on; valid until the
 *     loop's tick ends
 * @param moment a number that the loop's replies share exactly if they show the same moment; 0 if
 *     that is not known. Replies that arrive later have higher numbers
 */
public record GroupReply(
    long requestId,
    Status status,
    int leaderHint,
    long index,
    int lagMillis,
    int count,
    byte[] bytes,
    int offset,
    int length,
    long moment) {
  /** {@code frame}: a positive number that only the replies of one frame share. */
  public static GroupReply of(ReplyBatch batch, byte[] bytes, int offset, int length, long frame) {
    return new GroupReply(
        batch.requestId(),
        batch.status(),
        batch.leaderHint(),
        batch.index(),
        batch.lagMillis(),
        batch.count(),
        bytes,
        offset,
        length,
        batch.leaderHint() == ReplyBatch.MARKED_AND_CURRENT ? frame : 0);
  }
}
