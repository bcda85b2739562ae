package io.pontoon.ops.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Formats replies for people. Control characters in data never reach the terminal. */
@NullMarked
final class ReplyText {
  /** Commands whose RESP2 reply is a flat list of names and values. */
  private static final Set<String> PAIRS =
      Set.of("hgetall", "config|get", "hello", "cluster", "memory|stats", "xinfo|stream");

  /** Commands whose reply is a report of several lines. */
  private static final Set<String> REPORTS =
      Set.of("info", "client|list", "client|info", "cluster|info", "cluster|nodes", "lolwut");

  private ReplyText() {}

  static String of(List<String> command, Reply reply) {
    String name = CommandHelp.find(command).map(CommandSpec::name).orElse("");
    List<Reply> parts = reply.parts();
    if (REPORTS.contains(name) && parts == null && !reply.isError()) {
      return String.join("\n", plain(reply).lines().map(line -> escape(line, false)).toList());
    }
    boolean isTable =
        parts != null
            && !parts.isEmpty()
            && !name.equals("exec")
            && parts.stream().allMatch(part -> part.type() == '+');
    return String.join(
        "\n",
        isTable
            ? reply.lines().stream().map(line -> escape(line, false)).toList()
            : lines(reply, PAIRS.contains(name)));
  }

  /** The text of a reply that is not an array or map; a verbatim string loses its format prefix. */
  static String plain(Reply reply) {
    return reply.type() == '=' ? reply.utf8().substring(4) : reply.utf8();
  }

  private static List<String> lines(Reply reply, boolean pairs) {
    List<Reply> parts = reply.parts();
    if (parts == null) {
      return new ArrayList<>(List.of(scalar(reply)));
    }
    if (parts.isEmpty()) {
      return new ArrayList<>(List.of("(empty)"));
    }
    boolean named = (pairs || reply.type() == '%') && parts.size() % 2 == 0;
    List<String> labels = new ArrayList<>();
    for (int i = 0; i < parts.size(); i += named ? 2 : 1) {
      labels.add(named ? label(parts.get(i)) + " " : (i + 1) + ")");
    }
    int width = labels.stream().mapToInt(String::length).max().orElseThrow();
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < labels.size(); i++) {
      String padding = " ".repeat(width - labels.get(i).length());
      String prefix = named ? labels.get(i) + padding : padding + labels.get(i);
      for (String line : lines(parts.get(named ? 2 * i + 1 : i), false)) {
        lines.add(prefix + " " + line);
        prefix = " ".repeat(width);
      }
    }
    return lines;
  }

  /** Formats a name or key, with quotes only if it needs them. */
  static String label(Reply reply) {
    String text = reply.type() == '$' ? scalar(reply) : String.join(" ", lines(reply, false));
    return text.matches("\"[^\\s\\\\]+\"") ? text.substring(1, text.length() - 1) : text;
  }

  static String scalar(Reply reply) {
    if (reply.isNil()) {
      return "(nil)";
    }
    return switch (reply.type()) {
      case '-', '!' -> "ERROR: " + escape(reply.utf8(), false);
      case ':', '(' -> "(integer) " + reply.text();
      case ',' -> "(double) " + reply.text();
      case '#' -> reply.text().equals("t") ? "(true)" : "(false)";
      case '+' -> escape(reply.utf8(), false);
      default ->
          '"'
              + utf8(reply)
                  .map(text -> escape(text, true))
                  .orElseGet(() -> Words.escaped(reply.text()))
              + '"';
    };
  }

  /**
   * Formats an error reply with its remedy. The error may quote a user's text, so control
   * characters are escaped.
   */
  static String error(Reply reply) {
    return ServerException.withRemedy(escape(reply.utf8(), false));
  }

  /** Decodes a reply as UTF-8; empty if its bytes are not valid UTF-8. */
  static Optional<String> utf8(Reply reply) {
    try {
      UTF_8.newDecoder().decode(ByteBuffer.wrap(reply.bytes()));
      return Optional.of(plain(reply));
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  private static String escape(String text, boolean quoted) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isISOControl(c) || (quoted && (c == '"' || c == '\\'))) {
        shown.append(Words.escaped(Words.bytes(String.valueOf(c))));
      } else {
        shown.append(c);
      }
    }
    return shown.toString();
  }
}
