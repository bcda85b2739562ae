package io.pontoon.ops.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.NullMarked;

/** A server cannot be reached, or has rejected a command. The message names the server. */
@NullMarked
public final class ServerException extends UncheckedIOException {
  private static final long serialVersionUID = 1L;

  private final String error;

  /** The connection failed. */
  ServerException(String action, IOException cause) {
    super(action + ": " + cause.getMessage(), cause);
    this.error = "";
  }

  /** The server returned an error reply. */
  ServerException(String action, String error) {
    super(action + ": " + error, new IOException(error));
    this.error = error;
  }

  /** The text of the error reply; empty if the connection failed. */
  String error() {
    return error;
  }
}
