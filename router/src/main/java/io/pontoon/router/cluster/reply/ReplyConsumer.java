package io.pontoon.router.cluster.reply;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Describes what a {@link ReplySink} does with a large reply, so that the router can reserve the
 * heap for it before it fetches the reply from its node.
 */
@NullMarked
public interface ReplyConsumer {
  /** A consumer that may parse and rewrite a reply, and is done with it when its call returns. */
  ReplyConsumer COPYING = new ReplyConsumer() {};

  /** A consumer that uses a reply in the array in which it arrives. */
  ReplyConsumer IN_PLACE = withCopies(1);

  static ReplyConsumer withCopies(int count) {
    return new ReplyConsumer() {
      @Override
      public int copies(boolean isString) {
        return count;
      }
    };
  }

  /** The number of copies that are on the heap at once, including the reply itself. */
  default int copies(boolean isString) {
    return isString ? 1 : LargeLimits.COPIES;
  }

  /** Whether the reply can be used at once. If not, it would wait behind earlier replies. */
  default boolean isReady() {
    return true;
  }

  /** Whether the client has yet to read earlier replies. Other clients' replies then go first. */
  default boolean isBehind() {
    return false;
  }

  /** Whether the reply is no longer needed. Its sink then gets an error instead. */
  default boolean isDiscarded() {
    return false;
  }

  /** The account of the request of which the reply is one part; null for a whole reply. */
  default @Nullable HeldReplies account() {
    return null;
  }

  /** Called when the command has been executed, and its node holds the reply. */
  default void onHeldByNode() {}

  /** Called on the consumer of a whole reply when a node holds so many bytes of it. */
  default void onAnnounced(int bytes) {}

  /** Whether {@link #continueWith} is supported. */
  default boolean takesSlices() {
    return false;
  }

  /** Announces that the sink's next reply is only the beginning, and that {@code rest} follows. */
  default void continueWith(ReplySlices rest) {
    throw new UnsupportedOperationException("the consumer needs its reply in one array");
  }
}
