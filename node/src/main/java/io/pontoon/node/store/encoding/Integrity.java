package io.pontoon.node.store.encoding;

import org.jspecify.annotations.NullMarked;

/**
 * Validates what was read from a stored value. The method is not in the exception's class, because
 * HotSpot does not inline the methods of exceptions.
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
