package io.pontoon.router.cluster.reply;

/**
 * Receives the reply to one command. Exactly one of its methods is called, once, on the loop that
 * added the command.
 */
public interface ReplySink {
  /** For a command whose outcome no client waits for. */
  ReplySink IGNORED =
      new ReplySink() {
        @Override
        public void onReply(byte[] from, int offset, int length) {}

        @Override
        public void onError(Failure failure) {}

        @Override
        public boolean isForClient() {
          return false;
        }

        @Override
        public ReplyConsumer consumer() {
          return ReplyConsumer.IN_PLACE;
        }
      };

  /** The whole reply in RESP. The array is valid until the loop's tick ends. */
  void onReply(byte[] from, int offset, int length);

  /** The command has failed; unless that is indeterminate, nothing was done. */
  void onError(Failure failure);

  /**
   * Called instead of {@link #onError} when a write may or may not be executed and its result can
   * still arrive.
   *
   * @param failure the INDETERMINATE error for the client
   * @return the sink that follows the write and gets its actual result, or the same error if that
   *     is never learned; null if nobody needs it
   */
  default ReplySink onOverdue(Failure failure) {
    onError(failure);
    return null;
  }

  /**
   * Called instead of {@link #onReply} for a read whose keys have not changed since before it was
   * sent; see {@link GroupLink#markChanges}.
   *
   * @param moment see {@link GroupReply#moment}
   */
  default void onUnchanged(byte[] from, int offset, int length, long moment) {
    onReply(from, offset, length);
  }

  /** The same for one whose keys may have; it was read together with the rest of its batch. */
  default void onChanged(byte[] from, int offset, int length, long moment) {
    onReply(from, offset, length);
  }

  /**
   * Is told of the reply's times before the reply. A sink that wraps another returns that one's.
   */
  default Timing timing() {
    return Timing.NONE;
  }

  /** Whether the command is no longer wanted. One that is sent in pieces is then not executed. */
  default boolean isCancelled() {
    return false;
  }

  /** Called whenever the group has stored a piece of a command that is sent in pieces. */
  default void onPieceStored() {}

  /** How it uses a large reply. A sink that passes replies on unchanged returns the next one's. */
  default ReplyConsumer consumer() {
    return ReplyConsumer.COPYING;
  }

  /** Whether a client hears of it. */
  default boolean isForClient() {
    return true;
  }

  /**
   * The command was not executed because slots have moved. Commands for every group are then
   * started again.
   */
  default void onMoved() {
    onError(Failure.SLOTS_MOVED);
  }
}
