package io.pontoon.common.resp;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads doubles as C's {@code strtod} does when it must use all bytes. NaN means no number. */
@NullMarked
public final class Strtod {
  // The quantifiers are possessive, or a long run of digits before a mistake takes quadratic time.
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?([0-9]++\\.?[0-9]*+|\\.[0-9]++)(e[-+]?[0-9]++)?");
  private static final Pattern HEXADECIMAL =
      Pattern.compile("[-+]?0x([0-9a-f]++\\.?[0-9a-f]*+|\\.[0-9a-f]++)(p[-+]?[0-9]++)?");

  private Strtod() {}

  /** Also returns NaN for a number that is too large or too small for a double. */
  public static double parse(byte[] from, int offset, int length) {
    return parseWithin(text(from, offset, length));
  }

  /**
   * Reads a C string: a zero byte ends it, blanks may lead, and an empty one is 0.
   *
   * @param mayOverflow whether a number out of range becomes infinite or 0, instead of NaN
   */
  public static double parseString(byte[] from, int offset, int length, boolean mayOverflow) {
    String text = untilZero(text(from, offset, length));
    if (text.isEmpty()) {
      return 0;
    }
    return mayOverflow ? parseAny(withoutBlanks(text)) : parseWithin(withoutBlanks(text));
  }

  /** Whether it is so near to 0 that digits are lost, which C reports as out of range. */
  public static boolean isSubnormal(double value) {
    return value != 0 && Math.abs(value) < Double.MIN_NORMAL;
  }

  private static double parseWithin(String text) {
    double value = parseAny(text);
    boolean tooLarge = Double.isInfinite(value) && !text.contains("inf");
    return tooLarge || (value == 0 && isTooSmall(text)) ? Double.NaN : value;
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

  private static String untilZero(String text) {
    int end = text.indexOf('\0');
    return end < 0 ? text : text.substring(0, end);
  }

  private static String withoutBlanks(String text) {
    int at = 0;
    while (at < text.length() && " \t\n\013\f\r".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
    return text.substring(at);
  }

  private static double parseAny(String text) {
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
}
