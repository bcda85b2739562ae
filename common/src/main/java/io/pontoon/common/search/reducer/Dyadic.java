package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.math.BigInteger;
import org.jspecify.annotations.NullMarked;

/**
 * The number {@code mantissa * 2^exponent}. Sums and products of doubles are exact in this form, so
 * they do not depend on the order of their terms.
 */
@NullMarked
record Dyadic(BigInteger mantissa, int exponent) {
  static final Dyadic ZERO = new Dyadic(BigInteger.ZERO, 0);

  private static final int FRACTION_BITS = 52;

  /**
   * The number of mantissa bits that are kept for rounding: more than a double has, and few enough
   * for a long.
   */
  private static final int KEPT_BITS = 62;

  static Dyadic of(double finite) {
    if (finite == 0) {
      return ZERO;
    }
    int exponent = Math.max(Math.getExponent(finite), Double.MIN_EXPONENT) - FRACTION_BITS;
    long mantissa = (long) Math.scalb(finite, -exponent);
    int zeros = Long.numberOfTrailingZeros(mantissa);
    return new Dyadic(BigInteger.valueOf(mantissa >> zeros), exponent + zeros);
  }

  static Dyadic read(ByteReader in) {
    return new Dyadic(new BigInteger(in.nextSized()), (int) in.nextLong());
  }

  void write(ByteWriter out) {
    byte[] bytes = mantissa.toByteArray();
    out.putSized(bytes, 0, bytes.length);
    out.putLong(exponent);
  }

  Dyadic plus(Dyadic other) {
    int least = Math.min(exponent, other.exponent);
    return new Dyadic(
        mantissa.shiftLeft(exponent - least).add(other.mantissa.shiftLeft(other.exponent - least)),
        least);
  }

  Dyadic times(Dyadic other) {
    return new Dyadic(mantissa.multiply(other.mantissa), exponent + other.exponent);
  }

  /**
   * The nearest double. The mantissa is first truncated to {@link #KEPT_BITS} bits. If any dropped
   * bit was 1, the lowest kept bit is set (a sticky bit), so that the truncation cannot change the
   * final rounding.
   */
  double rounded() {
    BigInteger magnitude = mantissa.abs();
    int dropped = Math.max(0, magnitude.bitLength() - KEPT_BITS);
    long sticky = dropped > 0 && magnitude.getLowestSetBit() < dropped ? 1 : 0;
    long kept = magnitude.shiftRight(dropped).longValue() | sticky;
    return mantissa.signum() * Math.scalb((double) kept, exponent + dropped);
  }

  long bytes() {
    return 88L + mantissa.bitLength() / 8;
  }
}
