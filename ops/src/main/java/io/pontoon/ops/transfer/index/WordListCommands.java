package io.pontoon.ops.transfer.index;

import io.pontoon.common.search.catalog.Synonyms;
import io.pontoon.common.search.catalog.WordList;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The commands that recreate synonyms and spelling dictionaries, each as its words. */
@NullMarked
final class WordListCommands {
  private static final int WORDS_OF_COMMAND = 10_000;

  private WordListCommands() {}

  static List<List<String>> of(WordList list) {
    return switch (list.kind()) {
      case EXPIRY -> List.of(); // An index's idle time is not restored.
      case DICTIONARY -> dictionary(list.qualifiedName(), list.words().after("").toList());
      case SYNONYMS ->
          synonyms(list.qualifiedName(), new Synonyms(list.words()).members().toList());
    };
  }

  static List<List<String>> dictionary(String name, List<String> words) {
    return batches(List.of("FT.DICTADD", name), words);
  }

  /** The commands that recreate the synonyms in a RESP2 reply to FT.SYNDUMP. */
  static List<List<String>> ofSynonymDump(String index, Reply dump) {
    List<Reply> parts = Objects.requireNonNullElse(dump.parts(), List.of());
    List<Synonyms.Member> members = new ArrayList<>();
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      for (Reply group : Objects.requireNonNullElse(parts.get(i + 1).parts(), List.<Reply>of())) {
        members.add(new Synonyms.Member(text(parts.get(i)), text(group)));
      }
    }
    return synonyms(index, members);
  }

  private static String text(Reply reply) {
    return Objects.requireNonNullElse(reply.text(), "");
  }

  private static List<List<String>> synonyms(String index, List<Synonyms.Member> members) {
    Map<String, List<String>> groups = new TreeMap<>();
    members.forEach(
        each -> groups.computeIfAbsent(each.group(), _ -> new ArrayList<>()).add(each.term()));
    List<List<String>> commands = new ArrayList<>();
    // SKIPINITIALSCAN has no effect here. It is passed so that a first term that is spelled
    // SKIPINITIALSCAN is not parsed as the option.
    groups.forEach((group, terms) ->
        commands.addAll(batches(List.of("FT.SYNUPDATE", index, group, "SKIPINITIALSCAN"), terms)));
    return commands;
  }

  private static List<List<String>> batches(List<String> head, List<String> words) {
    return words.stream()
        .gather(Gatherers.windowFixed(WORDS_OF_COMMAND))
        .map(batch -> Stream.concat(head.stream(), batch.stream()).toList())
        .toList();
  }
}
