package io.pontoon.node.store.json.path;

import com.google.re2j.Pattern;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.Slice;
import java.util.regex.Matcher;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The regular expression of one {@code =~}, which keeps the last pattern that it compiled. RE2/J
 * matches in linear time, but does not bound compilation, so patterns are checked before that.
 */
@NullMarked
final class Regex {
  /** The maximum length of a pattern once all counted repetitions are expanded. */
  private static final int EXPANDED_MAX = 2000;

  private static final int STEPS_OF_INSTRUCTION = 16;
  private static final int MATCH_WORK_OF_STEP = 24;

  /**
   * The automaton is used once the number of instructions times the text's length reaches this
   * value. Below it, RE2/J's own matcher is faster.
   */
  private static final int AUTOMATON_FROM = 4_000;

  /**
   * The cost in steps of compiling a character class. A class such as {@code \pL} expands to
   * hundreds of ranges, and case folding visits each letter.
   */
  private static final int STEPS_OF_CLASS = 500;

  private static final int STEPS_OF_FOLDED_RANGE = 20_000;

  /** The first of some old Cyrillic letters whose case folding makes RE2/J 1.8 loop forever. */
  private static final int FIRST_UNFOLDABLE = 0x1c80;

  private static final int LAST_UNFOLDABLE = 0x1c88;

  /**
   * Matches counted repetitions, and also escapes, so that their braces are not mistaken for
   * repetitions.
   */
  private static final java.util.regex.Pattern REPETITION =
      java.util.regex.Pattern.compile("\\{([0-9]++)(?:,([0-9]*+))?}|\\\\x\\{\\p{XDigit}++}|\\\\.");

  private static final java.util.regex.Pattern IGNORES_CASE =
      java.util.regex.Pattern.compile("\\(\\?[a-zA-Z-]*i");
  private static final java.util.regex.Pattern UNICODE_CLASS =
      java.util.regex.Pattern.compile("\\\\[pP]");
  private static final java.util.regex.Pattern CHARACTER =
      java.util.regex.Pattern.compile("(?s)\\\\x\\{0*([0-9a-fA-F]{1,6})}|\\\\?(.)");

  private final JsonBudget budget;
  private @Nullable Slice source;
  private @Nullable Pattern compiled;
  private @Nullable RegexProgram program;
  private @Nullable RegexProgram unicodeProgram;

  Regex(JsonBudget budget) {
    this.budget = budget;
  }

  /**
   * Compiles a pattern, and returns whether it is valid.
   *
   * @throws JsonException if it exceeds a limit
   */
  boolean compile(Slice pattern) {
    if (source == null || !source.isSameAs(pattern)) {
      source = pattern;
      program = null;
      unicodeProgram = null;
      if (pattern.length() > 4 * EXPANDED_MAX) {
        throw tooLong();
      }
      String text = pattern.toString();
      budget.step(STEPS_OF_INSTRUCTION * (1 + expandedLength(text)));
      budget.step(STEPS_OF_CLASS * UNICODE_CLASS.matcher(text).results().count());
      if (IGNORES_CASE.matcher(text).find()) {
        checkFolding(text);
      }
      try {
        compiled = Pattern.compile(text);
      } catch (RuntimeException invalid) { // an escaping exception would stop every replica
        compiled = null;
      }
    }
    return compiled != null;
  }

  /** Whether the pattern is valid and matches a part of the text. */
  boolean finds(Slice pattern, Slice text) {
    if (!compile(pattern) || compiled == null) {
      return false;
    }
    long work = compiled.programSize() * (text.length() + 1L);
    budget.step(1 + work / MATCH_WORK_OF_STEP);
    if (work < AUTOMATON_FROM || !Automaton.canRead(text)) {
      return compiled.matcher(text.copy()).find();
    }
    if (program == null) {
      program = new RegexProgram(compiled);
    }
    return new Automaton(program).finds(text);
  }

  /**
   * Like {@link #finds}, but {@code \w}, {@code \d}, {@code \s} and {@code \b} have their Unicode
   * meaning, as in Redis. The Unicode classes are slow to compile. So they are compiled only if the
   * text has a character for which they differ from the ASCII classes.
   */
  boolean findsInUnicode(Slice pattern, Slice text) {
    if (UnicodeClasses.agreeWithAscii(text)) {
      return finds(pattern, text);
    } else if (!compile(pattern) || compiled == null) {
      return false;
    }
    if (unicodeProgram == null) {
      String widened = UnicodeClasses.widen(pattern.toString());
      budget.step((long) STEPS_OF_INSTRUCTION * compiled.programSize());
      budget.step(STEPS_OF_CLASS * UNICODE_CLASS.matcher(widened).results().count());
      try {
        unicodeProgram = new RegexProgram(Pattern.compile(widened));
      } catch (RuntimeException unexpected) { // an escaping exception would stop every replica
        throw new JsonException("ERR a regular expression cannot be applied to text beyond ASCII");
      }
    }
    long work = unicodeProgram.operations.length * (text.length() + 1L);
    budget.step(1 + work / MATCH_WORK_OF_STEP + Math.min(text.length(), Automaton.TRANSITIONS_MAX));
    return new Automaton(unicodeProgram, true).finds(text);
  }

  /**
   * Computes an upper bound on a pattern's length after its counted repetitions are expanded. The
   * pattern is not parsed, so the start of a repeated group is unknown. Such a repetition is
   * therefore assumed to repeat the entire pattern before it.
   */
  private static long expandedLength(String pattern) {
    long length = 0;
    int counted = 0;
    for (Matcher found = REPETITION.matcher(pattern); length <= EXPANDED_MAX && found.find(); ) {
      if (found.group(1) != null) {
        long times = Math.max(1, Math.max(count(found.group(1)), count(found.group(2))));
        boolean followsGroup =
            found.start() > 0 && ")E".indexOf(pattern.charAt(found.start() - 1)) >= 0;
        length += found.start() - counted;
        length = followsGroup ? length * times : length + times;
        counted = found.end();
      }
    }
    length += pattern.length() - counted;
    if (length > EXPANDED_MAX) {
      throw tooLong();
    }
    return length;
  }

  private static JsonException tooLong() {
    return new JsonException(
        "ERR a regular expression exceeds "
            + EXPANDED_MAX
            + " characters when its repetitions are written out");
  }

  private static long count(@Nullable String digits) {
    return digits == null || digits.isEmpty()
        ? 0
        : (long) Math.min(Double.parseDouble(digits), EXPANDED_MAX + 1);
  }

  private void checkFolding(String pattern) {
    int[] points =
        CHARACTER
            .matcher(pattern)
            .results()
            .mapToInt(c ->
                c.group(1) != null ? Integer.parseInt(c.group(1), 16) : c.group(2).codePointAt(0))
            .toArray();
    for (int i = 0; i < points.length; i++) {
      boolean endsRange = i >= 2 && points[i - 1] == '-';
      int lowest = endsRange ? Math.min(points[i - 2], points[i]) : points[i];
      if (points[i] >= FIRST_UNFOLDABLE && lowest <= LAST_UNFOLDABLE) {
        throw new JsonException(
            "ERR a regular expression that ignores case may not include U+1C80 to U+1C88");
      }
      budget.step(
          endsRange && points[i] >= FIRST_UNFOLDABLE
              ? STEPS_OF_FOLDED_RANGE
              : STEPS_OF_INSTRUCTION);
    }
  }
}
