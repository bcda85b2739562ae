package io.pontoon.common.lua.code;

import org.jspecify.annotations.NullMarked;

/** How source is compiled. A log entry must always run as it did when it was written. */
@NullMarked
public enum Dialect {
  /** As Lua 5.1. */
  STANDARD,

  /**
   * The behavior up to cluster version 5, which differs in multiple assignments. The local
   * variables in the assignment's targets are read before its right-hand side is evaluated. If a
   * function call on the right-hand side changes such a variable, the targets still use the old
   * value.
   */
  VERSION_5
}
