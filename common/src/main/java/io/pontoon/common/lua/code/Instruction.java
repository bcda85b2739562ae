package io.pontoon.common.lua.code;

/**
 * One operation, decoded already; {@link Opcode} says what the operands mean.
 *
 * @param open whether its list of registers goes on with all values of the instruction before
 * @param origins of the operands that an error may name, in the order of the source; not to be
 *     changed
 */
public record Instruction(
    Opcode opcode,
    int a,
    int b,
    int c,
    Object constantB,
    Object constantC,
    boolean open,
    int line,
    Origin[] origins) {
  /**
   * In place of a number of results: all of them, kept for the open list of the next instruction.
   */
  public static final int ALL = -1;

  /** In place of a register. */
  static final int CONSTANT = -1;

  public Object valueB(Object[] registers) {
    return b < 0 ? constantB : registers[b];
  }

  public Object valueC(Object[] registers) {
    return c < 0 ? constantC : registers[c];
  }

  /** Null when the operand has no name. */
  public Origin origin(int operand) {
    return operand < origins.length ? origins[operand] : null;
  }

  Instruction withA(int newA) {
    return new Instruction(opcode, newA, b, c, constantB, constantC, open, line, origins);
  }
}
