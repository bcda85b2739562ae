package io.pontoon.tests.release;

import io.pontoon.ops.shell.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The commands in the code blocks of a release's documents, as one conversation for each page. */
final class ManualExamples {
  /** Matches a command after a prompt or a call of redis-cli, or alone; a comment may follow. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?:\\S*> |(?:\\$ )?redis-cli (?:-p \\d+ )?)?([A-Z][A-Z._]+(?: .*?)?)(?:\\s+# .*)?");

  /**
   * The commands to skip: they change the cluster for later conversations, block, or have no single
   * reply.
   */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          "(fault|node|shards|rebalance|locality|backup|archive|upgrade|raft)\\|.*|failover|shutdown"
              + "|config\\|set|client\\|(pause|reply|kill|tracking)|monitor|[ps]?subscribe|b[lrz].*");

  private ManualExamples() {}

  static List<Conversation> read(Path checkout) throws IOException {
    List<Conversation> all = new ArrayList<>();
    try (Stream<Path> files = Files.walk(checkout)) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).sorted().toList()) {
        String name = checkout.relativize(page).toString();
        List<List<String>> commands = name.contains("target/") ? List.of() : commands(page);
        if (commands.size() > 1) {
          all.add(new Conversation("manual " + name, commands));
        }
      }
    }
    return all;
  }

  private static List<List<String>> commands(Path page) throws IOException {
    List<List<String>> commands = new ArrayList<>(List.of(List.of("FLUSHALL")));
    boolean isCode = false;
    for (String line : Files.readAllLines(page)) {
      isCode ^= line.strip().startsWith("```");
      Matcher command = COMMAND.matcher(line.strip());
      if (isCode && command.matches()) {
        List<String> words = Words.split(command.group(1));
        String row = Conversation.rowOf(words);
        if (Conversation.row(row) != null
            && !LEFT_OUT.matcher(row).matches()
            && !words.contains("BLOCK")) {
          commands.add(words);
        }
      }
    }
    return commands;
  }
}
