package io.pontoon.common.lua.vm;

import io.pontoon.common.lua.code.Instruction;
import io.pontoon.common.lua.code.Opcode;
import io.pontoon.common.lua.code.Origin;
import io.pontoon.common.lua.code.Prototype;
import io.pontoon.common.lua.syntax.Expression;
import io.pontoon.common.lua.syntax.Statement;
import java.util.Arrays;

/**
 * The frame of a Lua function, and what each {@link Opcode} does to it. An instruction that calls a
 * function or a metamethod is completed by {@link #receive}.
 */
final class Interpreter extends Activation {
  private static final int STEPS_PER_POWER = 16;

  private final Machine machine;
  private final Meter meter;
  private final Closure closure;
  private final Instruction[] code;
  private final Object[] registers;
  private Object[] varargs;

  /** The index of the next instruction. */
  private int pc;

  /** The results with which the open list of the next instruction ends. */
  private Object openResults;

  /** Whether the comparison under way is the opposite of what its metamethod says. */
  private boolean negated;

  /** How many operands a concatenation has left after the metamethod under way; otherwise 0. */
  private int operandsLeft;

  /** How many frames this one has replaced. */
  long tailCalls;

  Interpreter(Machine machine, Closure closure, Object[] values, int offset, int count) {
    this.machine = machine;
    this.closure = closure;
    Prototype prototype = closure.prototype;
    meter = machine.meter();
    code = prototype.code();
    meter.allocateSlots(prototype.registers());
    registers = new Object[prototype.registers()];
    int named = Math.min(count, prototype.parameters());
    for (int i = 0; i < named; i++) {
      registers[i] = values[offset + i];
    }
    if (prototype.surplus() != Expression.Surplus.DROPPED) {
      keepSurplus(values, offset + named, count - named);
    }
  }

  private void keepSurplus(Object[] values, int offset, int count) {
    if (closure.prototype.surplus() == Expression.Surplus.VARARGS) {
      varargs = copy(values, offset, count);
      return;
    }
    LuaTable table = new LuaTable(meter, count, 1);
    table.setItems(1, values, offset, count);
    table.set("n", (double) count);
    registers[closure.prototype.parameters()] = table;
  }

  @Override
  void advance() {
    Object[] r = registers;
    do {
      meter.charge(1);
      Instruction i = code[pc++];
      switch (i.opcode()) {
        case MOVE -> r[i.a()] = i.valueB(r);
        case NEW_CELL -> r[i.a()] = new Cell(meter, r[i.a()]);
        case GET_CELL -> r[i.a()] = ((Cell) r[i.b()]).value;
        case SET_CELL -> ((Cell) r[i.a()]).value = i.valueB(r);
        case GET_UPVALUE -> r[i.a()] = upvalue(i.b());
        case SET_UPVALUE -> ((Cell) closure.upvalues[i.a()]).value = i.valueB(r);
        case GET_GLOBAL -> index(i, machine.globals, i.constantB());
        case SET_GLOBAL -> assign(i, machine.globals);
        case GET_TABLE -> index(i, i.valueB(r), i.valueC(r));
        case SET_TABLE -> assign(i, r[i.a()]);
        case NEW_TABLE -> r[i.a()] = new LuaTable(meter, i.b(), i.c());
        case SET_LIST -> setList(i);
        case METHOD -> method(i, i.valueB(r));
        case CLOSURE -> makeClosure(i.a(), (Prototype) i.constantB());
        case VARARGS -> store(varargs, i.a(), i.c());
        case ADD, SUBTRACT, MULTIPLY, DIVIDE, MODULO, POWER, NEGATE ->
            arithmetic(i, i.valueB(r), i.valueC(r));
        case EQUAL, NOT_EQUAL -> equality(i, i.valueB(r), i.valueC(r));
        case LESS, LESS_EQUAL -> order(i, i.valueB(r), i.valueC(r));
        case NOT -> r[i.a()] = !Values.isTrue(i.valueB(r));
        case LENGTH -> r[i.a()] = length(i, i.valueB(r));
        case CONCAT -> concat(i);
        case JUMP -> pc = i.a();
        case JUMP_IF -> pc = Values.isTrue(i.valueB(r)) ? i.a() : pc;
        case JUMP_UNLESS -> pc = Values.isTrue(i.valueB(r)) ? pc : i.a();
        case FOR_PREPARE -> prepareLoop(i);
        case FOR_LOOP -> stepLoop(i);
        case ITERATE_LOOP -> stepIteration(i);
        case CALL, TAIL_CALL, ITERATE -> call(i);
        case RETURN -> machine.leave(results(i));
      }
    } while (machine.top == this && !meter.mustPause());
  }

  @Override
  void receive(Object results) {
    Instruction i = current();
    switch (i.opcode()) {
      case CALL, TAIL_CALL -> store(results, i.a(), i.c());
      case ITERATE -> store(results, i.a() + Statement.LOOP_SLOTS, i.c());
      case SET_TABLE, SET_GLOBAL -> {}
      case EQUAL, NOT_EQUAL, LESS, LESS_EQUAL ->
          registers[i.a()] = Values.isTrue(Values.first(results)) != negated;
      case CONCAT -> {
        registers[i.a() + operandsLeft - 1] = Values.first(results);
        pc--;
      }
      default -> registers[i.a()] = Values.first(results);
    }
  }

  Instruction current() {
    return code[pc - 1];
  }

  /** Whether the current instruction is a call in the source. */
  boolean isCalling() {
    Opcode opcode = current().opcode();
    return opcode == Opcode.CALL || opcode == Opcode.TAIL_CALL;
  }

  /** The name of the function that it is calling, or null. */
  Origin callee() {
    return isCalling() || current().opcode() == Opcode.ITERATE ? current().origin(0) : null;
  }

  Position position() {
    return new Position(closure.chunk.name(), closure.chunk.label(), current().line());
  }

  private Object upvalue(int index) {
    Object held = closure.upvalues[index];
    return held instanceof Cell cell ? cell.value : held;
  }

  /** The closure is stored before it captures, so that a local function finds itself. */
  private void makeClosure(int target, Prototype prototype) {
    Closure made = new Closure(meter, closure.chunk, prototype);
    registers[target] = made;
    int[] captures = prototype.captures();
    for (int n = 0; n < captures.length; n++) {
      made.upvalues[n] = captures[n] >= 0 ? registers[captures[n]] : closure.upvalues[~captures[n]];
    }
  }

  private void index(Instruction i, Object object, Object key) {
    if (object instanceof LuaTable table) {
      Object value = table.get(key);
      if (value != null || table.metatable() == null) {
        registers[i.a()] = value;
        return;
      }
    }
    Metamethods.index(machine, object, key, i.origin(0));
  }

  private void method(Instruction i, Object receiver) {
    registers[i.a() + 1] = receiver;
    index(i, receiver, i.constantC());
  }

  private void assign(Instruction i, Object object) {
    if (object instanceof LuaTable table && table.metatable() == null) {
      table.set(i.valueB(registers), i.valueC(registers));
    } else {
      Metamethods.assign(machine, object, i.valueB(registers), i.valueC(registers), i.origin(0));
    }
  }

  private void setList(Instruction i) {
    LuaTable table = (LuaTable) registers[i.a()];
    if (i.open()) {
      Object[] items = openList(i.a() + 1, i.b());
      table.setItems(i.c(), items, 0, items.length);
    } else {
      table.setItems(i.c(), registers, i.a() + 1, i.b());
    }
  }

  private void call(Instruction i) {
    if (i.open()) {
      Object[] values = openList(i.a() + 1, i.b());
      machine.call(registers[i.a()], values, 0, values.length);
    } else {
      machine.call(registers[i.a()], registers, i.a() + 1, i.b());
    }
  }

  private Object results(Instruction i) {
    if (i.open()) {
      return i.b() == 0 ? openResults : openList(i.a(), i.b());
    }
    return i.b() == 1 ? registers[i.a()] : copy(registers, i.a(), i.b());
  }

  private Object[] copy(Object[] values, int offset, int count) {
    if (count == 0) {
      return Values.NONE;
    }
    meter.allocateSlots(count);
    return Arrays.copyOfRange(values, offset, offset + count);
  }

  private Object[] openList(int first, int count) {
    Object[] rest = Values.all(openResults);
    openResults = null;
    meter.allocateSlots(count + rest.length);
    if (count == 0) {
      return rest;
    }
    Object[] list = new Object[count + rest.length];
    System.arraycopy(registers, first, list, 0, count);
    System.arraycopy(rest, 0, list, count, rest.length);
    return list;
  }

  private void store(Object results, int first, int count) {
    if (count == 1) {
      registers[first] = Values.first(results);
    } else if (count == Instruction.ALL) {
      openResults = results;
    } else if (count > 0) {
      Object[] values = Values.all(results);
      meter.chargeScan(count);
      for (int n = 0; n < count; n++) {
        registers[first + n] = n < values.length ? values[n] : null;
      }
    }
  }

  private void arithmetic(Instruction i, Object left, Object right) {
    if (left instanceof Double x && right instanceof Double y) {
      registers[i.a()] = compute(i.opcode(), x, y);
    } else {
      coercedArithmetic(i, left, right);
    }
  }

  private void coercedArithmetic(Instruction i, Object left, Object right) {
    Double x = Values.toNumber(meter, left);
    Double y = Values.toNumber(meter, right);
    if (x != null && y != null) {
      registers[i.a()] = compute(i.opcode(), x, y);
    } else if (!Metamethods.tryBinary(machine, event(i.opcode()), left, right)) {
      throw LuaError.ofType(
          "perform arithmetic on", x == null ? left : right, i.origin(x == null ? 0 : 1));
    }
  }

  private double compute(Opcode opcode, double x, double y) {
    return switch (opcode) {
      case ADD -> x + y;
      case SUBTRACT -> x - y;
      case MULTIPLY -> x * y;
      case DIVIDE -> x / y;
      case MODULO -> x - Math.floor(x / y) * y;
      case POWER -> {
        meter.charge(STEPS_PER_POWER);
        yield Values.power(x, y);
      }
      default -> -x;
    };
  }

  private static String event(Opcode opcode) {
    return switch (opcode) {
      case ADD -> "__add";
      case SUBTRACT -> "__sub";
      case MULTIPLY -> "__mul";
      case DIVIDE -> "__div";
      case MODULO -> "__mod";
      case POWER -> "__pow";
      default -> "__unm";
    };
  }

  private void equality(Instruction i, Object left, Object right) {
    negated = i.opcode() == Opcode.NOT_EQUAL;
    boolean same = Values.same(meter, left, right);
    if (same
        || !(left instanceof LuaTable)
        || !Metamethods.tryComparison(machine, "__eq", left, right)) {
      registers[i.a()] = same != negated;
    }
  }

  private void order(Instruction i, Object left, Object right) {
    boolean strict = i.opcode() == Opcode.LESS;
    if (left instanceof Double x && right instanceof Double y) {
      registers[i.a()] = strict ? x < y : x <= y;
    } else if (left instanceof String x && right instanceof String y) {
      int order = Values.compare(meter, x, y);
      registers[i.a()] = strict ? order < 0 : order <= 0;
    } else {
      orderByMetamethod(strict, left, right);
    }
  }

  /** Without {@code __le}, {@code x <= y} is {@code not (y < x)}. */
  private void orderByMetamethod(boolean strict, Object x, Object y) {
    negated = false;
    if (Metamethods.tryComparison(machine, strict ? "__lt" : "__le", x, y)) {
      return;
    }
    negated = true;
    if (strict || !Metamethods.tryComparison(machine, "__lt", y, x)) {
      throw Metamethods.unordered(x, y);
    }
  }

  private static double length(Instruction i, Object value) {
    if (value instanceof LuaTable table) {
      return table.length();
    }
    if (value instanceof String text) {
      return text.length();
    }
    throw LuaError.ofType("get length of", value, i.origin(0));
  }

  /**
   * Joins from the right as far as the operands are text; after a metamethod the instruction runs
   * again.
   */
  private void concat(Instruction i) {
    int end = i.a() + (operandsLeft == 0 ? i.b() : operandsLeft);
    int last = end - 1;
    while (last > i.a() && Values.isText(registers[last]) && Values.isText(registers[last - 1])) {
      last--;
    }
    if (last < end - 1) {
      registers[last] = join(last, end);
    }
    operandsLeft = last - i.a();
    if (operandsLeft > 0
        && !Metamethods.tryBinary(machine, "__concat", registers[last - 1], registers[last])) {
      int wrong = Values.isText(registers[last - 1]) ? last : last - 1;
      throw LuaError.ofType("concatenate", registers[wrong], i.origin(wrong - i.a()));
    }
  }

  private String join(int from, int to) {
    String[] parts = new String[to - from];
    long length = 0;
    for (int n = 0; n < parts.length; n++) {
      parts[n] = Values.toText(meter, registers[from + n]);
      registers[from + n] = null;
      length += parts[n].length();
    }
    meter.allocateString(length);
    return parts.length == 2 ? parts[0] + parts[1] : String.join("", parts);
  }

  private void prepareLoop(Instruction i) {
    double start = loopNumber(i.b(), "initial value");
    loopNumber(i.b() + 1, "limit");
    registers[i.b()] = start - loopNumber(i.b() + 2, "step");
    pc = i.a();
  }

  private double loopNumber(int register, String what) {
    Double number = Values.toNumber(meter, registers[register]);
    if (number == null) {
      throw LuaError.ofOperation("'for' " + what + " must be a number");
    }
    registers[register] = number;
    return number;
  }

  private void stepLoop(Instruction i) {
    double limit = (Double) registers[i.b() + 1];
    double step = (Double) registers[i.b() + 2];
    double counter = (Double) registers[i.b()] + step;
    if (step > 0 ? counter <= limit : limit <= counter) {
      Double boxed = counter;
      registers[i.b()] = boxed;
      registers[i.b() + Statement.LOOP_SLOTS] = boxed;
      pc = i.a();
    }
  }

  private void stepIteration(Instruction i) {
    Object control = registers[i.b() + Statement.LOOP_SLOTS];
    if (control != null) {
      registers[i.b() + 2] = control;
      pc = i.a();
    }
  }

  @Override
  protected void trace(Census census) {
    census.add(caller);
    census.add(closure);
    census.add(registers);
    census.add(varargs);
    census.add(openResults);
  }
}
