package io.pontoon.router.transaction.transfer;

import io.pontoon.common.resp.Args;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One way to execute a command that needs data of one group in another, for one attempt. It
 * rewrites the commands of the transaction's parts and reads their replies, but sends nothing: the
 * caller does what each {@link Step} says. {@link TransferChooser} picks the way.
 */
@NullMarked
public interface Transfer {
  /** What the caller is to do next. */
  sealed interface Step {}

  /** Get the groups' replies to the parts once more, then call {@link #next}. */
  record AskAgain() implements Step {}

  /**
   * The command needs keys that it does not name. The caller must begin again at {@link #ask}, or
   * start a new attempt.
   */
  record NeedsKeys() implements Step {}

  /** Have any replica execute the row {@code evaluate}, then call {@link #resume}. */
  record Evaluate(Args command) implements Step {}

  /** Send each piece to its group with the row {@code stage}, then call {@link #resume} once. */
  record Stage(List<Piece> pieces) implements Step {}

  record Piece(int group, Args args) {}

  /**
   * The parts now hold what is to be executed.
   *
   * @param reply for the client; null when it is to be made of the replies to the parts
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Decided(byte @Nullable [] reply) implements Step {}

  /**
   * Puts the first reads into the parts. The caller gets their replies, then calls {@link #next}.
   */
  void ask();

  /** Returns the next step, once the parts have their replies. */
  Step next();

  /** Handles the reply to an {@link Evaluate} or a {@link Stage}. */
  default Step resume(byte[] reply) {
    throw new IllegalStateException("no reply is awaited");
  }

  /**
   * Whether this transfer handles error replies to its reads itself. If not, any error reply ends
   * the command.
   */
  default boolean expectsErrors() {
    return false;
  }

  /** Whether values travel in pieces, so that a new attempt would lose work. */
  default boolean isStreaming() {
    return false;
  }
}
