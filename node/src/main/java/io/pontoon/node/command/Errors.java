package io.pontoon.node.command;

/** Redis 7.0's error texts that several commands share. */
public final class Errors {
  public static final String WRONG_TYPE =
      "WRONGTYPE Operation against a key holding the wrong kind of value";
  public static final String SYNTAX = "ERR syntax error";
  public static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";
  public static final String LONG_RANGE =
      "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807";
  public static final String NOT_A_FLOAT = "ERR value is not a valid float";
  public static final String OVERFLOW = "ERR increment or decrement would overflow";
  static final String STRING_TOO_LONG =
      "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
  public static final String OUT_OF_RANGE_OFFSET = "ERR offset is out of range";
  public static final String NO_SUCH_KEY = "ERR no such key";
  static final String NOT_KEPT =
      "BUSY large replies to many writes are still on their way; not executed, try again";

  private Errors() {}

  /** As Redis shows an argument in an error. */
  public static String untilZero(String text) {
    int zero = text.indexOf('\0');
    return zero < 0 ? text : text.substring(0, zero);
  }

  public static String expireTime(Execution x) {
    return "ERR invalid expire time in " + x.spec().quoted() + " command";
  }
}
