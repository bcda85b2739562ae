package io.pontoon.common.lua.syntax;

/** Characters and strings as the C library sees them in its default locale. */
public final class Ascii {
  private Ascii() {}

  public static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  public static boolean isLower(int c) {
    return c >= 'a' && c <= 'z';
  }

  public static boolean isUpper(int c) {
    return c >= 'A' && c <= 'Z';
  }

  public static boolean isLetter(int c) {
    return isLower(c) || isUpper(c);
  }

  /** Whether it may stand in a name: a letter, a digit or the underscore. */
  public static boolean isWord(int c) {
    return isLetter(c) || isDigit(c) || c == '_';
  }

  public static boolean isSpace(int c) {
    return c == ' ' || c >= '\t' && c <= '\r';
  }

  public static boolean isControl(int c) {
    return c < ' ' || c == 127;
  }

  public static int toLower(int c) {
    return isUpper(c) ? c - 'A' + 'a' : c;
  }

  public static int toUpper(int c) {
    return isLower(c) ? c - 'a' + 'A' : c;
  }

  /** The character at {@code index}, or the zero that ends a C string. */
  public static char at(String text, int index) {
    return index < text.length() ? text.charAt(index) : 0;
  }

  /** The first index at or after {@code from} that holds no white space. */
  public static int skipSpace(String text, int from) {
    int index = from;
    while (isSpace(at(text, index))) {
      index++;
    }
    return index;
  }

  /** What C takes for the whole string: the part before the first zero byte. */
  public static String untilZero(String text) {
    int end = text.indexOf(0);
    return end < 0 ? text : text.substring(0, end);
  }
}
