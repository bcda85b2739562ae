package io.pontoon.tests.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ReplyParser;
import io.pontoon.ops.client.RespConnection;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The commands of one connection, each with its one reply. A file of conversations is compressed
 * RESP: for each its name, the number of its commands, and then commands and replies in turn.
 *
 * @param replies empty until the conversation has been played
 */
record Conversation(String name, List<List<String>> commands, List<Reply> replies) {
  /** The name prefix of {@link DrawnConversations}. */
  static final String DRAWN = "drawn ";

  private static final Map<String, CommandSpec> ROWS =
      CommandTable.standard().rows().stream()
          .filter(row -> !row.isInternal())
          .collect(Collectors.toMap(CommandSpec::name, row -> row));

  Conversation(String name, List<List<String>> commands) {
    this(name, commands, List.of());
  }

  /** The name of a command's row, or its first word in lower case if it has none. */
  static String rowOf(List<String> words) {
    String name = words.getFirst().toLowerCase(Locale.ROOT);
    String subcommand = words.size() < 2 ? "" : name + "|" + words.get(1).toLowerCase(Locale.ROOT);
    return ROWS.containsKey(subcommand) ? subcommand : name;
  }

  /** The command table's row with this name, or null. */
  static CommandSpec row(String name) {
    return ROWS.get(name);
  }

  /** The same commands for a client that speaks RESP3. */
  Conversation inResp3() {
    List<List<String>> all = new ArrayList<>(commands);
    all.add(beginsEmpty() ? 1 : 0, List.of("HELLO", "3"));
    return new Conversation(name + " (RESP3)", all);
  }

  /**
   * Whether the conversation begins with FLUSHALL, and so needs a cluster that {@link Player} has
   * emptied.
   */
  boolean beginsEmpty() {
    return commands.getFirst().equals(List.of("FLUSHALL"));
  }

  /**
   * Whether the conversation uses only its own keys, so that no other conversation can change its
   * replies.
   */
  boolean hasOwnKeys() {
    return name.startsWith(DRAWN) && !beginsEmpty();
  }

  static void write(List<Conversation> all, Path file) throws IOException {
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      for (Conversation each : all) {
        out.write(RespConnection.encode(List.of(each.name, "" + each.commands.size())));
        for (int i = 0; i < each.commands.size(); i++) {
          out.write(RespConnection.encode(each.commands.get(i)));
          out.write(encode(each.replies.get(i)).getBytes(ISO_8859_1));
        }
      }
    }
  }

  private static String encode(Reply reply) {
    char type = reply.type();
    if (reply.isNil()) {
      return type + (type == '_' ? "\r\n" : "-1\r\n");
    } else if (reply.parts() != null) {
      String head = type + (reply.parts().size() / (type == '%' ? 2 : 1) + "\r\n");
      return reply.parts().stream()
          .map(Conversation::encode)
          .collect(Collectors.joining("", head, ""));
    }
    String length = "$=!".indexOf(type) < 0 ? "" : reply.bytes().length + "\r\n";
    return type + length + reply.text() + "\r\n";
  }

  static List<Conversation> read(Path file) throws IOException {
    InputStream bytes;
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      bytes = new ByteArrayInputStream(in.readAllBytes());
    }
    ReplyParser parser = ReplyParser.ofReplication(bytes);
    List<Conversation> all = new ArrayList<>();
    while (bytes.available() > 0) {
      List<String> head = parser.read().texts();
      Conversation next = new Conversation(head.getFirst(), new ArrayList<>(), new ArrayList<>());
      for (int left = Integer.parseInt(head.getLast()); left > 0; left--) {
        next.commands.add(parser.read().texts());
        next.replies.add(parser.read());
      }
      all.add(next);
    }
    return all;
  }
}
