package io.pontoon.common.lua.vm;

import io.pontoon.common.lua.code.Origin;

/** An error that Lua code can catch. The machine adds the position, which only it knows. */
public final class LuaError extends RuntimeException {
  static final int NO_POSITION = -1;
  static final int NO_ARGUMENT = -1;

  final Object value;

  /** Whose line goes in front: 0 is the running function, 1 its caller. */
  final int level;

  /** The argument that is wrong, if any. */
  final int argument;

  private LuaError(Object value, int level, int argument) {
    super(null, null, false, false);
    this.value = value;
    this.level = level;
    this.argument = argument;
  }

  /** Any value, thrown as it is. */
  public static LuaError ofValue(Object value) {
    return new LuaError(value, NO_POSITION, NO_ARGUMENT);
  }

  /** A failed operation of the language. It has a position unless a builtin is running. */
  public static LuaError ofOperation(String message) {
    return atLevel(0, message);
  }

  /** A failure of a builtin, at the position of its caller. */
  public static LuaError ofLibrary(String message) {
    return atLevel(1, message);
  }

  /** As Lua's {@code error(message, level)}. */
  public static LuaError atLevel(int level, String message) {
    return new LuaError(message, level, NO_ARGUMENT);
  }

  /** A wrong argument of a builtin; {@code number} counts from 1. */
  public static LuaError ofArgument(int number, String message) {
    return new LuaError(message, 1, number);
  }

  static LuaError ofType(String operation, Object value, Origin origin) {
    String what = "a " + Values.type(value) + " value";
    return ofOperation(
        "attempt to "
            + operation
            + " "
            + (origin == null ? what : origin.kind() + " '" + origin.name() + "' (" + what + ")"));
  }
}
