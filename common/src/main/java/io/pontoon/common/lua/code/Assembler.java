package io.pontoon.common.lua.code;

import io.pontoon.common.lua.syntax.Expression;
import io.pontoon.common.lua.syntax.SyntaxException;
import java.util.ArrayList;
import java.util.List;

/**
 * The instructions of one function while they are written, and its registers, which are used as a
 * stack.
 */
final class Assembler {
  /** Lua has 250; with more, whatever it accepts fits here too. */
  private static final int REGISTERS_MAX = 1000;

  private static final Origin[] UNNAMED = {};

  private final List<Instruction> code = new ArrayList<>();
  private int top;
  private int registers;
  private int line = 1;

  /** The first free register. */
  int top() {
    return top;
  }

  /** Takes or frees registers. */
  void setTop(int newTop) {
    if (newTop > REGISTERS_MAX) {
      throw new SyntaxException(line, "function or expression too complex");
    }
    top = newTop;
    registers = Math.max(registers, top);
  }

  int reserve() {
    setTop(top + 1);
    return top - 1;
  }

  /** Sets the line of the instructions that follow. */
  Assembler at(int sourceLine) {
    line = sourceLine;
    return this;
  }

  /** The index of the next instruction. */
  int here() {
    return code.size();
  }

  void emit(Opcode opcode, int a, int b, int c) {
    emitList(opcode, a, b, false, c, UNNAMED);
  }

  void emit(Opcode opcode, int a, Operand b) {
    emit(opcode, a, b, Operand.NIL, UNNAMED);
  }

  void emit(Opcode opcode, int a, Operand b, Operand c, Origin... origins) {
    int before = top;
    int registerB = read(b);
    int registerC = read(c);
    code.add(
        new Instruction(
            opcode, a, registerB, registerC, b.constant(), c.constant(), false, line, origins));
    top = before;
  }

  void emitList(Opcode opcode, int a, int count, boolean open, int c, Origin... origins) {
    code.add(new Instruction(opcode, a, count, c, null, null, open, line, origins));
  }

  private int read(Operand operand) {
    return operand.inCell() ? inRegister(operand) : operand.register();
  }

  /** The register that holds the value itself; a new one for a constant or a cell. */
  int inRegister(Operand operand) {
    if (operand.register() != Instruction.CONSTANT && !operand.inCell()) {
      return operand.register();
    }
    move(reserve(), operand);
    return top - 1;
  }

  void move(int target, Operand value) {
    if (value.inCell()) {
      emit(Opcode.GET_CELL, target, value.register(), 0);
    } else if (value.register() != target) {
      emit(Opcode.MOVE, target, value);
    }
  }

  /** Emits a jump whose destination is given later; returns its index. */
  int jump(Opcode opcode, Operand tested) {
    emit(opcode, 0, tested);
    return here() - 1;
  }

  void patch(List<Integer> jumps, int destination) {
    for (int jump : jumps) {
      code.set(jump, code.get(jump).withA(destination));
    }
  }

  void patchHere(List<Integer> jumps) {
    patch(jumps, here());
  }

  /** Has the last instruction put its result into another register. */
  void redirectLast(int target) {
    code.add(code.removeLast().withA(target));
  }

  /** Turns the call that was emitted last into a tail call. */
  void makeTailCall() {
    Instruction call = code.removeLast();
    emitList(Opcode.TAIL_CALL, call.a(), call.b(), call.open(), call.c(), call.origins());
  }

  Prototype finish(Expression.Lambda function) {
    int[] captures = function.captures().stream().mapToInt(Assembler::capture).toArray();
    return new Prototype(
        code.toArray(Instruction[]::new),
        function.namedParameters(),
        function.surplus(),
        registers,
        captures);
  }

  private static int capture(Expression outer) {
    return outer instanceof Expression.Local local
        ? local.variable().slot()
        : ~((Expression.Upvalue) outer).index();
  }
}
