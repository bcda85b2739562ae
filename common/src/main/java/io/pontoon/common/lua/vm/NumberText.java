package io.pontoon.common.lua.vm;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * Numbers as C's {@code printf} writes them. Java's formatter will not do: it rounds the shortest
 * decimal form, C the exact value.
 */
public final class NumberText {
  /** Lua writes numbers as {@code %.14g}. */
  public static final int LUA_DIGITS = 14;

  /** The price of writing a number that is not a small integer. */
  public static final int STEPS = 40;

  private NumberText() {}

  /**
   * Whether a minus is written. The sign of a NaN differs between processors, so all count as
   * negative, like {@code 0/0} on x86-64.
   */
  public static boolean isNegative(double number) {
    return Double.isNaN(number) || Double.compare(number, 0.0) < 0;
  }

  /** {@code %.<digits>g} */
  public static String general(Meter meter, double number, int digits) {
    if (digits >= LUA_DIGITS
        && Math.abs(number) < 1e14
        && Double.compare((double) (long) number, number) == 0) {
      return Long.toString((long) number);
    }
    String magnitude = magnitude(meter, number, 'g', digits, false);
    return isNegative(number) ? "-" + magnitude : magnitude;
  }

  /**
   * The number without its sign.
   *
   * @param conversion e, f or g
   * @param alternate the flag {@code #}: the point and trailing zeros stay
   */
  public static String magnitude(
      Meter meter, double number, int conversion, int precision, boolean alternate) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "nan" : "inf";
    }
    double value = Math.abs(number);
    meter.charge(STEPS + precision + (value == 0 ? 0 : Math.abs(Math.getExponent(value))));
    if (conversion == 'f') {
      return fixed(new BigDecimal(value), precision, alternate);
    }
    if (conversion == 'e') {
      return scientific(round(value, precision + 1), precision, alternate);
    }
    int digits = Math.max(precision, 1);
    BigDecimal rounded = round(value, digits).stripTrailingZeros();
    int shown = alternate ? digits : rounded.precision();
    int exponent = exponent(rounded);
    return exponent < -4 || exponent >= digits
        ? scientific(rounded, shown - 1, alternate)
        : fixed(rounded, Math.max(0, shown - 1 - exponent), alternate);
  }

  /**
   * The shortest form is far cheaper than the exact one, and rounds alike to few digits unless it
   * is a tie.
   */
  private static BigDecimal round(double value, int digits) {
    BigDecimal shortest = BigDecimal.valueOf(value).stripTrailingZeros();
    boolean alike =
        digits <= LUA_DIGITS && value >= Double.MIN_NORMAL && shortest.precision() != digits + 1;
    return (alike ? shortest : new BigDecimal(value))
        .round(new MathContext(digits, RoundingMode.HALF_EVEN));
  }

  private static int exponent(BigDecimal value) {
    return value.precision() - value.scale() - 1;
  }

  private static String fixed(BigDecimal value, int decimals, boolean alternate) {
    String text = value.setScale(decimals, RoundingMode.HALF_EVEN).toPlainString();
    return alternate && decimals == 0 ? text + "." : text;
  }

  private static String scientific(BigDecimal value, int decimals, boolean alternate) {
    int exponent = exponent(value);
    return fixed(value.scaleByPowerOfTen(-exponent), decimals, alternate)
        + (exponent < 0 ? "e-" : "e+")
        + (Math.abs(exponent) < 10 ? "0" : "")
        + Math.abs(exponent);
  }
}
