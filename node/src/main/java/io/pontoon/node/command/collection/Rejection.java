package io.pontoon.node.command.collection;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.node.command.CommandFunction;
import io.pontoon.node.command.Execution;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Thrown to end a command with an error reply. The command must not have changed anything yet. */
@NullMarked
public final class Rejection extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** {@code error} is null if the error reply has already been written. */
  public Rejection(@Nullable String error) {
    super(error, null, false, false);
  }

  /** Wraps a command so that a thrown rejection becomes its error reply. */
  public static CommandFunction catching(CommandFunction command) {
    return x -> {
      try {
        command.run(x);
      } catch (Rejection rejected) {
        if (rejected.getMessage() != null) {
          x.result.fail(rejected.getMessage());
        }
      }
    };
  }

  public static void unless(boolean holds, String error) {
    if (!holds) {
      throw new Rejection(error);
    }
  }

  /** Throws a rejection if a check has failed. The check has already written its error reply. */
  public static void unless(boolean passed) {
    if (!passed) {
      throw new Rejection(null);
    }
  }

  public static void unlessArity(Execution x, boolean isRight) {
    if (!isRight) {
      throw new Rejection(CommandErrors.wrongArity(x.spec()));
    }
  }
}
