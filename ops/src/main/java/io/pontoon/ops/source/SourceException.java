package io.pontoon.ops.source;

import org.jspecify.annotations.NullMarked;

/** The source cannot be read. The message names the cause and the remedy. */
@NullMarked
public final class SourceException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  SourceException(String message) {
    super(message);
  }

  SourceException(String message, Throwable cause) {
    super(message, cause);
  }
}
