package io.pontoon.node.command.vector;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.encoding.Numbers;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * The operators of VSIM's filters. A value is a Double, a String with one character for each byte,
 * a List of values, or {@link #NULL}. Each operator is listed before any operator that is a prefix
 * of it.
 */
@NullMarked
enum FilterOperator {
  OPEN(-1, "("),
  CLOSE(-1, ")"),
  OR(0, "||", "or"),
  AND(1, "&&", "and"),
  EQUAL(2, "=="),
  UNEQUAL(2, "!="),
  AT_LEAST(2, ">="),
  AT_MOST(2, "<="),
  ABOVE(2, ">"),
  BELOW(2, "<"),
  IN(2, "in"),
  PLUS(3, "+"),
  MINUS(3, "-"),
  POWER(5, "**"),
  TIMES(4, "*"),
  DIVIDED(4, "/"),
  REMAINDER(4, "%"),
  NOT(6, "!", "not");

  static final Object NULL = new Object();

  /** The maximum length of a text that is parsed as a number. */
  private static final int DIGITS_MAX = 255;

  /** A double holds every integer with this many digits. */
  private static final int EXACT_DIGITS_MAX = 15;

  final int precedence;
  final String symbol;
  final String word;

  FilterOperator(int precedence, String symbol) {
    this(precedence, symbol, symbol);
  }

  FilterOperator(int precedence, String symbol, String word) {
    this.precedence = precedence;
    this.symbol = symbol;
    this.word = word;
  }

  int operands() {
    return this == NOT ? 1 : 2;
  }

  double apply(Object left, Object right, LongConsumer budget) {
    return switch (this) {
      case NOT -> of(!isTrue(right));
      case OR -> of(isTrue(left) || isTrue(right));
      case AND -> of(isTrue(left) && isTrue(right));
      case EQUAL -> of(areEqual(left, right, budget));
      case UNEQUAL -> of(!areEqual(left, right, budget));
      case IN -> of(contains(right, left, budget));
      default -> {
        budget.accept(this == POWER || this == REMAINDER ? Work.STEPS_OF_ELEMENT : 0);
        yield apply(toNumber(left, budget), toNumber(right, budget));
      }
    };
  }

  double apply(double left, double right) {
    return switch (this) {
      case NOT -> of(right == 0);
      case OR -> of(left != 0 || right != 0);
      case AND -> of(left != 0 && right != 0);
      case EQUAL -> of(left == right);
      case UNEQUAL -> of(left != right);
      case IN -> 0;
      case AT_LEAST -> of(left >= right);
      case AT_MOST -> of(left <= right);
      case ABOVE -> of(left > right);
      case BELOW -> of(left < right);
      case PLUS -> left + right;
      case MINUS -> left - right;
      case TIMES -> left * right;
      case DIVIDED -> left / right;
      case REMAINDER -> left % right;
      default -> StrictMath.pow(left, right);
    };
  }

  private static double of(boolean holds) {
    return holds ? 1 : 0;
  }

  static boolean isTrue(Object value) {
    return value instanceof Double number ? number != 0 : !value.equals(NULL) && !value.equals("");
  }

  /** Returns NaN if the text is not a number. */
  static double parse(String text) {
    return text.length() > DIGITS_MAX
        ? Double.NaN
        : parse(text.getBytes(ISO_8859_1), 0, text.length());
  }

  static double parse(byte[] bytes, int from, int length) {
    if (length > DIGITS_MAX) {
      return Double.NaN;
    }
    long whole = Numbers.parse(bytes, from, length);
    if (whole != Numbers.NOT_A_NUMBER) {
      return (double) whole;
    }
    double decimal =
        length > EXACT_DIGITS_MAX ? Double.NaN : parseShort(bytes, from, from + length);
    return Double.isNaN(decimal) ? Doubles.parseBound(bytes, from, length) : decimal;
  }

  /**
   * Parses a short number like 12.5, and returns NaN for any other form. Its digits and their scale
   * are exact doubles, so their quotient is rounded correctly.
   */
  private static double parseShort(byte[] bytes, int from, int to) {
    boolean isNegative = from < to && bytes[from] == '-';
    long digits = 0;
    long scale = 0;
    for (int at = isNegative ? from + 1 : from; at < to; at++) {
      if (bytes[at] == '.' && scale == 0) {
        scale = 1;
      } else if (bytes[at] >= '0' && bytes[at] <= '9') {
        digits = 10 * digits + (bytes[at] - '0');
        scale *= 10;
      } else {
        return Double.NaN;
      }
    }
    double size = scale > 1 ? (double) digits / scale : Double.NaN;
    return isNegative ? -size : size;
  }

  private static double toNumber(Object value, LongConsumer budget) {
    if (value instanceof String text) {
      budget.accept(Work.STEPS_OF_ELEMENT + (long) Math.min(text.length(), DIGITS_MAX));
      double number = parse(text);
      return Double.isNaN(number) ? 0 : number;
    }
    return value instanceof Double number ? number : 0;
  }

  private static boolean areEqual(Object left, Object right, LongConsumer budget) {
    budget.accept(1 + (left instanceof String text ? Work.of(text.length(), 0) : 0));
    if ((left instanceof String && right instanceof String)
        || left.equals(NULL)
        || right.equals(NULL)) {
      return left.equals(right);
    }
    return toNumber(left, budget) == toNumber(right, budget);
  }

  private static boolean contains(Object whole, Object part, LongConsumer budget) {
    if (whole instanceof String text && part instanceof String sought) {
      budget.accept(Work.of((long) text.length() * sought.length(), 0));
      return text.contains(sought);
    }
    return whole instanceof List<?> values
        && values.stream().anyMatch(each -> areEqual(part, each, budget));
  }
}
