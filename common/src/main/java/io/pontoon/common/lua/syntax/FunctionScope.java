package io.pontoon.common.lua.syntax;

import io.pontoon.common.lua.syntax.Expression.Global;
import io.pontoon.common.lua.syntax.Expression.Local;
import io.pontoon.common.lua.syntax.Expression.Surplus;
import io.pontoon.common.lua.syntax.Expression.Upvalue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The names that are visible at the parser's place within one function. The limits are Lua's. */
final class FunctionScope {
  private static final int LOCALS_MAX = 200;
  private static final int UPVALUES_MAX = 60;

  final FunctionScope enclosing;
  final List<Expression> captures = new ArrayList<>();
  Surplus surplus = Surplus.DROPPED;
  int openLoops;

  private final Lexer lexer;
  private final int line;
  private final List<Variable> visible = new ArrayList<>();
  private final List<Variable> upvalues = new ArrayList<>();

  /** What each name means here; one map for all functions of a chunk. */
  private final Map<String, Variable> innermost;

  /** {@code enclosing} is null for the chunk. */
  FunctionScope(FunctionScope enclosing, Lexer lexer, int line) {
    this.enclosing = enclosing;
    this.lexer = lexer;
    this.line = line;
    innermost = enclosing == null ? new TreeMap<>() : enclosing.innermost;
  }

  /** Adds a variable to those that one statement declares; none is visible before {@link #show}. */
  void declare(List<Variable> declared, String name) {
    int slot = visible.size() + declared.size();
    checkRoom(slot, LOCALS_MAX, "local variables");
    declared.add(new Variable(name, slot));
  }

  void show(List<Variable> declared) {
    for (Variable variable : declared) {
      visible.add(variable);
      variable.shadowed = innermost.put(variable.name(), variable);
    }
  }

  int visibleCount() {
    return visible.size();
  }

  /** Ends the scope of all variables but the first {@code count}. */
  void hideFrom(int count) {
    while (visible.size() > count) {
      Variable variable = visible.removeLast();
      innermost.put(variable.name(), variable.shadowed);
    }
  }

  /** A local variable, an upvalue or a global. */
  Expression resolve(String name) {
    Variable variable = innermost.get(name);
    return variable == null ? new Global(name, lexer.lastLine()) : reference(variable);
  }

  private Expression reference(Variable variable) {
    if (variable.slot() < visible.size() && visible.get(variable.slot()) == variable) {
      return new Local(variable);
    }
    if (!upvalues.contains(variable)) {
      captures.add(enclosing.reference(variable));
      checkRoom(upvalues.size(), UPVALUES_MAX, "upvalues");
      variable.captured = true;
      upvalues.add(variable);
    }
    return new Upvalue(variable, upvalues.indexOf(variable));
  }

  void checkRoom(int used, int limit, String what) {
    if (used >= limit) {
      String function = enclosing == null ? "main function" : "function at line " + line;
      throw new SyntaxException(lexer.line(), function + " has more than " + limit + " " + what);
    }
  }
}
