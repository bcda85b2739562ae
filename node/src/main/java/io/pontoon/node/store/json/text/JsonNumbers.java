package io.pontoon.node.store.json.text;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Numbers in canonical form, which is how Redis prints them. An integer from -2^63 to 2^64 - 1 is
 * its digits. Any other number is a double with the shortest digits that identify it, and always
 * has a point or an exponent.
 */
@NullMarked
public final class JsonNumbers {
  /** A double with more than this many digits before its point is written with an exponent. */
  private static final int PLAIN_DIGITS_MAX = 16;

  /**
   * A double with more than this many zeros between its point and its first digit is written with
   * an exponent.
   */
  static final int PLAIN_ZEROS_MAX = 4;

  private JsonNumbers() {}

  /** Whether an integer is in the range that is stored exactly, and not as a double. */
  public static boolean fits(BigInteger integer) {
    return integer.bitLength() <= (integer.signum() < 0 ? Long.SIZE - 1 : Long.SIZE);
  }

  public static boolean isInteger(Slice number) {
    for (int at = number.from(); at < number.to(); at++) {
      if (number.bytes()[at] == '.' || number.bytes()[at] == 'e') {
        return false;
      }
    }
    return true;
  }

  public static double toDouble(Slice number) {
    return Double.parseDouble(number.toString());
  }

  /** Two integers are compared exactly, and other numbers as doubles. */
  public static int compare(Slice one, Slice other) {
    if (isInteger(one) && isInteger(other)) {
      return compareIntegers(one, other);
    }
    return Double.compare(toDouble(one) + 0.0, toDouble(other) + 0.0); // -0.0 + 0.0 is 0.0
  }

  private static int compareIntegers(Slice a, Slice b) {
    boolean isNegative = a.first() == '-';
    int magnitude =
        a.length() != b.length()
            ? a.length() - b.length()
            : Arrays.compare(a.bytes(), a.from(), a.to(), b.bytes(), b.from(), b.to());
    int order = isNegative == (b.first() == '-') ? magnitude : 1;
    return isNegative ? -order : order;
  }

  /** The text of a finite double. */
  public static String text(double number) {
    if (number == 0
        || (Math.abs(number) >= 1e-3
            && Math.abs(number) < 1e7)) { // in this range Java's format is the same
      return Double.toString(number);
    }
    BigDecimal decimal = shortest(Math.abs(number));
    String digits = decimal.unscaledValue().toString();
    int point = digits.length() - decimal.scale();
    StringBuilder text = new StringBuilder(24).append(number < 0 ? "-" : "");
    if (point > PLAIN_DIGITS_MAX || point < -PLAIN_ZEROS_MAX) {
      text.append(digits.charAt(0)).append(digits.length() > 1 ? "." : "");
      text.append(digits, 1, digits.length()).append('e').append(point - 1);
    } else if (point <= 0) {
      text.append("0.").repeat('0', -point).append(digits);
    } else if (point < digits.length()) {
      text.append(digits, 0, point).append('.').append(digits, point, digits.length());
    } else {
      text.append(digits).repeat('0', point - digits.length()).append(".0");
    }
    return text.toString();
  }

  private static BigDecimal shortest(double number) {
    BigDecimal decimal = BigDecimal.valueOf(number).stripTrailingZeros();
    if (number < Double.MIN_NORMAL) { // Java prints 4.9E-324, although one digit identifies it.
      BigDecimal rounded = decimal.round(new MathContext(1));
      return rounded.doubleValue() == number ? rounded.stripTrailingZeros() : decimal;
    }
    return decimal;
  }
}
