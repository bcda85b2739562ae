package io.pontoon.common.lua.code;

import io.pontoon.common.lua.syntax.Expression;
import io.pontoon.common.lua.syntax.Expression.Binary;
import io.pontoon.common.lua.syntax.Expression.Call;
import io.pontoon.common.lua.syntax.Expression.Global;
import io.pontoon.common.lua.syntax.Expression.Index;
import io.pontoon.common.lua.syntax.Expression.Lambda;
import io.pontoon.common.lua.syntax.Expression.Local;
import io.pontoon.common.lua.syntax.Expression.Upvalue;
import io.pontoon.common.lua.syntax.Statement;
import io.pontoon.common.lua.syntax.Variable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Emits the instructions of one function's statements. A local variable lives in the register of
 * its slot; one that closures share lives in a cell there, so that no closure refers to a frame.
 */
public final class FunctionCompiler {
  private final Assembler out = new Assembler();
  private final Dialect dialect;
  private final ExpressionCompiler expressions;

  /** For each open loop, innermost first, the jumps that leave it. */
  private final ArrayDeque<List<Integer>> exits = new ArrayDeque<>();

  private FunctionCompiler(Dialect dialect) {
    this.dialect = dialect;
    this.expressions = new ExpressionCompiler(out, dialect);
  }

  /**
   * Compiles a function and those within it.
   *
   * @throws SyntaxException when one needs too many registers
   */
  public static Prototype compile(Lambda function, Dialect dialect) {
    FunctionCompiler compiler = new FunctionCompiler(dialect);
    compiler.block(function.parameters(), function.body());
    compiler.returnValues(List.of());
    return compiler.out.finish(function);
  }

  /** A block whose first variables have their values when it is entered. */
  private void block(List<Variable> variables, List<Statement> body) {
    int outside = out.top();
    out.setTop(outside + variables.size());
    makeCells(variables);
    for (Statement statement : body) {
      statement(statement);
    }
    out.setTop(outside);
  }

  private void makeCells(List<Variable> variables) {
    for (Variable variable : variables) {
      if (variable.isShared()) {
        out.emit(Opcode.NEW_CELL, variable.slot(), 0, 0);
      }
    }
  }

  private void statement(Statement statement) {
    switch (statement) {
      case Statement.Declare declare -> declare(declare.variables(), declare.values());
      case Statement.DeclareFunction declare ->
          declareFunction(declare.variable(), declare.function());
      case Statement.Assign assign -> assign(assign);
      case Statement.Invoke invoke -> expressions.push(invoke.call(), 0);
      case Statement.Do block -> block(List.of(), block.body());
      case Statement.If conditional -> conditional(conditional);
      case Statement.While loop -> loop(() -> whileLoop(loop));
      case Statement.Repeat loop -> loop(() -> repeatLoop(loop));
      case Statement.NumericFor loop -> loop(() -> numericFor(loop));
      case Statement.GenericFor loop -> loop(() -> genericFor(loop));
      case Statement.Return result -> returnValues(result.values());
      case Statement.Break _ -> exits.getFirst().add(out.jump(Opcode.JUMP, Operand.NIL));
    }
  }

  private void declare(List<Variable> variables, List<Expression> values) {
    expressions.pushExactly(values, variables.size());
    makeCells(variables);
  }

  private void declareFunction(Variable variable, Lambda function) {
    if (variable.isShared()) {
      declare(List.of(variable), List.of());
      out.emit(Opcode.SET_CELL, variable.slot(), expressions.push(function));
      out.setTop(variable.slot() + 1);
    } else {
      expressions.push(function);
    }
  }

  private void assign(Statement.Assign assign) {
    int top = out.top();
    if (assign.targets().size() == 1 && assign.values().size() == 1) {
      assignOne(assign.targets().getFirst(), assign.values().getFirst(), assign.line());
    } else {
      assignSeveral(assign);
    }
    out.setTop(top);
  }

  private void assignOne(Expression target, Expression value, int line) {
    if (target instanceof Local(Variable variable)
        && !variable.isShared()
        && (value instanceof Binary || value instanceof Index)) {
      expressions.push(value);
      out.redirectLast(variable.slot());
    } else {
      List<Operand> parts = new ArrayList<>();
      place(target, expressions::operand, parts, line).accept(expressions.operand(value));
    }
  }

  /**
   * Stores from right to left. As in Lua, a local variable that is a target's table or key is read
   * at the store, unless a target further right assigns to it.
   */
  private void assignSeveral(Statement.Assign assign) {
    List<Consumer<Operand>> places = new ArrayList<>();
    List<Operand> parts = new ArrayList<>();
    Function<Expression, Operand> evaluate =
        dialect == Dialect.VERSION_5 ? expressions::push : expressions::operand;
    for (Expression target : assign.targets()) {
      if (target instanceof Local(Variable variable)) {
        copyIfUsed(variable, parts);
      }
      places.add(place(target, evaluate, parts, assign.line()));
    }
    int first = out.top();
    expressions.pushExactly(assign.values(), places.size());
    for (int i = places.size() - 1; i >= 0; i--) {
      places.get(i).accept(Operand.ofRegister(first + i, null));
    }
  }

  /** Replaces the variable by a copy of its present value wherever it is among the parts. */
  private void copyIfUsed(Variable variable, List<Operand> parts) {
    for (int i = 0; i < parts.size(); i++) {
      Operand part = parts.get(i);
      if (part.register() == variable.slot()) {
        int copy = out.reserve();
        out.move(copy, part);
        parts.set(i, Operand.ofRegister(copy, part.origin()));
      }
    }
  }

  /** Evaluates a target's table and key into {@code parts}; returns what emits the store. */
  private Consumer<Operand> place(
      Expression target, Function<Expression, Operand> evaluate, List<Operand> parts, int line) {
    return switch (target) {
      case Local(Variable variable) ->
          value ->
              out.emit(variable.isShared() ? Opcode.SET_CELL : Opcode.MOVE, variable.slot(), value);
      case Upvalue upvalue -> value -> out.emit(Opcode.SET_UPVALUE, upvalue.index(), value);
      case Global global ->
          value ->
              out.at(line).emit(Opcode.SET_GLOBAL, 0, Operand.ofConstant(global.name()), value);
      case Index index -> {
        int at = parts.size();
        parts.add(evaluate.apply(index.table()));
        parts.add(evaluate.apply(index.key()));
        yield value -> {
          Operand table = parts.get(at);
          Operand key = parts.get(at + 1);
          out.at(line).emit(Opcode.SET_TABLE, out.inRegister(table), key, value, table.origin());
        };
      }
      default -> throw new IllegalArgumentException("not a target of an assignment");
    };
  }

  private void conditional(Statement.If conditional) {
    List<Integer> ends = new ArrayList<>();
    int left = conditional.branches().size();
    for (Statement.Branch branch : conditional.branches()) {
      List<Integer> skips = expressions.jumpWhen(false, branch.condition());
      block(List.of(), branch.body());
      if (--left > 0 || !conditional.otherwise().isEmpty()) {
        ends.add(out.jump(Opcode.JUMP, Operand.NIL));
      }
      out.patchHere(skips);
    }
    block(List.of(), conditional.otherwise());
    out.patchHere(ends);
  }

  private void loop(Runnable emit) {
    int outside = out.top();
    exits.push(new ArrayList<>());
    emit.run();
    out.patchHere(exits.pop());
    out.setTop(outside);
  }

  private void whileLoop(Statement.While loop) {
    int start = out.here();
    exits.getFirst().addAll(expressions.jumpWhen(false, loop.condition()));
    block(List.of(), loop.body());
    out.emit(Opcode.JUMP, start, 0, 0);
  }

  private void repeatLoop(Statement.Repeat loop) {
    int start = out.here();
    loop.body().forEach(this::statement);
    out.patch(expressions.jumpWhen(false, loop.condition()), start);
  }

  private void numericFor(Statement.NumericFor loop) {
    int state = out.top();
    expressions.pushExactly(loop.range(), Statement.LOOP_SLOTS);
    int entry = out.at(loop.line()).jump(Opcode.FOR_PREPARE, Operand.ofRegister(state, null));
    block(List.of(loop.variable()), loop.body());
    out.patchHere(List.of(entry));
    out.emit(Opcode.FOR_LOOP, entry + 1, state, 0);
  }

  private void genericFor(Statement.GenericFor loop) {
    int state = out.top();
    expressions.pushExactly(loop.values(), Statement.LOOP_SLOTS);
    int entry = out.jump(Opcode.JUMP, Operand.NIL);
    block(loop.variables(), loop.body());
    out.patchHere(List.of(entry));
    out.at(loop.line())
        .emitList(
            Opcode.ITERATE,
            state,
            2,
            false,
            loop.variables().size(),
            new Origin("local", "(for generator)"));
    out.emit(Opcode.ITERATE_LOOP, entry + 1, state, 0);
  }

  private void returnValues(List<Expression> values) {
    int first = out.top();
    boolean open = expressions.pushAll(values);
    if (values.size() == 1 && values.getFirst() instanceof Call) {
      out.makeTailCall();
    }
    out.emitList(Opcode.RETURN, first, out.top() - first, open, 0);
    out.setTop(first);
  }
}
