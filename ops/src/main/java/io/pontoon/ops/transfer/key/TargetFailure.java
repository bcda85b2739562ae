package io.pontoon.ops.transfer.key;

import org.jspecify.annotations.NullMarked;

/**
 * Pontoon is unreachable or has failed a write for a temporary reason. Starting over may succeed.
 */
@NullMarked
public final class TargetFailure extends TransferException {
  private static final long serialVersionUID = 1L;

  public TargetFailure(String message) {
    super(message);
  }

  public TargetFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
