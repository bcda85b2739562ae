package io.pontoon.ops.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLException;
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
  public ServerException(String action, String error) {
    super(action + ": " + error, new IOException(error));
    this.error = error;
  }

  /** The message, and what a user of the command line can do about it. */
  public String withRemedy() {
    String message = String.valueOf(getMessage());
    if (!error.isEmpty()) {
      return message + remedy(error);
    }
    return message
        + switch (getCause()) {
          case UnknownHostException _ -> " is not a known host; check --server";
          case ConnectException _ -> "; start the server, or name another with --server";
          case SocketTimeoutException _ -> "; check the server, or allow more time with --timeout";
          case SSLException _ -> "; check that the port has TLS, and give its CA with --cacert";
          case null, default -> "; check that the server runs and that this is its Redis port";
        };
  }

  /** An error reply, and what a user of the command line can do about it. */
  public static String withRemedy(String error) {
    return error + remedy(error);
  }

  private static String remedy(String error) {
    if (error.startsWith("NOAUTH") || error.startsWith("WRONGPASS")) {
      return " Give the password in " + Access.PASSWORD_VARIABLE + " or with --password-file";
    }
    return error.startsWith("ERR this port takes TLS") ? "; use rediss:// or --tls" : "";
  }

  /** The text of the error reply; empty if the connection failed. */
  public String error() {
    return error;
  }
}
