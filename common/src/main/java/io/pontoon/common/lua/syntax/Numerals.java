package io.pontoon.common.lua.syntax;

import java.util.List;
import java.util.Locale;

/** Reads numbers as C's {@code strtod} does: decimal, hexadecimal, infinity and NaN. */
public final class Numerals {
  /** So many decimal digits are a double without rounding. */
  private static final int EXACT_DIGITS = 15;

  private static final List<String> WORDS = List.of("infinity", "inf", "nan");

  private Numerals() {}

  /**
   * The number that is all of {@code text} but for white space around it; null when there is none.
   */
  public static Double parse(String text) {
    int from = Ascii.skipSpace(text, 0);
    int end = end(text, from);
    if (end == from || Ascii.at(text, Ascii.skipSpace(text, end)) != 0) {
      return null;
    }
    return value(text, from, end);
  }

  /**
   * Where the longest numeral that begins at {@code from} ends; {@code from} when there is none.
   */
  public static int end(String text, int from) {
    int start = skipSign(text, from);
    if (isHexadecimal(text, start)) {
      int end = mantissaEnd(text, start + 2, 16);
      if (end > start + 2) {
        return exponentEnd(text, end, 'p');
      }
    }
    int end = mantissaEnd(text, start, 10);
    if (end > start) {
      return exponentEnd(text, end, 'e');
    }
    for (String word : WORDS) {
      if (text.regionMatches(true, start, word, 0, word.length())) {
        return start + word.length();
      }
    }
    return from;
  }

  /** The value of a numeral that {@link #end} has found. */
  public static double value(String text, int from, int end) {
    double magnitude = magnitude(text, skipSign(text, from), end);
    return text.charAt(from) == '-' ? -magnitude : magnitude;
  }

  private static double magnitude(String text, int from, int end) {
    if (end - from <= EXACT_DIGITS) {
      long whole = 0;
      int at = from;
      while (at < end && Ascii.isDigit(text.charAt(at))) {
        whole = whole * 10 + text.charAt(at++) - '0';
      }
      if (at == end) {
        return whole;
      }
    }
    String numeral = text.substring(from, end).toLowerCase(Locale.ROOT);
    return switch (numeral.charAt(0)) {
      case 'i' -> Double.POSITIVE_INFINITY;
      case 'n' -> Double.NaN;
      default ->
          Double.parseDouble(
              isHexadecimal(numeral, 0) && !numeral.contains("p") ? numeral + "p0" : numeral);
    };
  }

  /** Whether {@code 0x} stands at {@code at}. */
  public static boolean isHexadecimal(String text, int at) {
    return Ascii.at(text, at) == '0' && Ascii.toLower(Ascii.at(text, at + 1)) == 'x';
  }

  /** The index behind the sign at {@code at}, if there is one. */
  public static int skipSign(String text, int at) {
    char c = Ascii.at(text, at);
    return c == '-' || c == '+' ? at + 1 : at;
  }

  private static int mantissaEnd(String text, int from, int radix) {
    int point = digitsEnd(text, from, radix);
    if (Ascii.at(text, point) != '.') {
      return point;
    }
    int end = digitsEnd(text, point + 1, radix);
    return end == from + 1 ? from : end;
  }

  private static int exponentEnd(String text, int from, char letter) {
    if (Ascii.toLower(Ascii.at(text, from)) != letter) {
      return from;
    }
    int digits = skipSign(text, from + 1);
    int end = digitsEnd(text, digits, 10);
    return end == digits ? from : end;
  }

  /** The first index at or after {@code from} that holds no digit. */
  public static int digitsEnd(String text, int from, int radix) {
    int at = from;
    while (Character.digit(Ascii.at(text, at), radix) >= 0) {
      at++;
    }
    return at;
  }
}
