package io.pontoon.common.lua.code;

import io.pontoon.common.lua.syntax.Expression;

/**
 * A compiled function. The arrays are not to be changed.
 *
 * @param registers how many a call needs
 * @param captures where a new closure finds each upvalue: in a register of the function that makes
 *     it, or, written as {@code ~index}, among that function's upvalues
 */
public record Prototype(
    Instruction[] code, int parameters, Expression.Surplus surplus, int registers, int[] captures) {
  /** The number of instructions, with those of nested functions. */
  public int size() {
    int size = code.length;
    for (Instruction instruction : code) {
      if (instruction.constantB() instanceof Prototype nested) {
        size += nested.size();
      }
    }
    return size;
  }
}
