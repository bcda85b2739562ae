package io.pontoon.node.command.vector;

import io.pontoon.node.command.collection.Rejection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Turns a filter into postfix order, without recursion. The result is a sequence of constants,
 * fields and operators.
 */
@NullMarked
final class FilterParser {
  private static final int QUOTED_MAX = 1000;

  /** The value of a top-level attribute. */
  record Field(String name) {}

  private final TextCursor in;
  private final List<Object> steps = new ArrayList<>();
  private final Deque<FilterOperator> waiting = new ArrayDeque<>();
  private int operands;

  FilterParser(byte[] filter) {
    in = new TextCursor(filter);
  }

  List<Object> parse() {
    List<Object> tokens = new ArrayList<>();
    while (in.hasMore()) {
      tokens.add(
          token(
              tokens.isEmpty()
                  || (tokens.getLast() instanceof FilterOperator last
                      && last != FilterOperator.CLOSE)));
    }
    for (Object token : tokens) {
      if (token instanceof FilterOperator operator) {
        add(operator);
      } else {
        steps.add(token);
        operands++;
      }
    }
    emitFrom(0);
    require(waiting.isEmpty() && operands == 1);
    return steps;
  }

  private void add(FilterOperator operator) {
    if (operator == FilterOperator.CLOSE) {
      emitFrom(0);
      require(waiting.poll() != null);
      return;
    } else if (operator != FilterOperator.OPEN && operator != FilterOperator.NOT) {
      emitFrom(operator.precedence + (operator == FilterOperator.POWER ? 1 : 0));
    }
    waiting.push(operator);
  }

  private void emitFrom(int precedence) {
    while (!waiting.isEmpty() && waiting.element().precedence >= precedence) {
      operands -= waiting.element().operands() - 1;
      require(operands > 0);
      steps.add(waiting.pop());
    }
  }

  private Object token(boolean expectsOperand) {
    char first = in.peek(0);
    if (isDigit(first)
        || isQuote(first)
        || (expectsOperand && first == '-' && isDigit(in.peek(1)))) {
      return constant();
    } else if (isInName(in.peek(1)) && in.take(".")) {
      return new Field(in.takeWhile(FilterParser::isInName));
    } else if (in.take("[")) {
      List<Object> values = new ArrayList<>();
      while (!in.take("]")) {
        values.add(constant());
        require(in.take(",") || in.peek(0) == ']');
      }
      return values;
    } else if (in.take("null")) {
      return FilterOperator.NULL;
    }
    for (FilterOperator operator : FilterOperator.values()) {
      if (in.take(operator.symbol) || in.take(operator.word)) {
        return operator;
      }
    }
    // Skip the unknown word before failing, because Redis's error message quotes only the text that
    // follows the word.
    in.takeWhile(c -> (c < 0x80 && Character.isLetter(c)) || "+-*%/!()<>=|&".indexOf(c) >= 0);
    throw invalid();
  }

  /** Parses a constant. As in Redis, a string keeps the backslashes of its escapes. */
  private Object constant() {
    if (isQuote(in.peek(0))) {
      String text = in.takeQuoted();
      if (text == null) {
        throw invalid();
      }
      return text;
    }
    require(in.peek(0) == '-' || isDigit(in.peek(0)));
    String sign = in.take("-") ? "-" : "";
    double number =
        FilterOperator.parse(sign + in.takeWhile(c -> isDigit(c) || ".eE".indexOf(c) >= 0));
    require(!Double.isNaN(number));
    return number;
  }

  private static boolean isQuote(int c) {
    return c == '"' || c == '\'';
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isInName(int c) {
    return c == '_' || c == '-' || (c < 0x80 && Character.isLetterOrDigit(c));
  }

  private void require(boolean holds) {
    if (!holds) {
      throw invalid();
    }
  }

  private Rejection invalid() {
    String rest = in.rest();
    return new Rejection(
        "ERR syntax error in FILTER expression near: "
            + rest.substring(0, Math.min(rest.length(), QUOTED_MAX)));
  }
}
