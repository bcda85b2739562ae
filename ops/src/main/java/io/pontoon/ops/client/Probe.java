package io.pontoon.ops.client;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.env.ErrorText;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Asks an address of this machine one thing, to see whether it is there and what it answers. */
public final class Probe {
  private static final int CONNECT_MILLIS = 500;
  private static final int ANSWER_MILLIS = 1500;

  private Probe() {}

  /** Whether something accepts connections there. */
  public static boolean listens(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The answer to a command without arguments, or null when there was none in time. */
  public static RouterClient.Told ask(InetSocketAddress address, Access access, String command) {
    try {
      return RouterClient.ask(address, access, CONNECT_MILLIS, ANSWER_MILLIS, command);
    } catch (ServerException e) {
      return null;
    }
  }

  /**
   * Whether every group behind the router has a leader that answers: only then can DBSIZE be summed
   * up. Who is not let in learns no more than that the router answers.
   */
  public static boolean isReady(InetSocketAddress router, Access access) {
    RouterClient.Told answer = ask(router, access, "DBSIZE");
    return answer != null && (answer.done() || answer.isRefusal());
  }

  /**
   * The series of {@code /metrics} that only one part of the process has, by name without labels;
   * whole numbers without their point. Empty when there was no answer in time.
   */
  public static Map<String, String> metrics(InetSocketAddress address, Access access) {
    Map<String, String> found = new HashMap<>();
    try {
      URLConnection connection =
          URI.create(
                  "http://"
                      + HostPort.text(address.getHostString(), address.getPort())
                      + "/metrics")
              .toURL()
              .openConnection();
      connection.setConnectTimeout(CONNECT_MILLIS);
      connection.setReadTimeout(ANSWER_MILLIS);
      if (access.password() != null) {
        String credentials =
            Objects.requireNonNullElse(access.user(), "") + ":" + access.password();
        connection.setRequestProperty(
            "Authorization",
            "Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
      }
      try (var body = connection.getInputStream()) {
        new String(body.readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> !line.startsWith("#") && line.contains("{") && line.contains(" "))
            .forEach(line ->
                found.put(
                    line.substring(0, line.indexOf('{')),
                    line.substring(line.lastIndexOf(' ') + 1).replaceFirst("\\.0$", "")));
      }
      return found;
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** What is served there, or why nothing is, without the end of its line. */
  public static String text(String url) {
    try {
      HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
      connection.setConnectTimeout(CONNECT_MILLIS);
      connection.setReadTimeout(ANSWER_MILLIS);
      boolean good = connection.getResponseCode() < 400;
      try (var body = good ? connection.getInputStream() : connection.getErrorStream()) {
        return body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8).strip();
      }
    } catch (IOException e) {
      return url + " does not answer: " + ErrorText.of(e);
    }
  }
}
