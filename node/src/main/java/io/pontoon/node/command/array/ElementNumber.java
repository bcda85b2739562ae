package io.pontoon.node.command.array;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.rdb.ArrayDump;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.ExtendedFloat;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.StepBudget;
import io.pontoon.node.store.encoding.Numbers;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An element's value as a long double, which Redis uses for arithmetic.
 *
 * @param whole the value as a long, used if {@code extended} is null so that integer arithmetic is
 *     fast
 * @param infinity 0 for a finite number; otherwise the value, which can be NaN for a sum
 */
@NullMarked
record ElementNumber(long whole, @Nullable ExtendedFloat extended, double infinity) {
  private static final MathContext PRINTED = new MathContext(17, RoundingMode.HALF_EVEN);
  private static final int DOUBLE_FRACTION_BITS = 52;
  private static final int STEPS_OF_DIGIT = 4;

  static ElementNumber of(long whole) {
    return new ElementNumber(whole, null, 0);
  }

  /** Returns null if the value is not a number. */
  static @Nullable ElementNumber parse(byte[] value, int length, StepBudget budget) {
    long whole = Numbers.parse(value, 0, length);
    if (whole != Numbers.NOT_A_NUMBER) {
      return of(whole);
    } else if (length == 0
        || length >= ExtendedFloat.TEXT_BOUND
        || "+-.0123456789iI".indexOf(value[0]) < 0) {
      return null;
    }
    String text = new String(value, 0, length, ISO_8859_1);
    // A number with a four-digit exponent is slow to parse, because the parser computes with
    // thousands of digits. Such a number is charged extra.
    int mark = Math.max(text.lastIndexOf('e'), text.lastIndexOf('E'));
    boolean mayBeHuge =
        mark > 0
            && length - mark > 4
            && Double.isFinite(Doubles.parse(value, mark + 1, length - mark - 1));
    budget.accept(
        Work.STEPS_OF_ELEMENT
            + (long) STEPS_OF_DIGIT * length
            + (mayBeHuge ? ExtendedFloat.TEXT_BOUND : 0));
    ExtendedFloat number = ExtendedFloat.parse(value, 0, length);
    if (number == null) {
      return null;
    } else if (number.isInfinite()) {
      return new ElementNumber(
          0, number, value[0] == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
    }
    return new ElementNumber(0, mark < 0 ? asStored(number, text) : number, 0);
  }

  /**
   * Returns the number as Redis would read it back from an array. Redis stores some decimals as
   * doubles, which rounds them. It does so if the double's two lowest bits are 0, and the double
   * prints as the original text.
   */
  private static ExtendedFloat asStored(ExtendedFloat number, String text) {
    double rounded = Math.scalb(number.mantissa().doubleValue(), number.exponent());
    if ((Double.doubleToLongBits(rounded) & 3) != 0
        || !ArrayDump.text(rounded).equals(text)
        || rounded == 0) {
      return number;
    }
    int exponent = Math.getExponent(rounded) - DOUBLE_FRACTION_BITS;
    return new ExtendedFloat(
        BigInteger.valueOf((long) Math.scalb(rounded, -exponent)), exponent, false);
  }

  /** The estimated cost of one arithmetic operation with this number, in steps of work. */
  long steps() {
    return extended == null ? 0 : Work.STEPS_OF_VISIT + Math.abs(extended.exponent()) / 16L;
  }

  private ExtendedFloat widened() {
    return extended != null ? extended : new ExtendedFloat(BigInteger.valueOf(whole), 0, false);
  }

  ElementNumber plus(ElementNumber other) {
    long sum = whole + other.whole;
    if (extended == null && other.extended == null && ((whole ^ sum) & (other.whole ^ sum)) >= 0) {
      return of(sum);
    }
    ExtendedFloat total = widened().plus(other.widened());
    double beyond = infinity + other.infinity;
    boolean overflows = total.isInfinite() && beyond == 0;
    return new ElementNumber(
        0, total, overflows ? widened().mantissa().signum() * Double.POSITIVE_INFINITY : beyond);
  }

  boolean isBelow(ElementNumber other) {
    if (extended == null && other.extended == null) {
      return whole < other.whole;
    } else if (infinity != 0 || other.infinity != 0) {
      return infinity < other.infinity;
    }
    ExtendedFloat left = widened();
    ExtendedFloat right = other.widened();
    int shift = left.exponent() - right.exponent();
    return left.mantissa()
            .shiftLeft(Math.max(0, shift))
            .compareTo(right.mantissa().shiftLeft(Math.max(0, -shift)))
        < 0;
  }

  /** The number without its fraction; null if the result does not fit a signed 64-bit integer. */
  @Nullable ElementNumber truncated() {
    if (extended == null) {
      return this;
    } else if (isBelow(of(Long.MIN_VALUE)) || of(Long.MAX_VALUE).isBelow(this)) {
      return null;
    }
    return of(
        extended.mantissa().signum()
            * extended.mantissa().abs().shiftLeft(extended.exponent()).longValue());
  }

  /** Formats the number like C's {@code %.17Lg}. */
  String text() {
    if (infinity != 0) {
      return Doubles.text(infinity);
    }
    ExtendedFloat number = widened();
    BigDecimal mantissa = new BigDecimal(number.mantissa());
    BigDecimal power = new BigDecimal(BigInteger.ONE.shiftLeft(Math.abs(number.exponent())));
    BigDecimal rounded =
        (number.exponent() < 0
                ? mantissa.divide(power, PRINTED)
                : mantissa.multiply(power, PRINTED))
            .stripTrailingZeros();
    int exponent = rounded.precision() - rounded.scale() - 1;
    return exponent >= -4 && exponent < PRINTED.getPrecision()
        ? rounded.toPlainString()
        : rounded.scaleByPowerOfTen(-exponent).toPlainString()
            + String.format(Locale.ROOT, "e%+03d", exponent);
  }
}
