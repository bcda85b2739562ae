package io.pontoon.common.lua.code;

/**
 * Where an instruction finds a value.
 *
 * @param inCell whether the register holds the cell of a shared variable. It is read only when the
 *     value is used, so that {@code x + f()} sees what {@code f} did to {@code x}, as in Lua
 */
record Operand(int register, Object constant, boolean inCell, Origin origin) {
  static final Operand NIL = ofConstant(null);

  static Operand ofConstant(Object value) {
    return new Operand(Instruction.CONSTANT, value, false, null);
  }

  static Operand ofRegister(int register, Origin origin) {
    return new Operand(register, null, false, origin);
  }
}
