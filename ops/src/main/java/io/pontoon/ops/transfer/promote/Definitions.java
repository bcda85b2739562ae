package io.pontoon.ops.transfer.promote;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.index.IndexInfo;
import io.pontoon.ops.transfer.index.IndexWriter;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes a mirror's compaction rules and search definitions to a follower that is promoted. */
@NullMarked
final class Definitions {
  private static final String RULE_EXISTS = "already has a src rule";

  private Definitions() {}

  /**
   * The commands that remove the indexes, aliases and words of a standby that are not among the
   * definitions. A mirror that has restarted does not know what the standby's dump had.
   */
  static List<List<byte[]>> removals(List<List<byte[]>> definitions, Pipeline to) {
    Map<String, List<String>> indexes = new HashMap<>();
    Map<String, Set<String>> dictionaries = new HashMap<>();
    Set<String> aliases = new HashSet<>();
    for (List<byte[]> command : definitions) {
      List<String> words =
          command.stream()
              .skip(1)
              .map(word -> new String(word, StandardCharsets.ISO_8859_1))
              .toList();
      String name = Words.keyword(command.getFirst());
      if (name.equals("FT.CREATE")) {
        indexes.put(words.getFirst(), words);
      } else if (name.equals("FT.ALIASUPDATE")) {
        aliases.add(words.getFirst());
      } else if (name.equals("FT.DICTADD")) {
        dictionaries
            .computeIfAbsent(words.getFirst(), _ -> new HashSet<>())
            .addAll(words.subList(1, words.size()));
      }
    }
    List<List<byte[]>> removals = new ArrayList<>();
    for (String name : listed(to, "FT._LIST")) {
      List<String> wanted = indexes.get(name);
      Reply info = to.insist(command("FT.INFO", name), true);
      if (wanted == null || !IndexWriter.isSame(wanted, info)) {
        removals.add(command("FT._DROPINDEXIFX", name));
      } else {
        new IndexInfo(info)
            .aliases().stream()
                .filter(alias -> !aliases.contains(alias))
                .forEach(alias -> removals.add(command("FT._ALIASDELIFX", alias)));
      }
    }
    dictionaries.forEach((name, kept) ->
        listed(to, "FT.DICTDUMP", name).stream()
            .filter(word -> !kept.contains(word))
            .forEach(word -> removals.add(command("FT.DICTDEL", name, word))));
    return removals;
  }

  private static List<String> listed(Pipeline to, String... words) {
    Reply reply = to.insist(command(words), true);
    return reply.isError() ? List.of() : reply.texts();
  }

  private static List<byte[]> command(String... words) {
    return Stream.of(words).map(word -> word.getBytes(StandardCharsets.ISO_8859_1)).toList();
  }

  /**
   * Executes all commands, and reports each error other than that a definition exists.
   *
   * @param cut its marker is deleted first
   */
  static void apply(
      List<List<byte[]>> commands, @Nullable FinalCut cut, Pipeline to, TransferReport report) {
    if (cut != null && cut.marker() != null) {
      to.insist(Words.of("DEL", cut.marker()), true);
    }
    for (List<byte[]> command : commands) {
      Reply reply = to.insist(command, true);
      if (reply.isError()
          && !IndexWriter.isAlreadyDone(reply)
          && !reply.utf8().contains(RULE_EXISTS)) {
        String name = new String(command.get(1), StandardCharsets.UTF_8);
        report.incomplete(
            "a definition is missing, because %s %s gets: %s"
                .formatted(Words.keyword(command.getFirst()), name, reply.utf8()));
      }
    }
  }
}
