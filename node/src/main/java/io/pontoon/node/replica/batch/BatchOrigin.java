package io.pontoon.node.replica.batch;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.protocol.BatchTimes;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;

/**
 * Where a batch came from, and so where its reply goes.
 *
 * @param position of the replica that replies
 * @param epoch of the map by which the batch was sent
 * @param strong whether it holds plain reads for the leader, which must not miss a reserved write
 * @param since the index after which changes of the keys that it reads are marked; -1 for none
 */
public record BatchOrigin(
    BatchReply.Sink sink,
    Position position,
    int group,
    long requestId,
    long epoch,
    boolean strong,
    long since) {
  private static final byte[] NOTHING = {};

  /** A replica's position at the time of a reply; see {@link BatchReply}. */
  public interface Position {
    long appliedIndex();

    int lagMillis();

    boolean leads();

    /** See {@link ReplyBatch#preferredBytes}. */
    default int preferredBytes() {
      return 0;
    }

    /** Whether this replica holds the lease and has applied all that is committed. */
    default boolean isCurrent() {
      return false;
    }
  }

  /** The same batch, with another sink for its reply. */
  BatchOrigin to(BatchReply.Sink other) {
    return new BatchOrigin(other, position, group, requestId, epoch, strong, since);
  }

  public void reply(Replies replies) {
    reply(
        Status.OK, -position.preferredBytes(), replies.count(), replies.array(), replies.length());
  }

  /** Answers a reservation with the accesses that it has left out. */
  public void reply(ByteWriter refused) {
    reply(Status.OK, 0, 0, refused.array(), refused.length());
  }

  /** Confirms the watches at these places of a batch that has been proposed. */
  public void logged(ByteWriter places) {
    reply(Status.LOGGED, 0, 0, places.array(), places.length());
  }

  /** Sends the replies to plain reads. */
  public void replyToReads(Replies replies) {
    int hint = 0;
    if (since >= 0) {
      hint =
          strong && position.isCurrent()
              ? ReplyBatch.MARKED_AND_CURRENT
              : ReplyBatch.CHANGES_MARKED;
    }
    reply(Status.OK, hint, replies.count(), replies.array(), replies.length());
  }

  /** Sends the status of a batch that has no replies. */
  public void reply(Status status, int hint) {
    reply(status, hint, 0, NOTHING, 0);
  }

  /** Sends replies that are late: those of earlier batches, each behind its command's id. */
  void late(Replies replies, long executionNanos) {
    int hint = BatchTimes.lateHint(executionNanos);
    reply(ReplyBatch.LATE, Status.OK, hint, replies.count(), replies.array(), replies.length());
  }

  /** Sends a {@code NoticeBatch} by the same connection. */
  void notices(ByteWriter batch) {
    reply(ReplyBatch.NOTICES, Status.OK, 0, 1, batch.array(), batch.length());
  }

  private void reply(Status status, int hint, int count, byte[] replies, int length) {
    reply(requestId, status, hint, count, replies, length);
  }

  private void reply(long request, Status status, int hint, int count, byte[] replies, int length) {
    sink.reply(
        new BatchReply(
            group,
            request,
            status,
            hint,
            position.appliedIndex(),
            position.lagMillis(),
            position.leads(),
            count,
            replies,
            length));
  }
}
