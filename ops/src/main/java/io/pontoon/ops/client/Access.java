package io.pontoon.ops.client;

import io.pontoon.common.tls.TlsClient;
import java.io.IOException;
import java.net.Socket;
import java.util.Map;

/**
 * How a tool gets in at a server. Immutable.
 *
 * @param tls null: without
 * @param user null: the default one
 * @param password null: it does not log in
 */
public record Access(TlsClient tls, String user, String password) {
  /** Without TLS and without a password. */
  public static final Access OPEN = new Access(null, null, null);

  public static final String PASSWORD_VARIABLE = "PONTOON_PASSWORD";
  public static final String USER_VARIABLE = "PONTOON_USER";

  private static final int HANDSHAKE_MILLIS = 10_000;

  /** With the user and password that {@code environment} names; an empty variable is unset. */
  public static Access fromEnvironment(Map<String, String> environment, TlsClient tls) {
    return new Access(
        tls, orNull(environment.get(USER_VARIABLE)), orNull(environment.get(PASSWORD_VARIABLE)));
  }

  private static String orNull(String value) {
    return value == null || value.isEmpty() ? null : value;
  }

  /** What to read from and write to, on a socket that is connected to this host. */
  public Socket secure(Socket socket, String host) throws IOException {
    if (tls == null) {
      return socket;
    }
    int timeout = socket.getSoTimeout();
    socket.setSoTimeout(timeout == 0 ? HANDSHAKE_MILLIS : timeout);
    Socket secured = tls.secure(socket, host);
    socket.setSoTimeout(timeout);
    return secured;
  }

  /** The command that logs in; null when there is no password. */
  public String[] login() {
    if (password == null) {
      return null;
    }
    return user == null ? new String[] {"AUTH", password} : new String[] {"AUTH", user, password};
  }

  /** Without the password. */
  @Override
  public String toString() {
    return (user == null ? "default" : user) + (tls == null ? "" : " over TLS");
  }
}
