package io.pontoon.common.script;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.common.lua.syntax.Expression;
import io.pontoon.common.lua.syntax.Expression.Binary;
import io.pontoon.common.lua.syntax.Expression.Call;
import io.pontoon.common.lua.syntax.Expression.Concat;
import io.pontoon.common.lua.syntax.Expression.Constant;
import io.pontoon.common.lua.syntax.Expression.Constructor;
import io.pontoon.common.lua.syntax.Expression.Field;
import io.pontoon.common.lua.syntax.Expression.Global;
import io.pontoon.common.lua.syntax.Expression.Index;
import io.pontoon.common.lua.syntax.Expression.Lambda;
import io.pontoon.common.lua.syntax.Expression.Local;
import io.pontoon.common.lua.syntax.Expression.Logical;
import io.pontoon.common.lua.syntax.Expression.Method;
import io.pontoon.common.lua.syntax.Expression.Parenthesized;
import io.pontoon.common.lua.syntax.Expression.Unary;
import io.pontoon.common.lua.syntax.Expression.Upvalue;
import io.pontoon.common.lua.syntax.Expression.Varargs;
import io.pontoon.common.lua.syntax.Operator;
import io.pontoon.common.lua.syntax.Statement;
import io.pontoon.common.lua.syntax.Variable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Proves from a syntax tree that a script touches only the keys that it is given, and that it does
 * not publish.
 *
 * <p>The proof holds when {@code KEYS} is only read, {@code redis.call} and {@code redis.pcall} are
 * only called, none of them or of {@code redis} is handed to anything, and nothing reaches the
 * globals by another way. A local variable that is never reassigned stands for its definition, and
 * the second variable of a loop over {@code ipairs(KEYS)} for an element of {@code KEYS}.
 */
final class KeyAnalysis {
  private static final Set<String> GUARDED =
      Set.of("KEYS", "redis", "server", "_G", "load", "loadstring");
  private static final int NAME_MAX = 64;

  /** A loop with a larger constant bound is not plain. */
  private static final int ITERATIONS_MAX = 1024;

  /**
   * What is proved of a script.
   *
   * @param plainCalls the commands that it calls if it is also plain, else null. A plain script has
   *     no functions, and no loops but single ones over its arguments.
   * @param copies see {@link Script#copies}
   */
  record Proof(boolean declaresAllKeys, List<CommandSpec> plainCalls, int copies) {
    static final Proof NONE = new Proof(false, null, Integer.MAX_VALUE);
  }

  /** Expressions whose value may go anywhere. */
  private final ArrayDeque<Expression> escaping = new ArrayDeque<>();

  /** Loop variables that hold elements of KEYS. */
  private final Set<Variable> keyVariables = new LinkedHashSet<>();

  private final List<CommandSpec> calls = new ArrayList<>();
  private final WrittenValues written = new WrittenValues();
  private boolean hasLoop;
  private boolean proved = true;
  private boolean isPlain = true;
  private boolean isInLoop;

  private KeyAnalysis() {}

  static Proof of(Lambda chunk) {
    KeyAnalysis analysis = new KeyAnalysis();
    analysis.block(List.of(), chunk.body());
    while (analysis.proved && !analysis.escaping.isEmpty()) {
      analysis.expression(analysis.escaping.pop());
    }
    return analysis.proved
        ? new Proof(true, analysis.isPlain ? List.copyOf(analysis.calls) : null, analysis.copies())
        : Proof.NONE;
  }

  private int copies() {
    if (!isPlain || !written.areSmall()) {
      return Integer.MAX_VALUE;
    }
    return hasLoop ? ITERATIONS_MAX : calls.size();
  }

  private void block(List<Expression> values, List<Statement> body) {
    escaping.addAll(values);
    body.forEach(this::statement);
  }

  private void statement(Statement statement) {
    switch (statement) {
      case Statement.Declare declare -> declare(declare.variables(), declare.values());
      case Statement.DeclareFunction declare -> escaping.add(declare.function());
      case Statement.Assign assign -> {
        for (int i = 0; i < assign.targets().size(); i++) {
          target(assign.targets().get(i), i, assign.values());
        }
        escaping.addAll(assign.values());
      }
      case Statement.Invoke invoke -> escaping.add(invoke.call());
      case Statement.Do block -> block(List.of(), block.body());
      case Statement.If conditional -> {
        conditional.branches().forEach(branch -> block(List.of(branch.condition()), branch.body()));
        block(List.of(), conditional.otherwise());
      }
      case Statement.While loop -> loop(false, List.of(loop.condition()), loop.body());
      case Statement.Repeat loop -> loop(false, List.of(loop.condition()), loop.body());
      case Statement.NumericFor loop ->
          loop(loop.range().stream().allMatch(KeyAnalysis::isSmall), loop.range(), loop.body());
      case Statement.GenericFor loop -> genericFor(loop);
      case Statement.Return result -> escaping.addAll(result.values());
      case Statement.Break _ -> {}
    }
  }

  /** The iterator and KEYS stay in the loop's hidden state, so KEYS does not escape. */
  private void genericFor(Statement.GenericFor loop) {
    boolean isOverKeys = isOver(loop, "KEYS");
    if (isOverKeys && loop.variables().size() > 1 && !loop.variables().get(1).isReassigned()) {
      keyVariables.add(loop.variables().get(1));
    }
    loop(isOverKeys || isOver(loop, "ARGV"), isOverKeys ? List.of() : loop.values(), loop.body());
  }

  private static boolean isOver(Statement.GenericFor loop, String table) {
    return loop.values().size() == 1
        && loop.values().getFirst() instanceof Call call
        && (isGlobal(call.function(), "ipairs") || isGlobal(call.function(), "pairs"))
        && call.arguments().size() == 1
        && isGlobal(call.arguments().getFirst(), table);
  }

  private void loop(boolean isBounded, List<Expression> values, List<Statement> body) {
    boolean wasInLoop = isInLoop;
    isPlain &= isBounded && !wasInLoop;
    isInLoop = true;
    hasLoop = true;
    block(values, body);
    isInLoop = wasInLoop;
  }

  /** Whether a loop's bound is a small integer, or about the number of arguments. */
  private static boolean isSmall(Expression bound) {
    Expression value = meaning(bound);
    return value instanceof Binary binary
        ? (binary.operator() == Operator.ADD || binary.operator() == Operator.SUBTRACT)
            && isSmallTerm(binary.left())
            && isSmallTerm(binary.right())
        : isSmallTerm(value);
  }

  private static boolean isSmallTerm(Expression term) {
    return switch (meaning(term)) {
      case Constant(Double number) -> Math.abs(number) <= ITERATIONS_MAX && number % 1 == 0;
      case Unary length ->
          length.operator().equals("#")
              && (isGlobal(length.operand(), "KEYS") || isGlobal(length.operand(), "ARGV"));
      default -> false;
    };
  }

  /** Another name for something guarded is harmless; its uses are looked at. */
  private void declare(List<Variable> variables, List<Expression> values) {
    for (int i = 0; i < variables.size(); i++) {
      written.assign(variables.get(i), i, values);
    }
    for (int i = 0; i < values.size(); i++) {
      boolean isAlias =
          i < variables.size()
              && variables.get(i).definition() != null
              && (values.get(i) instanceof Global || values.get(i) instanceof Index)
              && isGuarded(values.get(i));
      if (!isAlias) {
        escaping.add(values.get(i));
      }
    }
  }

  private void target(Expression target, int place, List<Expression> values) {
    if (target instanceof Local local) {
      written.assign(local.variable(), place, values);
    } else if (target instanceof Index index) {
      written.write(values); // The table may be ARGV.
      escaping.add(index.table());
      escaping.add(index.key());
    }
  }

  private void expression(Expression value) {
    proved &= !isGuarded(value);
    switch (value) {
      case Constant _, Varargs _, Local _, Upvalue _, Global _ -> {}
      case Index index -> index(index);
      case Call call -> call(call);
      case Method method -> escaping.add(method.receiver());
      case Unary unary -> read(unary.operand());
      case Binary binary -> escaping.addAll(List.of(binary.left(), binary.right()));
      case Logical logical -> escaping.addAll(logical.operands());
      case Concat concat -> escaping.addAll(concat.operands());
      case Parenthesized outer -> escaping.add(outer.inner());
      case Constructor constructor -> constructor.fields().forEach(this::field);
      case Lambda function -> {
        isPlain = false;
        block(List.of(), function.body());
      }
    }
  }

  private void field(Field field) {
    if (field.key() != null) {
      escaping.add(field.key());
    }
    escaping.add(field.value());
  }

  private void read(Expression value) {
    if (!isGlobal(value, "KEYS")) {
      escaping.add(value);
    }
  }

  private void index(Index index) {
    if (!(isLibrary(index.table()) && index.key() instanceof Constant)) {
      read(index.table());
      escaping.add(index.key());
    }
  }

  private void call(Call call) {
    if (isCommandCall(call.function())) {
      CommandSpec command = command(call.arguments());
      proved &= command != null && hasDeclaredKeys(command, call.arguments());
      if (proved) {
        calls.add(command);
        if (command.isWrite()) {
          written.write(call.arguments());
        }
        // A page of a scan differs between replicas, so a group refuses the script that reads one.
        isPlain &= !command.name().endsWith("scan");
      }
    } else {
      escaping.add(call.function());
    }
    if (isGlobal(call.function(), "unpack")) {
      call.arguments().forEach(this::read);
    } else {
      escaping.addAll(call.arguments());
    }
  }

  /** Null unless the first word is a constant that names a command. */
  private static CommandSpec command(List<Expression> words) {
    return !words.isEmpty()
            && meaning(words.getFirst()) instanceof Constant(String name)
            && name.length() <= NAME_MAX
        ? CommandTable.standard().find(name)
        : null;
  }

  private boolean hasDeclaredKeys(CommandSpec command, List<Expression> words) {
    if (command.hasSubcommands()
        || command.hasShardChannels()
        || command.has(Trait.FOLLOWS_LINKS)
        || command.has(CommandSpec.Flag.MOVABLEKEYS)
        || command.name().equals("copy") // Its option DB changes the destination's name.
        || (command.hasKeys() && !command.has(Trait.NAMED_KEYS))) {
      return false;
    }
    if (!command.hasKeys() || command.firstKey() == 0) {
      return command.name().equals("time");
    }
    int lastWord = words.size() - 1;
    boolean open = words.getLast().isMultiple();
    if (open
        && (command.lastKey() < 0 || command.lastKey() >= lastWord)
        && !isKey(words.getLast())) {
      return false;
    }
    int last =
        command.lastKey() >= 0
            ? Math.min(command.lastKey(), lastWord)
            : open ? lastWord : words.size() + command.lastKey();
    for (int at = command.firstKey(); at <= last; at += command.keyStep()) {
      if (!isKey(words.get(at))) {
        return false;
      }
    }
    return true;
  }

  /** Whether all its values are elements of KEYS, or nil, which no command takes. */
  private boolean isKey(Expression word) {
    return switch (meaning(word)) {
      case Local local -> keyVariables.contains(local.variable());
      case Upvalue upvalue -> keyVariables.contains(upvalue.variable());
      case Index index -> isGlobal(index.table(), "KEYS");
      case Call call ->
          isGlobal(call.function(), "unpack")
              && !call.arguments().isEmpty()
              && isGlobal(call.arguments().getFirst(), "KEYS");
      default -> false;
    };
  }

  private static boolean isGuarded(Expression value) {
    return meaning(value) instanceof Global global && GUARDED.contains(global.name())
        || isCommandCall(value);
  }

  private static boolean isCommandCall(Expression function) {
    return meaning(function) instanceof Index index
        && isLibrary(index.table())
        && index.key() instanceof Constant(String name)
        && (name.equals("call") || name.equals("pcall"));
  }

  private static boolean isLibrary(Expression value) {
    return isGlobal(value, "redis") || isGlobal(value, "server");
  }

  private static boolean isGlobal(Expression value, String name) {
    return meaning(value) instanceof Global global && global.name().equals(name);
  }

  /**
   * The definition of a variable that has one, else the expression itself. Only one step is
   * followed.
   */
  private static Expression meaning(Expression value) {
    Expression definition =
        switch (value) {
          case Local local -> local.variable().definition();
          case Upvalue upvalue -> upvalue.variable().definition();
          default -> null;
        };
    return definition == null ? value : definition;
  }
}
