package io.pontoon.common.lua.vm;

/**
 * Where a function on the call stack stands.
 *
 * @param source the name of its chunk, as Lua's {@code debug.getinfo} gives it
 * @param label that name as messages give it
 * @param line -1 when it is no Lua function
 */
public record Position(String source, String label, int line) {
  static final Position BUILTIN = new Position("=[C]", "[C]", -1);
  static final Position UNKNOWN = new Position("=(tail call)", "(tail call)", -1);

  /** What stands in front of an error message. */
  String prefix() {
    return line < 0 ? "" : label + ":" + line + ": ";
  }
}
