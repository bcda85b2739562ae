package io.pontoon.common.lua.code;

import org.jspecify.annotations.NullMarked;

/** How source is compiled. A log entry must always run as it did when it was written. */
@NullMarked
public enum Dialect {
  /** As Lua 5.1. */
  STANDARD,

  /**
   * The behavior up to cluster version 5: a multiple assignment reads the local variables in its
   * targets before it evaluates the values, and so misses what a call among the values assigns to
   * them.
   */
  VERSION_5
}
