package io.pontoon.router.transaction.backup;

import io.pontoon.common.command.wire.Refusal;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Receives a group's answer to a backup's command. A redirect counts as an answer. */
@NullMarked
abstract class GroupAnswer implements ReplySink {
  abstract void replied(byte[] reply);

  abstract void failed(String error);

  @Override
  public final void onReply(byte[] from, int offset, int length) {
    replied(Arrays.copyOfRange(from, offset, offset + length));
  }

  @Override
  public final void onError(Failure failure) {
    failed(failure.text());
  }

  @Override
  public final void onMoved() {
    replied(Refusal.MOVED.reply());
  }
}
