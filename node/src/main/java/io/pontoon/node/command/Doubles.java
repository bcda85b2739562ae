package io.pontoon.node.command;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.Strtod;
import io.pontoon.node.store.encoding.Numbers;

/** Doubles as Redis 7.2 reads and prints them: the scores of sorted sets. */
public final class Doubles {
  /** A whole number so short is a double without loss. */
  private static final int SHORT = 15;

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
    return Strtod.parse(from, offset, length);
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

  /**
   * A bound of a range, without what says that it is exclusive: as {@link #parse}, but nothing at
   * all is 0, blanks may stand in front, a zero byte ends it, and what is too large is infinite.
   */
  public static double parseBound(byte[] from, int offset, int length) {
    long whole = length <= SHORT ? Numbers.parse(from, offset, length) : Numbers.NOT_A_NUMBER;
    if (whole != Numbers.NOT_A_NUMBER) {
      return whole;
    }
    return Strtod.parseString(from, offset, length, true);
  }

  /** The shortest digits that are read as this number again. */
  public static String text(double value) {
    return DoubleText.of(value);
  }
}
