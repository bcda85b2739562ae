package io.pontoon.common.search.expression;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.Arrays;
import java.util.OptionalDouble;
import java.util.function.DoubleBinaryOperator;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The binary operators, from the lowest precedence to the highest. */
@NullMarked
enum Operator {
  OR("||", 1),
  AND("&&", 2),
  EQUAL("==", 3),
  UNEQUAL("!=", 3),
  LESS("<", 3),
  AT_MOST("<=", 3),
  GREATER(">", 3),
  AT_LEAST(">=", 3),
  PLUS("+", 4),
  MINUS("-", 4),
  TIMES("*", 5),
  DIVIDE("/", 5),
  MODULO("%", 5),
  POWER("^", 6);

  private final String symbol;
  private final int precedence;

  Operator(String symbol, int precedence) {
    this.symbol = symbol;
    this.precedence = precedence;
  }

  static @Nullable Operator of(String symbol) {
    return Arrays.stream(values())
        .filter(each -> each.symbol.equals(symbol))
        .findAny()
        .orElse(null);
  }

  int precedence() {
    return precedence;
  }

  Expression join(Expression left, Expression right) {
    return switch (this) {
      case OR -> row -> Value.of(isTrue(left, row) || isTrue(right, row));
      case AND -> row -> Value.of(isTrue(left, row) && isTrue(right, row));
      case EQUAL -> row -> Value.of(equal(operand(left, row), operand(right, row)));
      case UNEQUAL -> row -> Value.of(!equal(operand(left, row), operand(right, row)));
      case LESS -> ordering(left, right, order -> order < 0);
      case AT_MOST -> ordering(left, right, order -> order <= 0);
      case GREATER -> ordering(left, right, order -> order > 0);
      case AT_LEAST -> ordering(left, right, order -> order >= 0);
      case PLUS -> arithmetic(left, right, (a, b) -> a + b);
      case MINUS -> arithmetic(left, right, (a, b) -> a - b);
      case TIMES -> arithmetic(left, right, (a, b) -> a * b);
      case DIVIDE -> arithmetic(left, right, (a, b) -> a / b);
      case MODULO -> arithmetic(left, right, (a, b) -> a % b);
      case POWER -> arithmetic(left, right, StrictMath::pow);
    };
  }

  /**
   * Like {@link #join}, but a missing property counts as false, and so does any comparison with a
   * missing property.
   */
  Expression joinLeniently(Expression left, Expression right) {
    if (this == OR || this == AND) {
      return join(falseWithout(left, left), falseWithout(right, right));
    }
    Expression joined = join(left, right);
    return precedence == EQUAL.precedence
        ? falseWithout(left, falseWithout(right, joined))
        : joined;
  }

  private static Expression falseWithout(Expression operand, Expression otherwise) {
    return operand instanceof Expression.Property property
        ? row -> row.get(property.column()) == null ? Value.of(false) : otherwise.evaluate(row)
        : otherwise;
  }

  private static boolean isTrue(Expression expression, Row row) {
    return Values.isTrue(expression.evaluate(row));
  }

  private static Value operand(Expression expression, Row row) {
    Value value = expression.evaluate(row).plain();
    row.handle(Values.bytes(value));
    return value;
  }

  private static Expression arithmetic(Expression left, Expression right, DoubleBinaryOperator op) {
    return row -> {
      OptionalDouble a = Values.number(operand(left, row));
      OptionalDouble b = Values.number(operand(right, row));
      if (a.isEmpty() || b.isEmpty()) {
        throw new SearchException("Could not convert value to a number");
      }
      return Value.of(op.applyAsDouble(a.getAsDouble(), b.getAsDouble()));
    };
  }

  private static Expression ordering(Expression left, Expression right, IntPredicate holds) {
    return row -> Value.of(holds.test(compare(operand(left, row), operand(right, row))));
  }

  private static boolean equal(Value a, Value b) {
    if (a instanceof Value.Numeric || b instanceof Value.Numeric) {
      return Values.number(a).orElse(Double.NaN) == Values.number(b).orElse(Double.NaN);
    }
    return Values.ORDER.compare(a, b) == 0;
  }

  /** Compares two values, as numbers if either is a number. Null is less than everything else. */
  private static int compare(Value a, Value b) {
    boolean numeric = a instanceof Value.Numeric || b instanceof Value.Numeric;
    if (numeric && !Values.isNull(a) && !Values.isNull(b)) {
      return Values.ORDER.compare(asNumber(a), asNumber(b));
    }
    return Values.ORDER.compare(a, b);
  }

  private static Value asNumber(Value value) {
    OptionalDouble number = Values.number(value);
    if (number.isEmpty()) {
      throw new SearchException(
          "Error converting string '"
              + SearchException.excerpt(Values.text(value))
              + "' to number");
    }
    return Value.of(number.getAsDouble());
  }
}
