package io.pontoon.node.store.encoding;

import org.jspecify.annotations.NullMarked;

/**
 * Validates what was read from a stored value. This is a separate class for speed: HotSpot would
 * not inline the check if it were a method of an exception class such as {@link
 * DamagedValueException}.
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
