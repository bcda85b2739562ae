package io.pontoon.node.store.json.path;

import com.google.re2j.Pattern;
import io.pontoon.node.store.json.text.Slice;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Rewrites {@code \w}, {@code \d}, {@code \s} and their negations in a valid pattern, which are
 * ASCII in RE2/J and Unicode in Redis. It uses RE2/J's tables, because those of the JDK may differ
 * between replicas.
 */
@NullMarked
final class UnicodeClasses {
  private static final String WORD = "\\pL\\pM\\p{Nd}\\p{Nl}\\p{Pc}";
  private static final String SPACE = "\\t-\\r\\x{85}\\pZ";

  // NO_WORD and NO_SPACE list the assigned characters that are not in WORD and SPACE.
  // They must be spelled out, because a negated class cannot be nested in another class.
  private static final String NO_WORD =
      "\\p{No}\\p{Pd}\\p{Ps}\\p{Pe}\\p{Pi}\\p{Pf}\\p{Po}\\pZ\\pC\\x{1f000}-\\x{1faff}\\pS";
  private static final String NO_SPACE =
      "\\x00-\\x08\\x0e-\\x1f\\x7f-\\x84\\x86-\\x9f\\x{1f000}-\\x{10ffff}"
          + "\\pL\\pM\\pN\\pP\\pS\\p{Cf}\\p{Co}";

  private static final int VERTICAL_TAB = 0x0b;

  private static final IntPredicate IS_WORD =
      new RegexProgram(Pattern.compile("[" + WORD + "]")).classes.getFirst();

  private final String pattern;
  private int at;

  private UnicodeClasses(String pattern) {
    this.pattern = pattern;
  }

  static boolean isWord(int rune) {
    return IS_WORD.test(rune);
  }

  /**
   * Whether the ASCII and Unicode character classes give the same result for a text. The text must
   * be ASCII. It must also have no vertical tab, which RE2/J's ASCII space class lacks.
   */
  static boolean agreeWithAscii(Slice text) {
    for (int i = text.from(); i < text.to(); i++) {
      if (text.bytes()[i] < 0 || text.bytes()[i] == VERTICAL_TAB) {
        return false;
      }
    }
    return true;
  }

  static String widen(String pattern) {
    UnicodeClasses in = new UnicodeClasses(pattern);
    StringBuilder out = new StringBuilder();
    while (in.at < pattern.length()) {
      String token = pattern.startsWith("\\Q", in.at) ? in.upTo("\\E") : in.token();
      out.append(token.equals("[") ? in.bracketed() : alone(token));
    }
    return out.toString();
  }

  /** The next character or escape. */
  private String token() {
    int from = at;
    at = Math.min(pattern.length(), at + (pattern.charAt(at) == '\\' ? 2 : 1));
    return pattern.substring(from, at);
  }

  private String upTo(String last) {
    int from = at;
    int found = pattern.indexOf(last, at + 2);
    at = found < 0 ? pattern.length() : found + last.length();
    return pattern.substring(from, at);
  }

  private static String alone(String token) {
    return switch (token) {
      case "\\w", "\\s", "\\d", "\\D" -> "[" + member(token) + "]";
      case "\\W" -> "[^" + WORD + "]";
      case "\\S" -> "[^" + SPACE + "]";
      default -> token;
    };
  }

  /**
   * Rewrites one token of a bracketed class to its Unicode form. Each replacement ends with a named
   * class, so that a hyphen after it does not start a range.
   */
  private static String member(String token) {
    return switch (token) {
      case "\\w" -> WORD;
      case "\\W" -> NO_WORD;
      case "\\s" -> SPACE;
      case "\\S" -> NO_SPACE;
      case "\\d" -> "\\p{Nd}";
      case "\\D" -> "\\P{Nd}";
      default -> token;
    };
  }

  /**
   * Rewrites a bracketed class whose opening bracket has been read. Inside brackets, the rewritten
   * {@code \W} and {@code \S} miss the characters that Unicode has not assigned. So they are also
   * added as alternatives outside the brackets, which lets {@code [\s\S]} match every character.
   */
  private String bracketed() {
    boolean isNegated = pattern.startsWith("^", at);
    StringBuilder members = new StringBuilder(isNegated ? "[" + token() : "[");
    StringBuilder alternatives = new StringBuilder();
    for (int first = at; at < pattern.length() && (at == first || pattern.charAt(at) != ']'); ) {
      boolean isNamed = pattern.startsWith("[:", at) && pattern.indexOf(":]", at + 2) >= 0;
      String token = isNamed ? upTo(":]") : token();
      members.append(member(token));
      if (!isNegated && (token.equals("\\W") || token.equals("\\S"))) {
        alternatives.append('|').append(alone(token));
      }
    }
    at++;
    return "(?:" + members + "]" + alternatives + ")";
  }
}
