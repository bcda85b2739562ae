package io.pontoon.ops.client;

import io.pontoon.common.env.ErrorText;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks routers what a person would ask through redis-cli, on a connection of its own each time: the
 * first router that answers is enough.
 */
public final class RouterClient {
  private static final int CONNECT_MILLIS = 1_000;

  /** Longer than the cluster itself takes to say that it does not know what became of a change. */
  private static final int ANSWER_MILLIS = 15_000;

  private static final List<String> REFUSALS =
      List.of("NOAUTH", "WRONGPASS", "NOPERM", "DENIED", "ERR AUTH", "ERR this port takes TLS");

  private final List<InetSocketAddress> routers;
  private final Access access;

  public RouterClient(List<InetSocketAddress> routers, Access access) {
    this.access = access;
    this.routers = List.copyOf(routers);
  }

  /**
   * What came back.
   *
   * @param done false for an error, and when nobody answered
   * @param lines of a text, or the texts of an array; of an error its one line
   */
  public record Told(boolean done, List<String> lines) {
    public String first() {
      return lines.isEmpty() ? "" : lines.getFirst();
    }

    /** Whether who asks is not let in, so that it is no use to ask again. */
    public boolean isRefusal() {
      return !done && REFUSALS.stream().anyMatch(first()::startsWith);
    }
  }

  /** Says {@code words} to a router. Never fails: what went wrong is in the answer. */
  public Told ask(String... words) {
    IOException last = null;
    for (InetSocketAddress router : routers) {
      try (Socket socket = new Socket()) {
        socket.connect(router, CONNECT_MILLIS);
        socket.setSoTimeout(ANSWER_MILLIS);
        return ask(access.secure(socket, router.getHostString()), access, words);
      } catch (IOException e) {
        last = e;
      }
    }
    String why = last == null ? "there is none" : ErrorText.of(last);
    return new Told(false, List.of("no router answers: " + why));
  }

  /** Logs in, and asks unless that is refused. Closes the socket. */
  public static Told ask(Socket socket, Access access, String... words) throws IOException {
    try (socket) {
      InputStream in = new BufferedInputStream(socket.getInputStream());
      if (access.login() != null) {
        socket.getOutputStream().write(encode(access.login()));
        Told login = read(in);
        if (!login.done()) {
          return login;
        }
      }
      socket.getOutputStream().write(encode(words));
      return read(in);
    }
  }

  private static byte[] encode(String... words) {
    StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      int bytes = word.getBytes(StandardCharsets.UTF_8).length;
      text.append('$').append(bytes).append("\r\n").append(word).append("\r\n");
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static Told read(InputStream in) throws IOException {
    List<String> lines = new ArrayList<>();
    return new Told(read(in, lines), lines);
  }

  /** Adds a reply's lines; false when it is an error. */
  private static boolean read(InputStream in, List<String> lines) throws IOException {
    String head = line(in);
    String rest = head.substring(1);
    switch (head.charAt(0)) {
      case '+', ':', '-' -> lines.add(rest);
      case '$' -> {
        int length = Integer.parseInt(rest);
        if (length >= 0) {
          byte[] body = in.readNBytes(length);
          in.skipNBytes(2);
          new String(body, StandardCharsets.UTF_8).lines().forEach(lines::add);
        }
      }
      case '*' -> {
        for (int left = Integer.parseInt(rest); left > 0; left--) {
          read(in, lines);
        }
      }
      default -> throw new IOException("not a reply: " + head);
    }
    return head.charAt(0) != '-';
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        throw new EOFException("the connection ended");
      }
      if (b != '\r') {
        text.append((char) b);
      }
    }
    if (text.isEmpty()) {
      throw new IOException("not a reply: an empty line");
    }
    return text.toString();
  }
}
