package io.pontoon.common.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.query.Operator.Logic;
import io.pontoon.common.search.text.TermPattern;
import io.pontoon.common.search.text.TermPattern.Kind;
import io.pontoon.common.search.text.Tokenizer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a Chinese prefix, suffix or infix match across adjacent words. Users cannot know where the
 * dictionary splits a text: it indexes 图书馆 as 图书 and 馆, so {@code *书馆} also matches the phrase
 * {@code *书 馆}.
 */
@NullMarked
final class SpanningAffixes {
  private static final int CHARACTERS_MAX = 16;

  /**
   * An indexed word may contain both the wildcard's match and the adjacent characters of the
   * pattern. Phrases are generated for 1 to {@code CUT_MAX} such characters.
   */
  private static final int CUT_MAX = 3;

  private final Operands operands;
  private final Clause clause;
  private final int[] characters;

  /**
   * The prefix and suffix patterns of all generated phrases. They are shared, because each pattern
   * costs a scan of the index's words.
   */
  private final Map<TermPattern, Operator> ends = new LinkedHashMap<>();

  private SpanningAffixes(Operands operands, Clause clause, String text) {
    this.operands = operands;
    this.clause = clause;
    this.characters = ByteStrings.decode(text).codePoints().toArray();
  }

  /**
   * Adds the phrases that a Chinese pattern may also match. The prefix and suffix patterns in these
   * phrases get higher numbers than the query's own patterns. Nodes and routers of release 0.6.0 do
   * not know those numbers, and ignore the added patterns.
   */
  static void add(Clause clause, Operands operands) {
    if (clause.operator instanceof Operator.Pattern pattern
        && pattern.tagField() == null
        && operands.patterns().size() + 2 * (CUT_MAX + 1) <= Operands.PATTERNS_MAX) {
      new SpanningAffixes(operands, clause, pattern.terms().normalized())
          .expand(pattern.terms().kind());
    }
  }

  private void expand(Kind kind) {
    boolean opensStart = kind == Kind.SUFFIX || kind == Kind.INFIX;
    boolean opensEnd = kind == Kind.PREFIX || kind == Kind.INFIX;
    if (!(opensStart || opensEnd) || characters.length > CHARACTERS_MAX) {
      return;
    }
    List<String> words = words(0, characters.length);
    if (words.isEmpty() || IntStream.of(characters).noneMatch(Character::isIdeographic)) {
      return;
    }
    List<Clause> variants = new ArrayList<>();
    for (int head : cuts(opensStart, words.getFirst())) {
      for (int tail : cuts(opensEnd, words.getLast())) {
        if (head + tail <= characters.length && Math.max(head, tail) < characters.length) {
          List<Clause> parts = parts(head, characters.length - tail);
          if (parts.size() > 1) {
            variants.add(new Clause(Logic.PHRASE, parts));
          }
        }
      }
    }
    if (!variants.isEmpty()) {
      variants.addFirst(inFields(new Clause(clause.operator)));
      clause.operator = Logic.OR;
      clause.children = variants;
    }
  }

  /**
   * The numbers of characters to try cutting off one end of the pattern. The characters that are
   * cut off are matched as a part of a longer indexed word. If that end has no asterisk, the only
   * number is 0.
   */
  private static int[] cuts(boolean isOpen, String word) {
    int length = (int) ByteStrings.decode(word).codePoints().count();
    return isOpen
        ? IntStream.concat(IntStream.rangeClosed(1, CUT_MAX), IntStream.of(length))
            .distinct()
            .toArray()
        : new int[] {0};
  }

  /**
   * The clauses of one phrase: a suffix pattern for the characters before {@code from}, the words
   * up to {@code to}, and a prefix pattern for the rest.
   */
  private List<Clause> parts(int from, int to) {
    List<Clause> parts = new ArrayList<>();
    if (from > 0) {
      parts.add(end(Kind.SUFFIX, text(0, from)));
    }
    words(from, to).stream()
        .filter(word -> !operands.isStopWord(word))
        .map(word -> new Operator.Term(null, word, Operator.Origin.EXPANSION))
        .forEach(term -> parts.add(inFields(new Clause(term))));
    if (to < characters.length) {
      parts.add(end(Kind.PREFIX, text(to, characters.length)));
    }
    return parts;
  }

  private Clause end(Kind kind, String text) {
    TermPattern terms = new TermPattern(kind, text, 0);
    return inFields(new Clause(ends.computeIfAbsent(terms, _ -> operands.register(null, terms))));
  }

  private Clause inFields(Clause part) {
    part.fields = clause.fields;
    return part;
  }

  private String text(int from, int to) {
    return ByteStrings.encode(new String(characters, from, to - from));
  }

  private List<String> words(int from, int to) {
    List<String> words = new ArrayList<>();
    for (Tokenizer each = new Tokenizer(text(from, to), Language.CHINESE); each.next(); ) {
      words.add(each.word());
    }
    return words;
  }
}
