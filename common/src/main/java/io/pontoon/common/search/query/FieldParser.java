package io.pontoon.common.search.query;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.FieldType;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Operator.Circle;
import io.pontoon.common.search.query.Operator.Logic;
import io.pontoon.common.search.query.Operator.Range;
import io.pontoon.common.search.query.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Parses the conditions on tag, numeric, geo and vector fields. */
@NullMarked
final class FieldParser {
  private static final double INFINITY = Double.POSITIVE_INFINITY;

  private final Lexer lexer;
  private final Operands operands;

  private record Bound(double value, boolean open) {}

  FieldParser(Lexer lexer, Operands operands) {
    this.lexer = lexer;
    this.operands = operands;
  }

  static Circle circle(Field field, double longitude, double latitude, double radius, String unit) {
    Circle circle = new Circle(field, longitude, latitude, radius, unit.toLowerCase(Locale.ROOT));
    if (Math.abs(longitude) > 180 || Math.abs(latitude) > 90) {
      throw new SearchException("Invalid GeoFilter lat/lon");
    }
    if (radius <= 0) {
      throw new SearchException("Invalid GeoFilter radius: it must be positive");
    }
    if (Double.isNaN(circle.meters())) {
      throw new SearchException("Invalid GeoFilter unit: use m, km, mi or ft");
    }
    return circle;
  }

  /** Parses the values after an opening brace. */
  Clause tags(Token name) {
    Field field = operands.field(name, FieldType.TAG);
    List<Clause> values = new ArrayList<>();
    do {
      Clause value = tag(field);
      if (value != null) {
        values.add(value);
      }
    } while (lexer.accept("|"));
    do {
      lexer.expect("}");
    } while (lexer.dialect() == 1 && lexer.peek().is("}"));
    return field == null ? nothing() : new Clause(new Operator.Tags(field), values);
  }

  /** Parses the range, circle or vector range after an opening bracket. */
  Clause brackets(Token name) {
    if (lexer.dialect() > 1 && lexer.peek().isKeyword("VECTOR_RANGE")) {
      return vectorRange(name);
    }
    for (Operator.Relation relation : Operator.Relation.values()) {
      if (lexer.dialect() > 1 && lexer.peek().isKeyword(relation.name())) {
        return shape(name, relation);
      }
    }
    boolean hasLowerParameter = lexer.peek().kind() == Kind.PARAMETER;
    Bound first = bound();
    // Redis accepts a range with a single number only from dialect 2 on, but LangChain4j sends one
    // in dialect 1 to delete documents.
    if (!first.open && lexer.accept("]")) {
      return range(name, first, first);
    }
    boolean hasUpperParameter = lexer.peek().kind() == Kind.PARAMETER;
    Bound second = bound();
    if (lexer.accept("]")) {
      if (operands.isStrict) {
        SearchException.refuse(
            hasLowerParameter && first.value == INFINITY, "Bad lower range: inf");
        SearchException.refuse(
            hasUpperParameter && second.value == -INFINITY, "Bad upper range: -inf");
      }
      return range(name, first, second);
    }
    if (first.open || second.open) {
      throw lexer.unexpected();
    }
    double radius = number();
    if (!operands.repliesAsRedis8 && lexer.peek().kind() == Kind.NUMBER) {
      throw lexer.unexpected();
    }
    String unit = operands.nextValue();
    lexer.expect("]");
    Field field = operands.field(name, FieldType.GEO);
    return field == null
        ? nothing()
        : operands.leaf(circle(field, first.value, second.value, radius, unit));
  }

  /** Parses an operator and its number; returns null if no operator follows the field. */
  @Nullable Clause comparison(Token name) {
    for (String symbol : List.of("==", "!=", ">", ">=", "<", "<=")) {
      if (lexer.accept(symbol)) {
        Bound bound = new Bound(number(), symbol.length() == 1);
        Clause range =
            range(
                name,
                symbol.startsWith("<") ? new Bound(-INFINITY, false) : bound,
                symbol.startsWith(">") ? new Bound(INFINITY, false) : bound);
        return symbol.equals("!=") ? new Clause(Logic.NOT, List.of(range)) : range;
      }
    }
    return null;
  }

  /** Parses the parentheses after {@code ismissing}. */
  Clause missing() {
    lexer.expect("(");
    Token name = lexer.expect(Kind.FIELD);
    Field field = Objects.requireNonNull(operands.field(name));
    lexer.expect(")");
    if (!field.has(Field.Flag.INDEXMISSING)) {
      throw Lexer.error("'ismissing' requires defining the field with 'INDEXMISSING'", name);
    }
    return operands.leaf(new Operator.Missing(field));
  }

  /** Parses a KNN clause from its opening bracket on. */
  VectorClause knn() {
    lexer.expect("[");
    if (!lexer.peek().isKeyword("KNN")) {
      throw Lexer.error("Syntax error: Expecting Vector Similarity command", lexer.peek());
    }
    lexer.next();
    Token count = lexer.peek();
    DoubleSupplier k;
    if (operands.repliesAsRedis8) { // Redis checks the field and the vector before k.
      lexer.expect(count.kind() == Kind.PARAMETER ? Kind.PARAMETER : Kind.NUMBER);
      k = () -> neighbors(count, parameterNumber(count, operands.value(count)));
    } else {
      double checked = neighbors(count, number());
      k = () -> checked;
    }
    VectorClause knn = vector(lexer.expect(Kind.FIELD), true, k);
    while (!lexer.accept("]")) {
      knn.set(lexer.expect(Kind.WORD).text(), operands.nextValue());
    }
    return knn;
  }

  private double neighbors(Token count, double k) {
    if (k < 0 || k != Math.rint(k)) {
      String cause =
          operands.repliesAsRedis8 && count.kind() == Kind.PARAMETER
              ? "Invalid numeric value"
              : "Syntax error";
      throw Lexer.error(cause + ": K must be a whole number that is not negative", count);
    }
    if (k > SearchRequest.ROWS_MAX) {
      throw new SearchException(
          "Syntax error: KNN K parameter is too large: a query is limited to "
              + SearchRequest.ROWS_MAX
              + " nearest neighbors",
          Operands.exceeded(SearchRequest.ROWS_MAX, "nearest neighbors"));
    }
    return k;
  }

  private Clause shape(Token name, Operator.Relation relation) {
    lexer.next();
    Token text = lexer.expect(Kind.PARAMETER);
    lexer.expect("]");
    Field field = Objects.requireNonNull(operands.field(name, FieldType.GEOSHAPE));
    return operands.leaf(new Operator.Shape(field, relation, operands.value(text)));
  }

  private Clause vectorRange(Token name) {
    lexer.next();
    double radius = number();
    if (radius < 0) {
      throw new SearchException(
          "Error parsing vector similarity query: negative radius ("
              + ByteStrings.shortNumber(radius)
              + ") given in a range query");
    }
    VectorClause vector = vector(name, false, () -> radius);
    lexer.expect("]");
    return operands.leaf(new Operator.VectorRange(vector));
  }

  private VectorClause vector(Token name, boolean nearest, DoubleSupplier limit) {
    Field field = Objects.requireNonNull(operands.field(name, FieldType.VECTOR));
    Token blob = lexer.expect(Kind.PARAMETER);
    return new VectorClause(
        field, blob.text(), operands.value(blob), nearest, limit.getAsDouble(), operands);
  }

  private @Nullable Clause tag(@Nullable Field field) {
    Token first = lexer.peek();
    if (first.isAffix() || first.kind() == Kind.WILDCARD) {
      lexer.next();
      return field == null ? null : operands.pattern(field, first);
    }
    List<Token> words = new ArrayList<>();
    while (lexer.peek().isPlain()
        || lexer.peek().kind() == Kind.PARAMETER
        || lexer.peek().kind() == Kind.STRING) {
      boolean mixesQuotes =
          !words.isEmpty() && (first.kind() == Kind.STRING || lexer.peek().kind() == Kind.STRING);
      if (mixesQuotes && !operands.repliesAsRedis8) {
        break;
      }
      words.add(lexer.expect(lexer.peek().kind()));
    }
    if (words.isEmpty()) {
      throw lexer.unexpected();
    }
    if (operands.isStrict
        && lexer.dialect() == 1
        && words.size() > 1
        && operands.isStopWord(first)) {
      throw Lexer.error("Syntax error: escape the space behind a stop word", words.get(1));
    }
    return operands.tag(field, words);
  }

  private Clause range(Token name, Bound min, Bound max) {
    Field field = operands.field(name, FieldType.NUMERIC);
    return field == null
        ? nothing()
        : operands.leaf(new Range(field, min.value, min.open, max.value, max.open));
  }

  private Clause nothing() {
    return operands.leaf(Logic.NOTHING);
  }

  private Bound bound() {
    boolean open = lexer.accept("(");
    Token token = lexer.peek();
    if (token.kind() == Kind.PARAMETER && !token.isAffix()) {
      String value = operands.value(lexer.next());
      boolean marked = value.startsWith("(");
      return new Bound(parameterNumber(token, marked ? value.substring(1) : value), open || marked);
    }
    return new Bound(number(), open);
  }

  private double number() {
    int sign = lexer.accept("-") ? -1 : 1;
    if (lexer.peek().kind() == Kind.PARAMETER) {
      Token parameter = lexer.expect(Kind.PARAMETER);
      return sign * parameterNumber(parameter, operands.value(parameter));
    }
    return sign * ByteStrings.number(lexer.expect(Kind.NUMBER).text());
  }

  /**
   * Whether a number has underflowed to zero or overflowed to infinity when its text was parsed.
   */
  private static boolean isOutOfRange(double number, String text) {
    return (number == 0 || Double.isInfinite(number)) && text.matches("[-+0.]*+[1-9].*");
  }

  private double parameterNumber(Token parameter, String value) {
    double number = ByteStrings.number(value);
    if (Double.isNaN(number) || (operands.isStrict && isOutOfRange(number, value))) {
      throw new SearchException(
          "Invalid numeric value (%s) for parameter `%s`"
              .formatted(
                  SearchException.excerpt(value), SearchException.excerpt(parameter.text())));
    }
    return number;
  }
}
