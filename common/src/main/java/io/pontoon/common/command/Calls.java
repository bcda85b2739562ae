package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Executes the calls that make up a command on linked keys. A linked key is one that a stored value
 * refers to, such as the destination of a compaction rule. Such a command is divided into simpler
 * calls, which all belong to one transaction.
 */
@NullMarked
public interface Calls {
  /**
   * Makes one call, which touches only the keys that it names.
   *
   * @param isReplyUsed if false, the reply only needs to show whether the call has failed
   * @param then receives the reply, immediately or later
   */
  void call(CommandSpec spec, Args args, boolean isReplyUsed, Consumer<byte[]> then);

  /** Announces a read that will probably follow, so that it can share a round trip. */
  default void expect(CommandSpec spec, Args args) {}

  /** Whether the user may read and write a key. {@code key} has no database prefix. */
  default boolean mayUpdate(String key) {
    return true;
  }
}
