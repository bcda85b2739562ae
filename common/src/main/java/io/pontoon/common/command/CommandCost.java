package io.pontoon.common.command;

import org.jspecify.annotations.NullMarked;

/** Identifies the commands that may take much longer than their length suggests. */
@NullMarked
public final class CommandCost {
  private CommandCost() {}

  /**
   * Whether the command may block for a time that its client chooses. Such waiting does not make it
   * a slow command.
   */
  public static boolean asksToWait(CommandSpec spec) {
    return spec.has(CommandSpec.Flag.BLOCKING) || spec.has(Trait.WAITS);
  }

  /** Whether the command's execution time depends on stored data or on a script. */
  public static boolean isVariable(CommandSpec spec) {
    return !spec.has(CommandSpec.Flag.FAST)
        && switch (spec.name()) {
          case "set", "setex", "psetex", "mset", "msetnx", "del", "publish" -> false;
          case "ts.add", "ts.incrby", "ts.decrby" -> false;
          default -> true;
        };
  }
}
