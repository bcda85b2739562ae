package io.pontoon.common.command;

import io.pontoon.common.resp.Args;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Executes the calls into which a command with linked keys is divided, in one transaction. */
@NullMarked
public interface Calls {
  /**
   * Makes one call, which touches only the keys that it names.
   *
   * @param isReplyUsed if false, the reply only needs to show whether the call has failed
   * @param then receives the reply, immediately or later
   */
  void call(CommandSpec spec, Args args, boolean isReplyUsed, Consumer<byte[]> then);

  /** Whether the user may read and write a key, which is named without its database. */
  default boolean mayUpdate(String key) {
    return true;
  }
}
