package io.pontoon.ops.transfer;

/** The transfer cannot go on; the message says why, for the person who started it. */
sealed class TransferException extends IllegalStateException permits TargetFailure {
  private static final long serialVersionUID = 1L;

  TransferException(String message) {
    super(message);
  }

  TransferException(String message, Throwable cause) {
    super(message, cause);
  }
}
