package io.pontoon.common.lua.code;

/**
 * What an {@link Instruction} does. A is the register a; B and C are the registers b and c, or
 * constants; a small letter is the number itself.
 */
public enum Opcode {
  /** A = B. */
  MOVE,
  /** A = a new cell that holds A. */
  NEW_CELL,
  /** A = what the cell B holds. */
  GET_CELL,
  /** The cell A holds B from now on. */
  SET_CELL,
  /** A = upvalue b, or what it holds if it is a cell. */
  GET_UPVALUE,
  /** The cell in upvalue a holds B from now on. */
  SET_UPVALUE,
  /** A = the global named B. */
  GET_GLOBAL,
  /** The global named B = C. */
  SET_GLOBAL,
  /** A = B[C]. */
  GET_TABLE,
  /** A[B] = C. */
  SET_TABLE,
  /** A = a table with room for b items and c other entries. */
  NEW_TABLE,
  /** A[c], A[c + 1], … = the list of b registers behind A. */
  SET_LIST,
  /** A = B[C], and the register behind A = B. */
  METHOD,
  /** A = a closure of the prototype B. */
  CLOSURE,
  /** c registers from A on = {@code ...}. */
  VARARGS,
  /** A = B + C, and likewise the binary operators that follow. */
  ADD,
  SUBTRACT,
  MULTIPLY,
  DIVIDE,
  MODULO,
  POWER,
  EQUAL,
  NOT_EQUAL,
  LESS,
  LESS_EQUAL,
  /** A = -B. */
  NEGATE,
  /** A = not B. */
  NOT,
  /** A = #B. */
  LENGTH,
  /** A = the b registers from A on, joined. */
  CONCAT,
  /** Goes to instruction a. */
  JUMP,
  /** Goes to instruction a if B is true. */
  JUMP_IF,
  /** Goes to instruction a if B is false or nil. */
  JUMP_UNLESS,
  /** Checks start, limit and step in the registers from b on, and goes to instruction a. */
  FOR_PREPARE,
  /** Steps the counter in register b, and goes to instruction a unless it is past the limit. */
  FOR_LOOP,
  /** The c variables of a generic {@code for} = the results of its iterator A. */
  ITERATE,
  /** Goes to instruction a unless the iterator in register b has given nil. */
  ITERATE_LOOP,
  /** c registers from A on = A(the list of b registers behind A). */
  CALL,
  /** As {@link #CALL}; a Lua function takes the place of its caller. */
  TAIL_CALL,
  /** Returns the list of b registers from A on. */
  RETURN
}
