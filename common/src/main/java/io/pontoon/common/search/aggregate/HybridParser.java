package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Splits the arguments of FT.HYBRID into its clauses. */
@NullMarked
final class HybridParser {
  private static final String NO_DIALECT =
      "DIALECT is not supported in FT.HYBRID or any of its subqueries. Please check the"
          + " documentation on search-default-dialect configuration.";

  final String text;
  final HybridVector vector;
  final HybridScoring scoring = new HybridScoring();
  final HybridSteps steps;

  /**
   * The options shared with FT.AGGREGATE: those for both subqueries, and those for the text
   * subquery only.
   */
  final List<String> options = new ArrayList<>();

  final List<String> textOptions = new ArrayList<>();
  @Nullable String textAlias;
  boolean hasCursor;

  HybridParser(Words words, IndexDefinition definition) {
    if (!words.accept("2") && ByteStrings.number(words.peek(0)) >= 1) {
      throw new SearchException("FT.HYBRID currently supports only two subqueries");
    }
    if (!words.accept("SEARCH")) {
      throw new SearchException(
          words.position() > 0
              ? "SEARCH keyword is required"
              : "Invalid subqueries count: expected an unsigned integer");
    }
    text = words.next("SEARCH");
    while (!words.accept("VSIM")) {
      readTextOption(words);
    }
    vector = new HybridVector(words);
    steps = new HybridSteps(definition);
    Set<String> seen = new TreeSet<>();
    while (words.hasNext()) {
      readClause(once(seen, words.next()), words);
      seen.removeAll(List.of("LOAD", "APPLY"));
    }
    if (seen.contains("NOSORT") && seen.contains("SORTBY")) {
      throw new SearchException("NOSORT is not allowed with SORTBY");
    }
    steps.addDefaults(!seen.contains("NOSORT"));
  }

  private void readTextOption(Words words) {
    if (!words.hasNext()) {
      throw new SearchException("VSIM argument is required");
    } else if (words.accept("SCORER")) {
      textOptions.addAll(List.of("SCORER", words.next("SCORER")));
    } else if (words.accept("YIELD_SCORE_AS")) {
      textAlias = words.next("YIELD_SCORE_AS");
    } else {
      throw words.accept("DIALECT")
          ? new SearchException(NO_DIALECT)
          : unknown(words.next(), "SEARCH");
    }
  }

  private void readClause(String keyword, Words words) {
    switch (keyword) {
      case "COMBINE" -> scoring.read(words);
      case "PARAMS" -> options.addAll(HybridSteps.counted(keyword, words.counted(keyword)));
      case "TIMEOUT", "FORMAT" -> options.addAll(List.of(keyword, words.next(keyword)));
      case "WITHCURSOR" -> {
        hasCursor = true;
        options.add(keyword);
        while (words.peek(0).matches("(?i)COUNT|MAXIDLE")) {
          options.addAll(List.of(words.next(), words.next(keyword)));
        }
      }
      case "NOSORT" -> {}
      case "DIALECT" -> throw new SearchException(NO_DIALECT);
      case "EXPLAINSCORE" ->
          throw new SearchException("EXPLAINSCORE is not yet supported by FT.HYBRID");
      default -> {
        if (!steps.read(keyword, words)) {
          throw unknown(keyword);
        }
      }
    }
  }

  /**
   * Returns the keyword in upper case and adds it to {@code seen}; throws if it was there already.
   */
  static String once(Set<String> seen, String word) {
    String keyword = SearchException.excerpt(word).toUpperCase(Locale.ROOT);
    if (!seen.add(keyword)) {
      throw new SearchException(keyword + ": Argument specified multiple times");
    }
    return keyword;
  }

  static Words counted(Words words, String clause) {
    if (ByteStrings.number(words.peek(0)) >= words.remaining()) {
      throw new SearchException(
          "Not enough arguments in "
              + clause
              + ", specified "
              + SearchException.excerpt(words.next())
              + " but provided only "
              + words.remaining());
    }
    return new Words(words.counted(clause));
  }

  static SearchException unknown(String keyword) {
    return new SearchException(keyword + ": Unknown argument");
  }

  static SearchException unknown(String word, String clause) {
    return new SearchException(
        "Unknown argument `" + SearchException.excerpt(word) + "` in " + clause);
  }
}
