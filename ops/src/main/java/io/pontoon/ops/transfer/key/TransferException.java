package io.pontoon.ops.transfer.key;

/** The transfer cannot go on; the message says why, for the person who started it. */
public sealed class TransferException extends IllegalStateException permits TargetFailure {
  private static final long serialVersionUID = 1L;

  public TransferException(String message) {
    super(message);
  }

  public TransferException(String message, Throwable cause) {
    super(message, cause);
  }
}
