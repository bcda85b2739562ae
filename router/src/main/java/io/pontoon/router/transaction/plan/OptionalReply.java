package io.pontoon.router.transaction.plan;

import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The sink of a trial whose calls a script may never make. A group that fails or is late must not
 * stop such a script, so it then goes on without the reply.
 */
@NullMarked
final class OptionalReply implements ReplySink {
  private record Waiting(ReplySink sink, Runnable without) {}

  /** Null once the script has gone on, so that a timer does not keep its attempt on the heap. */
  private @Nullable Waiting waiting;

  OptionalReply(ReplySink sink, Runnable without) {
    waiting = new Waiting(sink, without);
  }

  /** Goes on without the reply, unless that has arrived. */
  void abandon() {
    Waiting once = waiting;
    waiting = null;
    if (once != null) {
      once.without.run();
    }
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    Waiting once = waiting;
    waiting = null;
    if (once != null) {
      once.sink.onReply(from, offset, length);
    }
  }

  @Override
  public void onError(Failure failure) {
    abandon();
  }

  @Override
  public Timing timing() {
    return waiting == null ? Timing.NONE : waiting.sink.timing();
  }

  @Override
  public ReplyConsumer consumer() {
    return waiting == null ? ReplyConsumer.IN_PLACE : waiting.sink.consumer();
  }

  @Override
  public boolean isForClient() {
    return false;
  }
}
