package io.pontoon.ops.mirror.follow;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The search definitions that dumps have given to standbys. Batches carry no definitions, so a
 * standby keeps an index or a word that the cluster has removed since its dump.
 */
@NullMarked
final class SentDefinitions {
  private static final String DICTIONARY = "FT.DICTADD";

  /** Commands as {@link IndexWriter#commands} gives them, with one word for each FT.DICTADD. */
  private final Set<List<String>> sent = new LinkedHashSet<>();

  void add(List<List<String>> definitions) {
    sent.addAll(singly(definitions));
  }

  private static Set<List<String>> singly(List<List<String>> definitions) {
    Set<List<String>> commands = new LinkedHashSet<>();
    for (List<String> words : definitions) {
      if (words.getFirst().equals(DICTIONARY)) {
        words.stream()
            .skip(2)
            .forEach(word -> commands.add(List.of(DICTIONARY, words.get(1), word)));
      } else {
        commands.add(words);
      }
    }
    return commands;
  }

  /**
   * The commands that remove what was sent but is not among the current definitions, which must
   * follow. An index that has changed is dropped, because no command removes a field or a synonym.
   */
  List<List<String>> removals(List<List<String>> current) {
    Set<List<String>> kept = singly(current);
    return sent.stream()
        .filter(words -> !kept.contains(words))
        .map(words ->
            switch (words.getFirst()) {
              case DICTIONARY -> List.of("FT.DICTDEL", words.get(1), words.get(2));
              case "FT.ALIASUPDATE" -> List.of("FT._ALIASDELIFX", words.get(1));
              default -> List.of("FT._DROPINDEXIFX", words.get(1));
            })
        .distinct()
        .toList();
  }
}
