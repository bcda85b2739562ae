package io.pontoon.common.resp;

import java.math.BigDecimal;
import java.math.MathContext;

/** Doubles as Redis 7.2 prints them in replies. */
public final class DoubleText {
  /** Whole numbers beyond are printed as others are. */
  private static final double WHOLE_MAX = 0x1p62;

  private DoubleText() {}

  /** The shortest digits that are read as this number again. */
  public static String of(double value) {
    if (Double.isNaN(value)) {
      return "nan";
    }
    if (value == 0) {
      return 1 / value < 0 ? "-0" : "0";
    }
    if (Double.isInfinite(value)) {
      return value < 0 ? "-inf" : "inf";
    }
    if (Math.abs(value) <= WHOLE_MAX && (long) value == value) {
      return Long.toString((long) value);
    }
    BigDecimal shortest = new BigDecimal(Double.toString(Math.abs(value))).stripTrailingZeros();
    if (Math.abs(value) < Double.MIN_NORMAL) { // Java prints two digits where one may do: 4.9E-324
      BigDecimal one = shortest.round(new MathContext(1));
      shortest = one.doubleValue() == Math.abs(value) ? one : shortest;
    }
    String digits = shortest.unscaledValue().toString();
    return (value < 0 ? "-" : "") + layOut(digits, -shortest.scale());
  }

  /** Digits times ten to the power of {@code exponent}, as Redis lays them out. */
  private static String layOut(String digits, int exponent) {
    int count = digits.length();
    int first = exponent + count - 1;
    if (exponent >= 0 && first < count + 7) {
      return digits + "0".repeat(exponent);
    }
    if (exponent < 0 && (exponent > -7 || Math.abs(first) < 4)) {
      int point = count + exponent;
      return point <= 0
          ? "0." + "0".repeat(-point) + digits
          : digits.substring(0, point) + "." + digits.substring(point);
    }
    String fraction = count > 1 ? "." + digits.substring(1) : "";
    return digits.charAt(0) + fraction + (first < 0 ? "e-" : "e+") + Math.abs(first);
  }
}
