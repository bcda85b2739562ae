package io.pontoon.router.client;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.request.ClientContext;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * A connection to {@code text.port}, for {@code telnet} and {@code nc}: it is asked to log in or
 * sign up, and then has SET, GET, HAS and DELETE, with a line of plain text for each reply. Lines
 * are inline commands and go through the {@link CommandDispatcher}, so users, limits and order hold
 * as for any client.
 */
final class TextDialogue {
  private static final String GREETING = "LOGIN or SIGNUP\n";

  private enum Expected {
    COMMAND,
    NAME,
    PASSWORD
  }

  private final ClientConnection connection;
  private Expected expected = Expected.COMMAND;
  private boolean signsUp;
  private byte[] user;

  /** Also where the default user needs no password, nothing is served before a login. */
  private boolean loggedIn;

  /** For the reply to the line that is being taken. */
  private UnaryOperator<byte[]> rendering = TextDialogue::plain;

  TextDialogue(ClientConnection connection) {
    this.connection = connection;
  }

  void greet() {
    say(GREETING);
  }

  /** What makes text of the next reply. */
  UnaryOperator<byte[]> rendering() {
    UnaryOperator<byte[]> next = rendering;
    rendering = TextDialogue::plain;
    return next;
  }

  /** Takes one line: its first word, and the others. */
  void take(byte[] first, Args rest) {
    switch (expected) {
      case COMMAND -> command(first, rest);
      case NAME -> {
        user = line(first, rest);
        expected = Expected.PASSWORD;
        say("Enter password: ");
      }
      case PASSWORD -> {
        expected = Expected.COMMAND;
        rendering = verdict(signsUp ? "User created successfully\n" : "Login successful\n");
        dispatch(bytes(signsUp ? "SIGNUP" : "AUTH"), Args.of(List.of(user, line(first, rest))));
      }
    }
  }

  private void command(byte[] name, Args args) {
    if (connection.client().closesAtHttp(name, 0, name.length)) {
      return;
    }
    String word = new String(name, StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
    switch (word) {
      case "LOGIN", "SIGNUP" -> {
        signsUp = word.equals("SIGNUP");
        expected = Expected.NAME;
        say("Enter username: ");
      }
      case "QUIT" -> dispatch(name, args);
      case "SET", "GET", "HAS", "DELETE" -> {
        if (loggedIn) {
          dispatch(name, args);
        } else {
          say(GREETING);
        }
      }
      default ->
          say(loggedIn ? "ERR unknown command; use SET, GET, HAS, DELETE and QUIT\n" : GREETING);
    }
  }

  private void dispatch(byte[] name, Args args) {
    ClientContext client = connection.client();
    client.loop().dispatcher().dispatch(client, name, 0, name.length, args);
  }

  private void say(String text) {
    rendering = reply -> bytes(text);
    connection.client().pendingReply(0).onReply(bytes("+OK\r\n"), 0, 5);
  }

  private UnaryOperator<byte[]> verdict(String success) {
    return reply -> {
      loggedIn |= reply[0] == '+';
      return reply[0] == '+' ? bytes(success) : plain(reply);
    };
  }

  /** The words of a line, with one space between them. */
  private static byte[] line(byte[] first, Args rest) {
    StringBuilder line = new StringBuilder(new String(first, StandardCharsets.ISO_8859_1));
    for (int i = 0; i < rest.count(); i++) {
      line.append(' ').append(rest.text(i));
    }
    return bytes(line.toString());
  }

  private static byte[] plain(byte[] reply) {
    boolean isBulk = reply[0] == '$';
    if (isBulk && ReplyScan.number(reply, 0) < 0) {
      return bytes("ERR no such key\n");
    }
    byte[] line =
        Arrays.copyOfRange(reply, isBulk ? ReplyScan.afterLine(reply, 0) : 1, reply.length - 1);
    line[line.length - 1] = '\n';
    return line;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
