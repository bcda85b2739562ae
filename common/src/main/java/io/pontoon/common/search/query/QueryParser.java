package io.pontoon.common.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.Language;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Operator.Logic;
import io.pontoon.common.search.query.Operator.Origin;
import io.pontoon.common.search.query.Token.Kind;
import io.pontoon.common.search.text.TermPattern;
import io.pontoon.common.search.text.Tokenizer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A recursive-descent parser of queries. A method returns null for an expression that has only stop
 * words, which its parent leaves out.
 *
 * <p>From dialect 2 on, intersection binds more tightly than union, and a sign or field applies to
 * one operand. In dialect 1, adjacent plain words bind most tightly, then union, then intersection;
 * a sign applies to the operands after it, and a field to a union.
 */
@NullMarked
final class QueryParser {
  static final int DEPTH_MAX = 128;

  private static final int FUZZY_MAX = 3;

  private final Lexer lexer;
  private final Operands operands;
  private final FieldParser fields;
  private final boolean legacy;
  private final boolean limitsPositions;
  private int depth;
  private int outerOperands;
  private boolean inTextField;
  private @Nullable VectorClause knn;

  QueryParser(Lexer lexer, Operands operands, boolean limitsPositions) {
    this.limitsPositions = limitsPositions;
    this.lexer = lexer;
    this.operands = operands;
    this.fields = new FieldParser(lexer, operands);
    this.legacy = lexer.dialect() == 1;
  }

  /** Parses the whole query and returns its condition, or the filter of its KNN clause. */
  Clause parse() {
    if (lexer.peek().kind() == Kind.END) {
      return new Clause(Logic.NOTHING);
    }
    Clause root = lexer.accept("*") ? new Clause(Logic.ALL) : expression();
    if (!legacy && lexer.accept("=>")) {
      if (operands.isStrict && outerOperands > 1) {
        throw new SearchException(
            lexer.unexpected().reply() + "; put the filter of KNN in parentheses");
      }
      root = root == null ? new Clause(Logic.ALL) : root;
      knn = nearest(root);
    }
    lexer.expect(Kind.END);
    return root == null ? new Clause(Logic.NOTHING) : root;
  }

  /** Parses a KNN clause. Its weight scales the score of its filter. */
  private VectorClause nearest(Clause filter) {
    VectorClause nearest = fields.knn();
    if (lexer.accept("=>")) {
      double own = filter.weight;
      attributes((name, value) -> {
        if (name.equalsIgnoreCase("weight")) {
          apply(filter, name, value);
          filter.weight *= own;
        } else {
          nearest.set(name, value);
        }
      });
    }
    return nearest;
  }

  @Nullable VectorClause knn() {
    return knn;
  }

  private @Nullable Clause expression() {
    return legacy
        ? intersection(this::legacyUnion, "")
        : union(() -> intersection(this::unary, ""));
  }

  private @Nullable Clause legacyUnion() {
    return union(this::unary);
  }

  private @Nullable Clause union(Supplier<@Nullable Clause> operand) {
    List<Clause> children = new ArrayList<>();
    do {
      add(children, Logic.OR, operand.get());
    } while (lexer.accept("|"));
    return join(Logic.OR, children);
  }

  /** Parses adjacent operands up to one of the symbols in {@code ends}. */
  private @Nullable Clause intersection(Supplier<@Nullable Clause> operand, String ends) {
    List<Clause> children = new ArrayList<>();
    do {
      add(children, Logic.AND, operand.get());
    } while (beginsOperand(lexer.peek(), ends));
    return join(Logic.AND, children);
  }

  private static boolean beginsOperand(Token token, String ends) {
    return token.kind() == Kind.SYMBOL
        ? "(-~%\"".contains(token.text()) && !ends.contains(token.text())
        : token.kind() != Kind.END;
  }

  /**
   * Adds an operand to an AND or OR. As in Redis, if the first operand has the same operator as its
   * parent, its children are added in its place. From dialect 2 on, the second operand is flattened
   * in the same way. A cluster that announces Redis 7.4 flattens the second operand only if SLOP or
   * INORDER requires it.
   */
  private void add(List<Clause> children, Logic logic, @Nullable Clause child) {
    if (child == null) {
      return;
    }
    boolean plain = child.operator == logic && child.fields == null && !child.hasAttributes();
    if (children.isEmpty() && plain) {
      children.addAll(child.children);
    } else if (children.size() == 1
        && plain
        && !legacy
        && (operands.repliesAsRedis8 || limitsPositions)) {
      children.addAll(0, child.children);
    } else {
      children.add(child);
    }
  }

  private static @Nullable Clause join(Logic logic, List<Clause> children) {
    if (children.isEmpty()) {
      return null;
    }
    Clause joined = children.size() == 1 ? children.getFirst() : new Clause(logic, children);
    joined.offset = children.getFirst().offset;
    return joined;
  }

  private @Nullable Clause unary() {
    if (depth++ > DEPTH_MAX) {
      throw new SearchException(
          lexer.unexpected().reply()
              + ": Parser stack overflow. A query is limited to "
              + DEPTH_MAX
              + " levels of nesting",
          Operands.exceeded(DEPTH_MAX, "levels of nesting"));
    }
    int offset = lexer.peek().offset();
    Clause clause;
    if (lexer.accept("-")) {
      clause = signed(Logic.NOT, "-~\"");
    } else if (lexer.accept("~")) {
      clause = signed(Logic.OPTIONAL, "~");
    } else {
      clause = primary();
      while (lexer.peek().is("=>") && lexer.peek(1).is("{")) {
        lexer.next();
        Clause target = clause == null ? new Clause(Logic.NOTHING) : clause;
        attributes((name, value) -> apply(target, name, value));
      }
    }
    depth--;
    outerOperands += depth == 0 ? 1 : 0;
    if (clause != null) {
      clause.offset = offset;
    }
    return clause;
  }

  private @Nullable Clause signed(Logic logic, String legacyEnds) {
    Clause operand = legacy ? intersection(this::legacyUnion, legacyEnds) : unary();
    return operand == null ? null : new Clause(logic, List.of(operand));
  }

  private @Nullable Clause primary() {
    Token token = lexer.peek();
    if (lexer.accept("(")) {
      boolean takesStar = !legacy && !inTextField;
      Clause inner = takesStar && lexer.accept("*") ? operands.leaf(Logic.ALL) : expression();
      lexer.expect(")");
      return inner;
    }
    if (token.is("%")) {
      return fuzzy();
    }
    if (token.is("\"") && legacy) {
      return legacyPhrase();
    }
    if (token.isAffix() || token.kind() == Kind.WILDCARD) {
      return operands.pattern(null, lexer.next());
    }
    if (!legacy && token.isKeyword("ismissing") && lexer.peek(1).is("(")) {
      lexer.next();
      return fields.missing();
    }
    return switch (token.kind()) {
      case FIELD -> field();
      case STRING -> phrase(lexer.next().text());
      case WORD, NUMBER, PARAMETER -> legacy ? legacyWords() : word(Origin.WORD);
      case SYMBOL, END, WILDCARD -> throw lexer.unexpected();
    };
  }

  private @Nullable Clause word(Origin origin) {
    Token token = lexer.next();
    if (operands.isStopWord(token)) {
      return null;
    }
    String text = Operands.normalize(null, operands.value(token));
    // From dialect 2 on, a number has no stem or phonetic code.
    boolean exact = !legacy && !Double.isNaN(ByteStrings.number(text));
    return operands.word(text, exact ? Origin.QUOTED : origin);
  }

  /**
   * Parses adjacent plain words in dialect 1. A stop word ends the sequence, unless at least two
   * words precede it.
   */
  private @Nullable Clause legacyWords() {
    List<Clause> words = new ArrayList<>();
    do {
      add(words, Logic.AND, word(Origin.WORD));
    } while (!words.isEmpty()
        && lexer.peek().isPlain()
        && (words.size() > 1 || !operands.isStopWord(lexer.peek())));
    return join(Logic.AND, words);
  }

  private @Nullable Clause legacyPhrase() {
    lexer.expect("\"");
    List<Clause> words = new ArrayList<>();
    do {
      if (!lexer.peek().isPlain()) {
        throw lexer.unexpected();
      }
      if (operands.language == Language.CHINESE) {
        Clause parts = phrase(lexer.next().text());
        words.addAll(parts == null ? List.of() : parts.children);
      } else {
        add(words, Logic.PHRASE, word(Origin.QUOTED));
      }
    } while (!lexer.accept("\""));
    return join(Logic.PHRASE, words);
  }

  private @Nullable Clause phrase(String text) {
    if (text.isEmpty()) {
      return operands.word(text, Origin.QUOTED);
    }
    List<Clause> words = new ArrayList<>();
    Tokenizer tokenizer = new Tokenizer(text, operands.language);
    while (tokenizer.next()) {
      String word = tokenizer.word();
      if (!operands.isStopWord(word)) {
        words.add(operands.word(word, Origin.QUOTED));
      }
    }
    return words.isEmpty() ? null : new Clause(Logic.PHRASE, words);
  }

  private Clause fuzzy() {
    int distance = 0;
    while (distance < FUZZY_MAX && lexer.accept("%")) {
      distance++;
    }
    String word = ByteStrings.lowerCase(operands.nextValue());
    for (int i = 0; i < distance; i++) {
      lexer.expect("%");
    }
    return operands.pattern(
        null,
        new TermPattern(TermPattern.Kind.FUZZY, word, distance).forgivingEnd(operands.isStrict));
  }

  private @Nullable Clause field() {
    if (inTextField) {
      throw lexer.unexpected();
    }
    Token name = lexer.next();
    Clause comparison = fields.comparison(name);
    if (comparison != null) {
      return comparison;
    }
    List<Token> names = new ArrayList<>(List.of(name));
    while (lexer.accept("|")) {
      names.add(
          lexer.peek().isPlain() || lexer.peek().kind() == Kind.STRING
              ? lexer.next()
              : lexer.expect(Kind.FIELD));
    }
    lexer.expect(":");
    if (names.size() == 1 && lexer.accept("{")) {
      return fields.tags(name);
    }
    if (names.size() == 1 && lexer.accept("[")) {
      return fields.brackets(name);
    }
    return text(names);
  }

  private @Nullable Clause text(List<Token> names) {
    inTextField = !legacy;
    Clause clause = legacy ? legacyUnion() : unary();
    inTextField = false;
    BitSet numbers = new BitSet();
    for (Token name : names) {
      Field field = operands.field(name, FieldType.TEXT);
      if (field != null) {
        numbers.set(field.number());
      }
    }
    if (clause != null) {
      clause.restrict(numbers);
    }
    return clause;
  }

  private void attributes(BiConsumer<String, String> setter) {
    lexer.expect("{");
    while (!lexer.accept("}")) {
      String name = lexer.expect(Kind.PARAMETER).text();
      lexer.expect(":");
      setter.accept(name, operands.nextValue());
      if (!lexer.peek().is("}")) {
        lexer.expect(";");
      }
    }
  }

  private static void apply(Clause clause, String name, String value) {
    double number = ByteStrings.number(value);
    switch (name.toLowerCase(Locale.ROOT)) {
      case "weight" -> {
        check(number >= 0 && Double.isFinite(number), name, value);
        clause.weight = number;
      }
      case "slop" -> {
        check(number >= Clause.ANY_SLOP && number == Math.rint(number), name, value);
        clause.slop = (int) number;
      }
      case "inorder" -> clause.inOrder = truth(name, value);
      case "phonetic" -> clause.phonetic = truth(name, value);
      default -> {
        if (!(clause.operator instanceof Operator.VectorRange range)) {
          throw new SearchException("Invalid attribute " + SearchException.excerpt(name));
        }
        range.vector().set(name, value);
      }
    }
  }

  private static boolean truth(String name, String value) {
    boolean truth = value.equalsIgnoreCase("true") || value.equals("1");
    check(truth || value.equalsIgnoreCase("false") || value.equals("0"), name, value);
    return truth;
  }

  private static void check(boolean valid, String name, String value) {
    if (!valid) {
      throw new SearchException(
          "Invalid value (" + SearchException.excerpt(value) + ") for `" + name + "`");
    }
  }
}
