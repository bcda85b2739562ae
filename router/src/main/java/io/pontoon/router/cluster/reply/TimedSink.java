package io.pontoon.router.cluster.reply;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** See {@link Timing#timed}. */
@NullMarked
record TimedSink(ReplySink sink, Timing timing) implements ReplySink {
  @Override
  public void onReply(byte[] from, int offset, int length) {
    timing.execute(() -> sink.onReply(from, offset, length));
  }

  @Override
  public void onUnchanged(byte[] from, int offset, int length, long moment) {
    timing.execute(() -> sink.onUnchanged(from, offset, length, moment));
  }

  @Override
  public void onChanged(byte[] from, int offset, int length, long moment) {
    timing.execute(() -> sink.onChanged(from, offset, length, moment));
  }

  @Override
  public void onError(Failure failure) {
    sink.onError(failure);
  }

  @Override
  public @Nullable ReplySink onOverdue(Failure failure) {
    return sink.onOverdue(failure);
  }

  @Override
  public void onMoved() {
    sink.onMoved();
  }

  @Override
  public boolean isCancelled() {
    return sink.isCancelled();
  }

  @Override
  public void onPieceStored() {
    sink.onPieceStored();
  }

  @Override
  public ReplyConsumer consumer() {
    return sink.consumer();
  }

  @Override
  public boolean isForClient() {
    return sink.isForClient();
  }
}
