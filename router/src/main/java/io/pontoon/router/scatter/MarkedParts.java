package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the parts of one read over several groups, and fails the read unless the replies form a
 * consistent snapshot. Each part names the highest log index of its group that the router knows. If
 * no key has changed after that index, all values existed together when the parts were sent. All
 * parts must be submitted in one call of the loop, so that none names an index that was learned
 * later.
 *
 * <p>Changed keys do not matter if one lane has served all parts in the same cycle.
 */
@NullMarked
public final class MarkedParts implements Submitter {
  private static final Failure CHANGED = Failure.of("TRYAGAIN a key changed during the read");

  private final Submitter session;
  private final Sender sender;
  private boolean hasReply;
  private boolean isChanged;
  private long moment;

  /**
   * Sends a read whose changed keys the group marks; the result is that of {@link
   * Submitter#submit}.
   */
  @FunctionalInterface
  public interface Sender {
    @Nullable String send(int group, CommandSpec spec, Args args, ReplySink sink);
  }

  public MarkedParts(Submitter session, Sender sender) {
    this.session = session;
    this.sender = sender;
  }

  /** Whether a key may have changed since the parts were sent. */
  public boolean isChanged() {
    return isChanged;
  }

  /**
   * The moment (see {@code GroupReply.moment}) that all replies so far have in common; 0 if there
   * is none.
   */
  public long moment() {
    return moment;
  }

  /** Whether the read has failed only because keys have changed or moved. */
  public static boolean mustRepeat(Failure failure) {
    return failure.equals(CHANGED) || failure.is(Failure.Kind.SLOTS_MOVED);
  }

  @Override
  public @Nullable String submit(
      int group, CommandSpec spec, Args args, ReplySink sink, int flags) {
    return sender.send(
        group,
        spec,
        args,
        new ReplySink() {
          @Override
          public ReplyConsumer consumer() {
            return sink.consumer();
          }

          @Override
          public void onUnchanged(byte[] from, int offset, int length, long shown) {
            moment = !hasReply || shown == moment ? shown : 0;
            hasReply = true;
            if (isChanged && moment == 0) {
              sink.onError(CHANGED);
            } else {
              sink.onReply(from, offset, length);
            }
          }

          @Override
          public void onChanged(byte[] from, int offset, int length, long shown) {
            isChanged = true;
            onUnchanged(from, offset, length, shown);
          }

          @Override
          public void onReply(byte[] from, int offset, int length) {
            onChanged(from, offset, length, 0);
          }

          @Override
          public void onError(Failure failure) {
            sink.onError(failure);
          }
        });
  }

  @Override
  public boolean resp3() {
    return session.resp3();
  }

  @Override
  public void settled(int group) {
    throw new IllegalStateException("only reads are sent");
  }

  @Override
  public void answered() {
    session.answered();
  }

  @Override
  public Timing timing() {
    return session.timing();
  }

  @Override
  public LargeLimits large() {
    return session.large();
  }

  @Override
  public ClusterClient clusterClient() {
    return session.clusterClient();
  }
}
