package io.pontoon.common.lua.syntax;

import java.util.List;

/**
 * A node of the syntax tree that has no value. A {@code line} is the one that Lua names when it
 * fails.
 */
public sealed interface Statement {
  /** Each {@code for} keeps its state in so many slots in front of its variables. */
  int LOOP_SLOTS = 3;

  record Declare(List<Variable> variables, List<Expression> values) implements Statement {}

  /** {@code local function}: the variable is in scope within the function. */
  record DeclareFunction(Variable variable, Expression.Lambda function) implements Statement {}

  record Assign(List<Expression> targets, List<Expression> values, int line) implements Statement {}

  /** A call whose results are discarded. */
  record Invoke(Expression.Call call) implements Statement {}

  record Do(List<Statement> body) implements Statement {}

  record If(List<Branch> branches, List<Statement> otherwise) implements Statement {}

  record Branch(Expression condition, List<Statement> body) {}

  record While(Expression condition, List<Statement> body) implements Statement {}

  record Repeat(List<Statement> body, Expression condition) implements Statement {}

  /** {@code range} is the start, the limit and the step. */
  record NumericFor(Variable variable, List<Expression> range, List<Statement> body, int line)
      implements Statement {}

  record GenericFor(
      List<Variable> variables, List<Expression> values, List<Statement> body, int line)
      implements Statement {}

  record Return(List<Expression> values) implements Statement {}

  record Break() implements Statement {}
}
