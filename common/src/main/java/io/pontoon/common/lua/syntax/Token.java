package io.pontoon.common.lua.syntax;

/**
 * One word of the source.
 *
 * @param kind the keyword or symbol itself, or one of the constants here
 * @param text how an error message quotes it
 * @param value of a number or a string; otherwise null
 */
record Token(String kind, String text, Object value) {
  static final String NAME = "<name>";
  static final String NUMBER = "<number>";
  static final String STRING = "<string>";
  static final String END = "<eof>";

  Token(String symbol) {
    this(symbol, symbol, null);
  }
}
