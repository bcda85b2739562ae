package io.pontoon.common.search.spelling;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.Words;
import io.pontoon.common.search.query.Clause;
import io.pontoon.common.search.query.Operator;
import io.pontoon.common.search.query.Query;
import io.pontoon.common.search.query.QueryOptions;
import io.pontoon.common.search.text.TermPattern;
import io.pontoon.common.search.text.WordForms;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of FT.SPELLCHECK.
 *
 * @param terms the query's words, in order
 * @param included the names of dictionaries with further suggestions
 * @param excluded the names of dictionaries whose words count as correct
 * @param givesCounts whether scores are numbers of documents, and correct words are listed too
 */
@NullMarked
public record SpellCheck(
    List<Term> terms,
    Language language,
    List<String> included,
    List<String> excluded,
    boolean givesCounts) {
  private static final int DISTANCE_MAX = 4;
  private static final int TERMS_MAX = 256;
  private static final int DICTIONARIES_MAX = 64;

  /** Redis suggests nothing for a word with more characters. */
  private static final int CHARACTERS_MAX = 100;

  /**
   * A word to check.
   *
   * @param fields the text fields, in at least one of which a suggestion must occur; null for all
   */
  public record Term(TermPattern pattern, @Nullable BitSet fields) {
    public String text() {
      return pattern.text();
    }

    /** Whether a lower-case word equals this term, in its written or its normalized form. */
    public boolean is(String word) {
      return word.equals(text()) || word.equals(pattern.normalized());
    }

    /** Whether a lower-case word is close enough to be suggested. */
    public boolean isNear(String word) {
      int longest = 3 * (CHARACTERS_MAX + DISTANCE_MAX);
      return text().length() <= longest
          && word.length() <= longest
          && !word.isEmpty()
          && pattern.matches(word)
          && ByteStrings.decode(text()).length() <= CHARACTERS_MAX;
    }
  }

  /** Parses the arguments that follow the index's name. */
  public static SpellCheck parse(List<String> arguments, IndexDefinition definition, int dialect) {
    Words words = new Words(arguments);
    String text = words.next("FT.SPELLCHECK");
    QueryOptions options = new QueryOptions(dialect);
    options.settings().followRedis8();
    options.accept(new Words(List.of("VERBATIM")));
    List<String> included = new ArrayList<>();
    List<String> excluded = new ArrayList<>();
    int distance = 1;
    boolean givesCounts = false;
    while (words.hasNext()) {
      if (words.accept("DISTANCE")) {
        distance = distance(words);
      } else if (words.accept("FULLSCOREINFO")) {
        givesCounts = true;
      } else if (words.accept("TERMS")) {
        if (words.remaining() < 2) {
          throw new SearchException("TERM arg is given but no TERM params comes after");
        } else if (words.accept("INCLUDE")) {
          included.add(words.next());
        } else if (words.accept("EXCLUDE")) {
          excluded.add(words.next());
        } else {
          throw new SearchException("bad format, exclude/include operation was not given");
        }
      } else if (!options.accept(words)) {
        words.next(); // Redis ignores unknown arguments here.
      }
    }
    Query query = options.parse(text, definition, false);
    List<Term> terms = terms(query, distance);
    if (terms.size() > TERMS_MAX || included.size() + excluded.size() > DICTIONARIES_MAX) {
      throw new SearchException(
          "FT.SPELLCHECK takes at most %d words and %d dictionaries"
              .formatted(TERMS_MAX, DICTIONARIES_MAX));
    }
    return new SpellCheck(terms, query.language(), included, excluded, givesCounts);
  }

  /**
   * The words to check. A word's normalized form is not listed separately, because the word's
   * {@link TermPattern} matches that form too.
   */
  private static List<Term> terms(Query query, int distance) {
    List<Term> terms = new ArrayList<>();
    for (Clause clause : query.root().subtree()) {
      if (clause.operator() instanceof Operator.Term term
          && term.tagField() == null
          && (term.origin() != Operator.Origin.EXPANSION || WordForms.isDerived(term.text()))) {
        TermPattern pattern = new TermPattern(TermPattern.Kind.FUZZY, term.text(), distance);
        terms.add(new Term(pattern.inLanguage(query.language()), clause.fields()));
      }
    }
    return terms;
  }

  private static int distance(Words words) {
    if (!words.hasNext()) {
      throw new SearchException("DISTANCE arg is given but no DISTANCE comes after");
    }
    String word = words.next();
    if (!word.matches("[1-" + DISTANCE_MAX + "]")) {
      throw new SearchException(
          "bad distance given, distance must be a natural number between 1 to " + DISTANCE_MAX);
    }
    return Integer.parseInt(word);
  }
}
