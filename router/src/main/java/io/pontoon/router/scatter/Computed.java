package io.pontoon.router.scatter;

import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import org.jspecify.annotations.NullMarked;

/**
 * Receives the reply that a group computes on gathered values. The values count as taken heap until
 * the group has answered, because the router keeps them to send them again.
 */
@NullMarked
final class Computed implements ReplySink, ReplyConsumer {
  private final LargeLimits limits;
  private final ReplySink sink;
  private long taken;

  Computed(LargeLimits limits, int valueBytes, ReplySink sink) {
    this.limits = limits;
    this.sink = sink;
    this.taken = valueBytes;
    limits.takeAnyway(taken);
  }

  private void giveBack() {
    limits.giveBack(taken);
    taken = 0;
  }

  @Override
  public ReplyConsumer consumer() {
    return this;
  }

  @Override
  public int copies(boolean isString) {
    return sink.consumer().copies(isString);
  }

  @Override
  public boolean isReady() {
    return sink.consumer().isReady();
  }

  @Override
  public boolean isBehind() {
    return sink.consumer().isBehind();
  }

  @Override
  public void onAnnounced(int bytes) {
    sink.consumer().onAnnounced(bytes);
  }

  @Override
  public void onHeldByNode() {
    giveBack();
  }

  @Override
  public Timing timing() {
    return sink.timing();
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    giveBack();
    sink.onReply(from, offset, length);
  }

  @Override
  public void onError(Failure failure) {
    giveBack();
    sink.onError(failure.withValues());
  }

  @Override
  public void onMoved() {
    giveBack();
    sink.onMoved();
  }
}
