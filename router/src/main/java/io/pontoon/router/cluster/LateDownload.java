package io.pontoon.router.cluster;

import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LateReplies;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import org.jspecify.annotations.NullMarked;

/** Receives the fetched reply of a command that has waited at its group. */
@NullMarked
record LateDownload(LateReplies receiver, int group, long id, int bytes) implements ReplySink {
  @Override
  public void onReply(byte[] from, int offset, int length) {
    receiver.onLate(group, id, from, offset, length);
  }

  /** The group keeps the reply until it is acknowledged, so only one that never fits is lost. */
  @Override
  public void onError(Failure failure) {
    if (failure.is(Failure.Kind.TOO_LARGE)) {
      byte[] error = Failure.replyLost(bytes).reply();
      onReply(error, 0, error.length);
    } else {
      receiver.askAgain(group);
    }
  }

  @Override
  public ReplyConsumer consumer() {
    return receiver.consumer(id);
  }
}
