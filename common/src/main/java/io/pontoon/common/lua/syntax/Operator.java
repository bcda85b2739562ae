package io.pontoon.common.lua.syntax;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** The binary operators and how tightly each binds to either side (Lua 5.1 manual, 2.5.6). */
public enum Operator {
  OR("or", 1, 1),
  AND("and", 2, 2),
  EQUAL("==", 3, 3),
  NOT_EQUAL("~=", 3, 3),
  LESS("<", 3, 3),
  LESS_EQUAL("<=", 3, 3),
  GREATER(">", 3, 3),
  GREATER_EQUAL(">=", 3, 3),
  CONCAT("..", 5, 4),
  ADD("+", 6, 6),
  SUBTRACT("-", 6, 6),
  MULTIPLY("*", 7, 7),
  DIVIDE("/", 7, 7),
  MODULO("%", 7, 7),
  POWER("^", 10, 9);

  static final int UNARY_PRECEDENCE = 8;
  private static final Map<String, Operator> BY_SYMBOL =
      Arrays.stream(values())
          .collect(Collectors.toUnmodifiableMap(each -> each.symbol, each -> each));

  final String symbol;
  final int left;
  final int right;

  Operator(String symbol, int left, int right) {
    this.symbol = symbol;
    this.left = left;
    this.right = right;
  }

  /** Null when the token is no binary operator. */
  static Operator of(String symbol) {
    return BY_SYMBOL.get(symbol);
  }
}
