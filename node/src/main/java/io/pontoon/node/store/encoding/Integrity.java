package io.pontoon.node.store.encoding;

import org.jspecify.annotations.NullMarked;

/**
 * Validates what was read from a stored value. The method is not in {@link DamagedValueException},
 * because HotSpot does not inline the methods of exception classes.
 */
@NullMarked
public final class Integrity {
  private Integrity() {}

  public static void require(boolean condition, String problem) {
    if (!condition) {
      throw new DamagedValueException(problem);
    }
  }
}
