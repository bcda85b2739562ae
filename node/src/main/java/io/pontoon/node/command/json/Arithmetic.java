package io.pontoon.node.command.json;

import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonNumbers;
import io.pontoon.node.store.json.text.Slice;
import java.math.BigInteger;
import org.jspecify.annotations.NullMarked;

/** The operations of the number commands. Two integers give an exact integer, or an error. */
@NullMarked
enum Arithmetic {
  ADD,
  MULTIPLY,
  POWER;

  Slice apply(Slice number, Slice operand) {
    boolean isFraction = this == POWER && operand.first() == '-';
    if (JsonNumbers.isInteger(number) && JsonNumbers.isInteger(operand) && !isFraction) {
      return Slice.of(
          exact(new BigInteger(number.toString()), new BigInteger(operand.toString())).toString());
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
      throw new JsonException("ERR result is not a number");
    }
    return Slice.of(JsonNumbers.text(result));
  }

  /** A result must fit a signed long, unless an operand needed the unsigned range already. */
  private BigInteger exact(BigInteger a, BigInteger b) {
    BigInteger result =
        switch (this) {
          case ADD -> a.add(b);
          case MULTIPLY -> a.multiply(b);
          // Above 64 only the parity matters: 0, 1 and -1 stay in range, and all else overflows.
          case POWER -> a.pow(b.bitLength() <= 6 ? b.intValue() : b.testBit(0) ? 65 : 66);
        };
    boolean isUnsigned = Math.max(a.bitLength(), b.bitLength()) == Long.SIZE;
    if (isUnsigned ? !JsonNumbers.fits(result) : result.bitLength() >= Long.SIZE) {
      throw new JsonException("ERR numeric overflow: the result does not fit 64 bits");
    }
    return result;
  }
}
