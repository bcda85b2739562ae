package io.pontoon.common.search.expression;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/** Compiles an expression by precedence climbing. */
@NullMarked
public final class ExpressionParser {
  /**
   * The name of the property that {@code matched_terms} reads. It is empty, so that no client can
   * refer to it with {@code @}.
   */
  public static final String MATCHED_TERMS = "";

  private static final int LENGTH_MAX = 64 << 10;
  private static final int DEPTH_MAX = 128;

  /**
   * The most operators in an expression. A chain of operators is evaluated recursively, so this
   * bounds the stack depth.
   */
  private static final int OPERATORS_MAX = 1024;

  private final Tokens tokens;
  private final ToIntFunction<String> columns;
  private boolean isCondition;
  private int depth;
  private int operators;

  private ExpressionParser(String text, ToIntFunction<String> columns) {
    this.tokens = new Tokens(text);
    this.columns = columns;
  }

  /** Compiles {@code text}; {@code columns} gives each property's column or throws. */
  public static Expression parse(String text, ToIntFunction<String> columns) {
    if (text.length() > LENGTH_MAX) {
      throw tooLarge(LENGTH_MAX + " bytes");
    }
    // The first pass binds nothing, so that a syntax error is reported before an unknown property.
    new ExpressionParser(text, _ -> 0).whole();
    return new ExpressionParser(text, columns).whole();
  }

  /** Compiles the FILTER of an index, in which a comparison with a missing field is false. */
  static Expression parseCondition(String text, ToIntFunction<String> columns) {
    ExpressionParser parser = new ExpressionParser(text, columns);
    parser.isCondition = true;
    return parser.whole();
  }

  private Expression whole() {
    Expression expression = binary(0);
    if (tokens.kind() != Tokens.Kind.END) {
      throw tokens.syntaxError();
    }
    return expression;
  }

  private Expression binary(int precedenceMin) {
    if (++depth > DEPTH_MAX) {
      throw tooLarge(DEPTH_MAX + " levels");
    }
    Expression left = operand();
    while (tokens.kind() == Tokens.Kind.SYMBOL) {
      Operator operator = Operator.of(tokens.content());
      if (operator == null || operator.precedence() < precedenceMin) {
        break;
      }
      if (++operators > OPERATORS_MAX) {
        throw tooLarge(OPERATORS_MAX + " operators");
      }
      tokens.take();
      int tighter = operator == Operator.POWER ? 0 : 1;
      Expression right = binary(operator.precedence() + tighter);
      left = isCondition ? operator.joinLeniently(left, right) : operator.join(left, right);
    }
    depth--;
    return left;
  }

  private Expression operand() {
    if (tokens.accept("!")) {
      Expression negated = binary(Operator.EQUAL.precedence());
      return row -> Value.of(!Values.isTrue(negated.evaluate(row)));
    }
    if (tokens.accept("-")) {
      return Operator.TIMES.join(constant(Value.of(-1)), binary(Integer.MAX_VALUE));
    }
    if (tokens.accept("+")) {
      return number();
    }
    if (tokens.accept("(")) {
      Expression inner = binary(0);
      expect(")");
      return inner;
    }
    return switch (tokens.kind()) {
      case STRING -> constant(Value.of(tokens.take()));
      case PROPERTY -> property(tokens.take());
      case NAME -> named(tokens.take());
      default -> number();
    };
  }

  private Expression number() {
    double number = ByteStrings.number(tokens.content());
    if (tokens.kind() != Tokens.Kind.NUMBER || Double.isNaN(number)) {
      throw tokens.syntaxError();
    }
    tokens.take();
    return constant(Value.of(number));
  }

  private Expression property(String name) {
    return new Expression.Property(name, columns.applyAsInt(name));
  }

  private Expression named(String name) {
    if (tokens.accept("(")) {
      List<Expression> arguments = new ArrayList<>();
      if (!tokens.accept(")")) {
        do {
          arguments.add(binary(0));
        } while (tokens.accept(","));
        expect(")");
      }
      return Functions.call(name, arguments, () -> columns.applyAsInt(MATCHED_TERMS));
    }
    if (name.equals("NULL")) {
      return constant(Values.NULL);
    }
    String unknown = "Unknown symbol '" + SearchException.excerpt(name) + "'";
    throw new SearchException(
        tokens.kind() == Tokens.Kind.END ? unknown : tokens.syntaxError().reply() + ": " + unknown);
  }

  private void expect(String symbol) {
    if (!tokens.accept(symbol)) {
      throw tokens.syntaxError();
    }
  }

  private static Expression constant(Value value) {
    return _ -> value;
  }

  private static SearchException tooLarge(String bound) {
    return new SearchException("An expression may have at most " + bound + "; split it into steps");
  }
}
