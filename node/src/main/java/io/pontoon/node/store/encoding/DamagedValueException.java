package io.pontoon.node.store.encoding;

import org.jspecify.annotations.NullMarked;

/**
 * Thrown if a stored value lacks a page or is malformed. Releases up to 0.6.0 could give two values
 * the same page ID, so that one value overwrote the other's pages. Readers must therefore expect
 * any bytes in a page. Whether this exception is thrown depends only on replicated state.
 */
@NullMarked
public final class DamagedValueException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** {@code problem} completes the sentence "The value is damaged: ...". */
  public DamagedValueException(String problem) {
    super(problem);
  }

  public static DamagedValueException missingPage(int number) {
    return new DamagedValueException("page " + number + " is missing");
  }

  /**
   * Returns the description of the damage for an exception from reading a value. Exceptions of
   * other classes get a generic description.
   */
  public static String problem(RuntimeException thrown) {
    return thrown instanceof DamagedValueException && thrown.getMessage() != null
        ? thrown.getMessage()
        : "its content is malformed";
  }
}
