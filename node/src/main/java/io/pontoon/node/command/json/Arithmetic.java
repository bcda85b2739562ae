package io.pontoon.node.command.json;

import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonNumbers;
import io.pontoon.node.store.json.text.Slice;
import java.math.BigInteger;
import org.jspecify.annotations.NullMarked;

/**
 * The operations of JSON's arithmetic commands. If both operands are signed longs, the result is an
 * exact integer or an error.
 */
@NullMarked
enum Arithmetic {
  ADD,
  MULTIPLY,
  POWER;

  /** How integers of 2^63 and above are treated. */
  enum Range {
    /**
     * An operand of 2^63 or more is treated as a double, and an integer result in that range is an
     * error.
     */
    SIGNED,
    /** Integers of 2^63 and above are computed exactly, as in Redis's arrays of integers. */
    UNSIGNED,
    /**
     * The rule of release 0.5.0. A result of 2^63 or more is computed exactly only if one of the
     * operands is also 2^63 or more.
     */
    AS_OPERANDS
  }

  Slice apply(Slice number, Slice operand, Range range) {
    boolean isFraction = this == POWER && operand.first() == '-';
    if (JsonNumbers.isInteger(number) && JsonNumbers.isInteger(operand) && !isFraction) {
      BigInteger a = new BigInteger(number.toString());
      BigInteger b = new BigInteger(operand.toString());
      boolean hasUnsigned = Math.max(a.bitLength(), b.bitLength()) == Long.SIZE;
      if (!hasUnsigned || range != Range.SIGNED) {
        return Slice.of(exact(a, b, hasUnsigned || range == Range.UNSIGNED).toString());
      }
    }
    double a = JsonNumbers.toDouble(number);
    double b = JsonNumbers.toDouble(operand);
    double result =
        switch (this) {
          case ADD -> a + b;
          case MULTIPLY -> a * b;
          case POWER -> StrictMath.pow(a, b); // Math.pow may differ between replicas.
        };
    if (!Double.isFinite(result)) {
      throw new JsonException(
          range == Range.UNSIGNED
              ? "ERR numeric overflow: result is not a number"
              : "ERR result is not a number");
    }
    return Slice.of(JsonNumbers.text(result));
  }

  private BigInteger exact(BigInteger a, BigInteger b, boolean isUnsigned) {
    BigInteger result =
        switch (this) {
          case ADD -> a.add(b);
          case MULTIPLY -> a.multiply(b);
          // For exponents above 64 only the parity matters: bases 0, 1 and -1 stay in range, and
          // all others overflow.
          case POWER -> a.pow(b.bitLength() <= 6 ? b.intValue() : b.testBit(0) ? 65 : 66);
        };
    if (isUnsigned ? !JsonNumbers.fits(result) : result.bitLength() >= Long.SIZE) {
      throw new JsonException("ERR numeric overflow: the result does not fit 64 bits");
    }
    return result;
  }
}
