package io.pontoon.node.command;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.node.store.encoding.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/** Doubles as Redis 7.2 reads and prints them: the scores of sorted sets. */
public final class Doubles {
  /** A whole number so short is a double without loss. */
  private static final int SHORT = 15;

  // The quantifiers are possessive, or a long run of digits before a mistake takes quadratic time.
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?([0-9]++\\.?[0-9]*+|\\.[0-9]++)(e[-+]?[0-9]++)?");
  private static final Pattern HEXADECIMAL =
      Pattern.compile("[-+]?0x([0-9a-f]++\\.?[0-9a-f]*+|\\.[0-9a-f]++)(p[-+]?[0-9]++)?");

  private Doubles() {}

  /**
   * The number that C's strtod reads when it must use up all bytes; NaN when there is none, or when
   * it is too large or too small for a double.
   */
  public static double parse(byte[] from, int offset, int length) {
    if (length <= SHORT) {
      long whole = Numbers.parse(from, offset, length);
      if (whole != Numbers.NOT_A_NUMBER) {
        return whole;
      }
      double plain = parsePlain(from, offset, offset + length);
      if (!Double.isNaN(plain)) {
        return plain;
      }
    }
    return parseWithin(text(from, offset, length));
  }

  /**
   * Reads a short text such as {@code -12.5}; NaN for any other form. Its digits and its power of
   * ten are exact doubles, so their quotient is correctly rounded.
   */
  private static double parsePlain(byte[] from, int start, int end) {
    boolean isNegative = start < end && from[start] == '-';
    long digits = 0;
    long divisor = 0;
    for (int at = isNegative ? start + 1 : start; at < end; at++) {
      if (from[at] >= '0' && from[at] <= '9') {
        digits = 10 * digits + from[at] - '0';
        divisor *= 10;
      } else if (from[at] == '.' && divisor == 0) {
        divisor = 1;
      } else {
        return Double.NaN;
      }
    }
    return divisor < 10 ? Double.NaN : (double) digits / (double) (isNegative ? -divisor : divisor);
  }

  private static double parseWithin(String text) {
    double value = parse(text);
    boolean tooLarge = Double.isInfinite(value) && !text.contains("inf");
    return tooLarge || value == 0 && isTooSmall(text) ? Double.NaN : value;
  }

  private static String text(byte[] from, int offset, int length) {
    return new String(from, offset, length, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
  }

  /** Whether a text that was read as 0 has another digit. */
  private static boolean isTooSmall(String text) {
    boolean hexadecimal = text.contains("x");
    int end = text.indexOf(hexadecimal ? 'p' : 'e');
    String digits = end < 0 ? text : text.substring(0, end);
    return digits.chars().anyMatch(c -> "123456789abcdef".indexOf(c) >= 0);
  }

  /**
   * A bound of a range, without what says that it is exclusive: as {@link #parse}, but nothing at
   * all is 0, blanks may stand in front, a zero byte ends it, and what is too large is infinite.
   */
  public static double parseBound(byte[] from, int offset, int length) {
    long whole = length <= SHORT ? Numbers.parse(from, offset, length) : Numbers.NOT_A_NUMBER;
    if (whole != Numbers.NOT_A_NUMBER) {
      return whole;
    }
    String text = untilZero(text(from, offset, length));
    return text.isEmpty() ? 0 : parse(withoutBlanks(text));
  }

  /** What SORT compares by: as a bound, but too large a number is none. */
  public static double parseWeight(byte[] from) {
    String text = untilZero(text(from, 0, from.length));
    return text.isEmpty() ? 0 : parseWithin(withoutBlanks(text));
  }

  /** Whether it is so near to 0 that digits are lost, which C's strtod reports as out of range. */
  public static boolean isSubnormal(double value) {
    return value != 0 && Math.abs(value) < Double.MIN_NORMAL;
  }

  private static String untilZero(String text) {
    int end = text.indexOf('\0');
    return end < 0 ? text : text.substring(0, end);
  }

  /** None in front. */
  private static String withoutBlanks(String text) {
    int at = 0;
    while (at < text.length() && " \t\n\013\f\r".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    return text.substring(at);
  }

  private static double parse(String text) {
    if (DECIMAL.matcher(text).matches()) {
      return Double.parseDouble(text);
    }
    if (HEXADECIMAL.matcher(text).matches()) {
      return Double.parseDouble(text.contains("p") ? text : text + "p0");
    }
    return switch (text) {
      case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> Double.NaN;
    };
  }

  /** The shortest digits that are read as this number again. */
  public static String text(double value) {
    return DoubleText.of(value);
  }
}
