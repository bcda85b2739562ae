package io.pontoon.common.lua.syntax;

/** Text that is not Lua. The message has the words of Lua 5.1, without the chunk and the line. */
public final class SyntaxException extends RuntimeException {
  private final int line;

  public SyntaxException(int line, String message) {
    super(message, null, false, false);
    this.line = line;
  }

  /** Counted from 1. */
  public int line() {
    return line;
  }
}
