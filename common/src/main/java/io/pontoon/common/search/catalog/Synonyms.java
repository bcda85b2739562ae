package io.pontoon.common.search.catalog;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.text.Tokenizer;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The synonym groups of an index. Each pair of a term and a synonym group is stored twice: once for
 * lookup by term, and once for lookup by group. If the index normalizes the term to a different
 * form, a third entry is stored for that form.
 */
@NullMarked
public record Synonyms(SortedWords words) {
  private static final String BY_TERM = "t";
  private static final String BY_GROUP = "g";
  private static final String BY_NORMALIZED = "n";

  /** The separator within a stored word. UTF-8 never has this byte. */
  private static final char SEPARATOR = 0xff;

  private static final int WORD_MAX = 4096;
  private static final int GROUPS_OF_TERM_MAX = 4096;

  public record Member(String term, String group) {}

  /**
   * The stored words that must be added to put these terms into a synonym group, for an index with
   * this language.
   */
  public SortedSet<String> additions(String givenGroup, List<String> terms, Language language) {
    String group = checked(givenGroup);
    if ((long) terms.size() * group.length() > SearchCatalog.BYTES_MAX) {
      throw new SearchException("Maximum synonym terms limit reached");
    }
    SortedSet<String> added = new TreeSet<>();
    for (String given : terms) {
      String term = ByteStrings.lowerCase(checked(given));
      String groups = BY_TERM + term + SEPARATOR;
      SearchException.refuse(
          added.add(groups + group)
              && !words.contains(groups + group)
              && words.count(groups) >= GROUPS_OF_TERM_MAX,
          "Maximum group IDs per term limit reached");
      added.add(BY_GROUP + group + SEPARATOR + term);
      String normalized = Tokenizer.normalized(term, language);
      if (!normalized.equals(term)) {
        added.add(BY_NORMALIZED + normalized + SEPARATOR + group);
      }
    }
    return added;
  }

  /**
   * The terms of all synonym groups that contain a lower-case word, including the word itself. A
   * term may repeat.
   */
  public Stream<String> of(String word, Language language) {
    String normalized = Tokenizer.normalized(word, language);
    return Stream.of(BY_TERM + word, BY_TERM + normalized, BY_NORMALIZED + normalized)
        .flatMap(prefix -> words.after(prefix + SEPARATOR))
        .distinct()
        .flatMap(group -> words.after(BY_GROUP + group + SEPARATOR));
  }

  /** All pairs of a term and one of its synonym groups. The pairs of one term are adjacent. */
  public Stream<Member> members() {
    return words
        .after(BY_TERM)
        .map(pair -> pair.split(String.valueOf(SEPARATOR), 2))
        .map(parts -> new Member(parts[0], parts[1]));
  }

  private static String checked(String given) {
    String word = SortedWords.normalized(given);
    if (word.length() > WORD_MAX || word.indexOf(SEPARATOR) >= 0) {
      throw new SearchException(
          "A synonym or group ID must be UTF-8 text of at most " + WORD_MAX + " bytes");
    }
    return word;
  }
}
