package io.pontoon.common.search.text;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Language;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A pattern that matches many terms.
 *
 * @param text for a wildcard it has {@code *}, {@code ?} and backslash escapes; otherwise it is
 *     literal
 * @param normalized the text as it would be indexed. Both match, because the documents of an index
 *     may have different languages
 * @param distance the most edits of a fuzzy term
 * @param forgivesEnd whether a fuzzy term may have one more edit in its last character, as in Redis
 */
@NullMarked
public record TermPattern(
    Kind kind, String text, String normalized, int distance, boolean forgivesEnd) {
  /** The longest text of a pattern, which bounds the time of one comparison. */
  public static final int LENGTH_MAX = 1024;

  /** Wildcards and infixes skip longer terms, because matching them takes quadratic time. */
  private static final int SCANNED_TERM_MAX = 4096;

  private static final String OPERATORS = "*?\\";

  /** The syntax of a pattern. */
  public enum Kind {
    PREFIX,
    SUFFIX,
    INFIX,
    WILDCARD,
    FUZZY
  }

  public TermPattern(Kind kind, String text, int distance) {
    this(kind, text, text, distance, false);
  }

  public TermPattern forgivingEnd(boolean forgives) {
    return new TermPattern(kind, text, normalized, distance, forgives);
  }

  /** A copy of this pattern whose normalized text is that for this language. */
  public TermPattern inLanguage(Language language) {
    String form = Tokenizer.normalized(text, language);
    // Normalization must not turn a full-width asterisk into a wildcard.
    boolean isUsable =
        form.length() <= 2 * LENGTH_MAX
            && (kind != Kind.WILDCARD || operators(form) == operators(text));
    return new TermPattern(kind, text, isUsable ? form : text, distance, forgivesEnd);
  }

  private static long operators(String glob) {
    return glob.chars().filter(c -> OPERATORS.indexOf(c) >= 0).count();
  }

  /**
   * Whether this is a prefix or suffix pattern shorter than {@code affixMin}. Redis ignores those,
   * because they match too much.
   */
  public boolean matchesNothing(int affixMin) {
    return kind != Kind.WILDCARD && kind != Kind.FUZZY && text.length() < affixMin;
  }

  /**
   * The sorted prefixes to scan for matching terms. Every matching term begins with exactly one of
   * them.
   */
  public List<String> prefixes() {
    List<String> both = Stream.of(prefix(text), prefix(normalized)).sorted().toList();
    return both.getLast().startsWith(both.getFirst()) ? both.subList(0, 1) : both;
  }

  private String prefix(String form) {
    if (kind != Kind.WILDCARD) {
      return kind == Kind.PREFIX ? form : "";
    }
    int end = 0;
    while (end < form.length() && OPERATORS.indexOf(form.charAt(end)) < 0) {
      end++;
    }
    return form.substring(0, end);
  }

  /** An estimated upper bound on the byte comparisons that {@link #matches} needs. */
  public int cost(String term) {
    int length = text.length() + (normalized.equals(text) ? 0 : normalized.length());
    int passes = kind == Kind.PREFIX || kind == Kind.SUFFIX ? 1 : Math.max(1, length);
    return Math.min(term.length(), SCANNED_TERM_MAX) * passes;
  }

  public boolean matches(String term) {
    return matches(text, term) || (!normalized.equals(text) && matches(normalized, term));
  }

  private boolean matches(String form, String term) {
    return switch (kind) {
      case PREFIX -> term.startsWith(form);
      case SUFFIX -> term.endsWith(form);
      case INFIX -> term.length() <= SCANNED_TERM_MAX && term.contains(form);
      case WILDCARD ->
          term.length() <= SCANNED_TERM_MAX
              && matchesGlob(ByteStrings.decode(form), ByteStrings.decode(term));
      case FUZZY -> matchesFuzzy(ByteStrings.decode(form), ByteStrings.decode(term));
    };
  }

  private static boolean matchesGlob(String glob, String term) {
    int g = 0;
    int t = 0;
    int afterStar = -1;
    int starEnd = 0;
    while (t < term.length()) {
      int symbol = g < glob.length() ? glob.charAt(g) : -1;
      int literal = symbol == '\\' && g + 1 < glob.length() ? g + 1 : g;
      if (symbol == '*') {
        afterStar = ++g;
        starEnd = t;
      } else if (symbol == '?') {
        g++;
        t += Character.charCount(term.codePointAt(t));
      } else if (symbol >= 0 && glob.charAt(literal) == term.charAt(t)) {
        g = literal + 1;
        t++;
      } else if (afterStar >= 0) {
        g = afterStar;
        t = ++starEnd;
      } else {
        return false;
      }
    }
    while (g < glob.length() && glob.charAt(g) == '*') {
      g++;
    }
    return g == glob.length();
  }

  /**
   * Whether a term matches a fuzzy word. With {@code forgivesEnd}, a term that is too far from the
   * word still matches under two conditions. The term without its last character must be near the
   * word, and the whole term must be near a prefix of the word.
   */
  private boolean matchesFuzzy(String word, String term) {
    return isNear(word, term)
        || (forgivesEnd
            && !term.isEmpty()
            && isNear(word, term.substring(0, term.length() - 1))
            && IntStream.range(Math.max(0, term.length() - distance), word.length())
                .anyMatch(end -> isNear(word.substring(0, end), term)));
  }

  /** Computes the Levenshtein distance row by row, until it must exceed the limit. */
  private boolean isNear(String word, String term) {
    if (Math.abs(word.length() - term.length()) > distance) {
      return false;
    }
    int[] row = new int[term.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= word.length(); i++) {
      int first = Math.max(1, i - distance);
      int diagonal = row[first - 1];
      row[first - 1] = first == 1 ? i : distance + 1;
      int least = row[first - 1];
      for (int j = first; j <= Math.min(term.length(), i + distance); j++) {
        int replaced = diagonal + (word.charAt(i - 1) == term.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
        least = Math.min(least, row[j]);
      }
      if (least > distance) {
        return false;
      }
    }
    return row[term.length()] <= distance;
  }
}
