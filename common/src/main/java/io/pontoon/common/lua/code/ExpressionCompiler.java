package io.pontoon.common.lua.code;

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
import io.pontoon.common.lua.syntax.Variable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Emits the instructions of expressions. To push a value is to compute it into the first free
 * register.
 */
final class ExpressionCompiler {
  /**
   * Items of a constructor are stored in batches of Lua's size, which shows in {@code {1, [1] =
   * 2}}.
   */
  private static final int ITEMS_PER_BATCH = 50;

  private final Assembler out;
  private final Dialect dialect;

  ExpressionCompiler(Assembler out, Dialect dialect) {
    this.dialect = dialect;
    this.out = out;
  }

  /** Constants and local variables stay where they are; anything else is pushed. */
  Operand operand(Expression value) {
    return switch (value) {
      case Constant constant -> Operand.ofConstant(constant.value());
      case Local(Variable variable) ->
          new Operand(variable.slot(), null, variable.isShared(), Origin.of(value));
      case Parenthesized outer -> operand(outer.inner());
      default -> push(value);
    };
  }

  Operand push(Expression value) {
    push(value, 1);
    return Operand.ofRegister(out.top() - 1, Origin.of(value));
  }

  /**
   * Pushes so many values, or {@link Instruction#ALL}; other than 1 only for a call or {@code ...}.
   */
  void push(Expression value, int results) {
    int target = out.top();
    switch (value) {
      case Constant _, Local _ -> out.move(target, operand(value));
      case Parenthesized outer -> push(outer.inner());
      case Upvalue upvalue -> out.emit(Opcode.GET_UPVALUE, target, upvalue.index(), 0);
      case Global global ->
          out.at(global.line()).emit(Opcode.GET_GLOBAL, target, Operand.ofConstant(global.name()));
      case Varargs _ -> out.emit(Opcode.VARARGS, target, 0, results);
      case Lambda function ->
          out.emit(
              Opcode.CLOSURE,
              target,
              Operand.ofConstant(FunctionCompiler.compile(function, dialect)));
      case Unary unary -> unary(unary, target);
      case Logical logical -> logical(logical, target);
      case Concat concat -> concat(concat, target);
      case Constructor constructor -> constructor(constructor.fields());
      case Binary _, Index _, Method _, Call _ -> chain(value, target, results);
    }
    out.setTop(target + Math.max(results, 0));
  }

  /**
   * Pushes all values; returns whether the list is open, that is, ends with a call or {@code ...}.
   */
  boolean pushAll(List<Expression> values) {
    boolean open = !values.isEmpty() && values.getLast().isMultiple();
    for (int i = 0; i < values.size(); i++) {
      push(values.get(i), open && i == values.size() - 1 ? Instruction.ALL : 1);
    }
    return open;
  }

  /** Evaluates all values, and cuts or fills them to {@code count}. */
  void pushExactly(List<Expression> values, int count) {
    int end = out.top() + count;
    for (int i = 0; i < values.size(); i++) {
      boolean fills = i == values.size() - 1 && values.get(i).isMultiple();
      push(values.get(i), fills ? Math.max(end - out.top(), 0) : 1);
    }
    while (out.top() < end) {
      out.move(out.reserve(), Operand.NIL);
    }
    out.setTop(end);
  }

  /** Returns the jumps that are taken when the truth of the condition is {@code truth}. */
  List<Integer> jumpWhen(boolean truth, Expression condition) {
    List<Integer> jumps = new ArrayList<>();
    jumpWhen(truth, condition, jumps);
    return jumps;
  }

  private void jumpWhen(boolean truth, Expression condition, List<Integer> jumps) {
    switch (condition) {
      case Parenthesized outer -> jumpWhen(truth, outer.inner(), jumps);
      case Unary unary when unary.operator().equals("not") ->
          jumpWhen(!truth, unary.operand(), jumps);
      case Logical(Operator operator, List<Expression> operands) -> {
        boolean deciding = operator == Operator.OR;
        List<Integer> skips = new ArrayList<>();
        for (Expression operand : operands.subList(0, operands.size() - 1)) {
          jumpWhen(deciding, operand, deciding == truth ? jumps : skips);
        }
        jumpWhen(truth, operands.getLast(), jumps);
        out.patchHere(skips);
      }
      default -> {
        int top = out.top();
        jumps.add(out.jump(truth ? Opcode.JUMP_IF : Opcode.JUMP_UNLESS, operand(condition)));
        out.setTop(top);
      }
    }
  }

  /** What nests to the left, from the innermost operation outwards. */
  private void chain(Expression whole, int target, int results) {
    ArrayDeque<Expression> links = new ArrayDeque<>();
    Expression first = whole;
    for (Expression inner = leftOf(first); inner != null; inner = leftOf(first)) {
      links.push(first);
      first = inner;
    }
    Operand left = operand(first);
    while (!links.isEmpty()) {
      Expression link = links.pop();
      switch (link) {
        case Binary binary -> binary(binary, target, left, operand(binary.right()));
        case Index index -> {
          Operand key = operand(index.key());
          out.at(index.line()).emit(Opcode.GET_TABLE, target, left, key, left.origin());
        }
        case Method method ->
            out.at(method.line())
                .emit(
                    Opcode.METHOD, target, left, Operand.ofConstant(method.name()), left.origin());
        default -> call((Call) link, target, left, links.isEmpty() ? results : 1);
      }
      out.setTop(target + 1);
      left = Operand.ofRegister(target, Origin.of(link));
    }
  }

  private static Expression leftOf(Expression value) {
    return switch (value) {
      case Binary binary -> binary.left();
      case Index index -> index.table();
      case Method method -> method.receiver();
      case Call call -> call.function();
      default -> null;
    };
  }

  private void call(Call call, int target, Operand function, int results) {
    out.move(target, function);
    out.setTop(target + (call.function() instanceof Method ? 2 : 1));
    boolean open = pushAll(call.arguments());
    out.at(call.line())
        .emitList(Opcode.CALL, target, out.top() - target - 1, open, results, function.origin());
  }

  private void binary(Binary binary, int target, Operand left, Operand right) {
    out.at(binary.line());
    switch (binary.operator()) {
      case GREATER -> out.emit(Opcode.LESS, target, right, left);
      case GREATER_EQUAL -> out.emit(Opcode.LESS_EQUAL, target, right, left);
      default ->
          out.emit(
              Opcode.valueOf(binary.operator().name()),
              target,
              left,
              right,
              left.origin(),
              right.origin());
    }
  }

  private void unary(Unary unary, int target) {
    Operand value = operand(unary.operand());
    Opcode opcode =
        switch (unary.operator()) {
          case "-" -> Opcode.NEGATE;
          case "#" -> Opcode.LENGTH;
          default -> Opcode.NOT;
        };
    out.at(unary.line()).emit(opcode, target, value, value, value.origin());
  }

  private void logical(Logical logical, int target) {
    Opcode decided = logical.operator() == Operator.OR ? Opcode.JUMP_IF : Opcode.JUMP_UNLESS;
    List<Expression> operands = logical.operands();
    List<Integer> exits = new ArrayList<>();
    for (Expression operand : operands.subList(0, operands.size() - 1)) {
      exits.add(out.jump(decided, push(operand)));
      out.setTop(target);
    }
    push(operands.getLast());
    out.patchHere(exits);
  }

  private void concat(Concat concat, int target) {
    Origin[] origins = new Origin[concat.operands().size()];
    for (int i = 0; i < origins.length; i++) {
      origins[i] = push(concat.operands().get(i)).origin();
    }
    out.at(concat.line()).emitList(Opcode.CONCAT, target, origins.length, false, 0, origins);
  }

  private void constructor(List<Field> fields) {
    int table = out.reserve();
    boolean open =
        !fields.isEmpty()
            && fields.getLast().key() == null
            && fields.getLast().value().isMultiple();
    List<Field> single = open ? fields.subList(0, fields.size() - 1) : fields;
    int items = (int) single.stream().filter(field -> field.key() == null).count();
    out.emit(Opcode.NEW_TABLE, table, roundedSize(items), roundedSize(single.size() - items));
    int stored = 0;
    int waiting = 0;
    for (Field field : single) {
      if (field.key() == null) {
        push(field.value());
        waiting++;
      } else {
        Operand key = operand(field.key());
        Operand value = operand(field.value());
        out.at(field.line()).emit(Opcode.SET_TABLE, table, key, value);
      }
      if (waiting == ITEMS_PER_BATCH) {
        out.emit(Opcode.SET_LIST, table, waiting, stored + 1);
        stored += waiting;
        waiting = 0;
      }
      out.setTop(table + 1 + waiting);
    }
    if (open) {
      push(fields.getLast().value(), Instruction.ALL);
    }
    if (open || waiting > 0) {
      out.emitList(Opcode.SET_LIST, table, waiting, open, stored + 1);
    }
  }

  /**
   * Rounds up to four significant bits, as Lua does; it shows in the length of a list with holes.
   */
  private static int roundedSize(int size) {
    int unit = Math.max(1, Integer.highestOneBit(size) >> 3);
    return Math.ceilDiv(size, unit) * unit;
  }
}
