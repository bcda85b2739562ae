package io.pontoon.common.lua.syntax;

import java.util.List;

/**
 * A node of the syntax tree that has a value. A {@code line} is the one that Lua names when the
 * operation fails.
 *
 * <p>Nesting is bounded, except to the left: {@code a + b + c} and {@code a.b().c} may be as deep
 * as the source is long, and must be walked without recursion.
 */
public sealed interface Expression {
  /** Whether it gives any number of values when it is the last of a list. */
  default boolean isMultiple() {
    return this instanceof Call || this instanceof Varargs;
  }

  /** A literal: null for nil, a Boolean, a Double or a String. */
  record Constant(Object value) implements Expression {}

  /** {@code ...} */
  record Varargs() implements Expression {}

  /** A variable of the function itself. */
  record Local(Variable variable) implements Expression {}

  /** A variable of an enclosing function, and its place among {@link Lambda#captures}. */
  record Upvalue(Variable variable, int index) implements Expression {}

  record Global(String name, int line) implements Expression {}

  record Index(Expression table, Expression key, int line) implements Expression {}

  /** {@code receiver:name}; stands only as the function of a {@link Call}. */
  record Method(Expression receiver, String name, int line) implements Expression {}

  record Call(Expression function, List<Expression> arguments, int line) implements Expression {}

  /** {@code operator} is {@code not}, {@code -} or {@code #}. */
  record Unary(String operator, Expression operand, int line) implements Expression {}

  /** Arithmetic or a comparison. */
  record Binary(Operator operator, Expression left, Expression right, int line)
      implements Expression {}

  /** Two or more operands, all joined by {@code and} or all by {@code or}. */
  record Logical(Operator operator, List<Expression> operands) implements Expression {}

  record Concat(List<Expression> operands, int line) implements Expression {}

  record Parenthesized(Expression inner) implements Expression {}

  record Constructor(List<Field> fields) implements Expression {}

  /** One entry of a table constructor; {@code key} is null for an item of its list. */
  record Field(Expression key, Expression value, int line) {}

  /**
   * A function, or the whole chunk.
   *
   * @param parameters with the implicit {@code self} and {@code arg}
   * @param captures its upvalues, as the enclosing function names them
   */
  record Lambda(
      List<Variable> parameters,
      int namedParameters,
      Surplus surplus,
      List<Expression> captures,
      List<Statement> body)
      implements Expression {}

  /** What becomes of arguments beyond a function's named parameters. */
  enum Surplus {
    DROPPED,
    VARARGS,
    /**
     * The table {@code arg} of Lua 5.0, for a function that declares {@code ...} and never uses it.
     */
    TABLE
  }
}
