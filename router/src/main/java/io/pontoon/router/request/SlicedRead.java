package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySource;
import io.pontoon.router.cluster.reply.Timing;
import org.jspecify.annotations.NullMarked;

/**
 * Receives the replies to a read that may run in slices. Its first slice travels with other reads.
 * While the read is unfinished, it is resent to the same replica in a separate batch. Each slice
 * has a deadline of its own.
 */
@NullMarked
final class SlicedRead implements ReplySink {
  static final int FIRST_FLAGS = CommandCodec.SLICED | CommandCodec.DEFERRABLE;

  /** The most slices of one read. Each takes about two milliseconds. */
  private static final int SLICES_MAX = 10_000;

  private static final Failure TOO_LONG =
      Failure.of(
          "ERR the search has not ended within "
              + SLICES_MAX
              + " slices; simplify its filter, or bound it with FILTER-EF; not executed");

  private final ClientSession session;
  private final int firstGroup;
  private final CommandSpec spec;
  private final Args args;
  private final int flags;
  private final ReplySink sink;
  private final long since;
  private int slices;

  /**
   * The group reports whether the read's keys have changed after the log index {@code since}; -1
   * asks for no such report.
   */
  SlicedRead(
      ClientSession session,
      int group,
      CommandSpec spec,
      Args args,
      int flags,
      ReplySink sink,
      long since) {
    this.session = session;
    this.firstGroup = group;
    this.spec = spec;
    this.args = args.copy();
    this.flags = flags | CommandCodec.SLICED;
    this.sink = sink;
    this.since = since;
    session.readsAgain();
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    if (isFinal(from, offset, length)) {
      sink.onReply(from, offset, length);
    }
  }

  @Override
  public void onUnchanged(byte[] from, int offset, int length, long moment) {
    if (isFinal(from, offset, length)) {
      sink.onUnchanged(from, offset, length, moment);
    }
  }

  /**
   * Passes on a result whose keys have changed. The sink is told of the change only for the first
   * slice. A later slice was not read together with the original batch, so the sink gets its result
   * as a plain reply.
   */
  @Override
  public void onChanged(byte[] from, int offset, int length, long moment) {
    if (slices > 0) {
      onReply(from, offset, length);
    } else if (isFinal(from, offset, length)) {
      sink.onChanged(from, offset, length, moment);
    }
  }

  /**
   * Returns whether this reply is the read's final result. If it is not, requests the next slice.
   */
  private boolean isFinal(byte[] from, int offset, int length) {
    if (!(Signal.of(from, offset, length) instanceof Signal.NotTried)) {
      return true;
    }
    ReplySource source = session.clusterClient().replySource();
    int group = source.group(); // The slot may have moved.
    long marked = group == firstGroup ? since : -1;
    if (++slices > SLICES_MAX) {
      sink.onError(TOO_LONG);
    } else if (!session.readAlone(group, source.node(), spec, args, this, flags, marked)) {
      sink.onError(Failure.busy(group));
    }
    return false;
  }

  @Override
  public void onError(Failure failure) {
    sink.onError(failure);
  }

  @Override
  public void onMoved() {
    sink.onMoved();
  }

  @Override
  public Timing timing() {
    return sink.timing();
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
