package io.pontoon.node.store.json.text;

import io.pontoon.common.codec.ByteWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import org.jspecify.annotations.NullMarked;

/**
 * The precision that JSON.SET's option FPHA gives to arrays of numbers. Redis stores such an array
 * as binary floats. Here each number becomes the text that Redis prints for that float, so a
 * document needs no second representation.
 */
@NullMarked
public enum FloatType {
  BF16("BF16"),
  FP16("F16"),
  FP32("F32"),
  FP64("F64");

  /** The number of decimal digits that is enough to identify every 16-bit float. */
  private static final int HALF_DIGITS = 5;

  private static final int STEPS_OF_NUMBER = 2;

  private final String nameInErrors;

  FloatType(String nameInErrors) {
    this.nameInErrors = nameInErrors;
  }

  /**
   * Rounds the leading numbers of each array in canonical text. As in Redis, numbers that follow an
   * element of another kind are unchanged.
   */
  public Slice roundArrays(Slice value, int lengthMax, JsonBudget budget) {
    return roundArrays(value, true, lengthMax, budget);
  }

  /** Like {@link #roundArrays}, but keeps all digits of each float, as a Redis dump does. */
  public Slice roundArraysExactly(Slice value, int lengthMax, JsonBudget budget) {
    return roundArrays(value, false, lengthMax, budget);
  }

  private Slice roundArrays(Slice value, boolean shortens, int lengthMax, JsonBudget budget) {
    byte[] text = value.bytes();
    budget.hold(value.length());
    ByteWriter out = new ByteWriter(value.length());
    int copied = value.from();
    for (int at = value.from(); at < value.to(); ) {
      byte next = text[at];
      at = next == '"' ? JsonStrings.end(text, at) : at + 1;
      int end = next == '[' ? endOfNumbers(text, at) : at;
      while (at < end) { // Redis shortens the digits only if the array has nothing but numbers.
        Slice number = new Slice(text, at, JsonText.valueEnd(text, at));
        Slice rounded = Slice.of(JsonNumbers.text(round(number, shortens && text[end] == ']')));
        budget.step(STEPS_OF_NUMBER);
        // The output buffer needs three times its content while it doubles.
        budget.hold(3L * Math.max(0, rounded.length() - number.length()));
        Slice.append(text, copied, at, out);
        rounded.appendTo(out);
        copied = number.to();
        at = copied + 1;
        if ((long) out.length() + value.to() - copied > lengthMax) {
          throw JsonParser.tooLong(lengthMax);
        }
      }
    }
    Slice.append(text, copied, value.to(), out);
    return Slice.of(out);
  }

  /** The position of the bracket or comma after the leading numbers; {@code first} if none. */
  private static int endOfNumbers(byte[] text, int first) {
    int end = first;
    for (int at = first; text[at] == '-' || (text[at] >= '0' && text[at] <= '9'); at = end + 1) {
      end = JsonText.valueEnd(text, at);
      if (text[end] != ',') {
        break;
      }
    }
    return end;
  }

  private double round(Slice number, boolean shortens) {
    double exact = narrow(JsonNumbers.toDouble(number));
    if (!Double.isFinite(exact)) {
      throw new JsonException("ERR value out of range for " + nameInErrors);
    }
    return shortens ? shortest(exact) : exact;
  }

  private double narrow(double number) {
    return switch (this) {
      case FP64 -> number;
      case FP32 -> (float) number;
      case FP16 -> Float.float16ToFloat(Float.floatToFloat16((float) number));
      case BF16 -> {
        int bits = Float.floatToRawIntBits((float) number);
        int toEven = 0x7fff + ((bits >>> Short.SIZE) & 1);
        yield Float.intBitsToFloat((bits + toEven) & 0xffff0000);
      }
    };
  }

  private double shortest(double exact) {
    if (this == FP32) {
      return Double.parseDouble(Float.toString((float) exact));
    } else if (this != FP64 && exact != Math.rint(exact)) {
      BigDecimal decimal = BigDecimal.valueOf(exact);
      for (int digits = 1; digits <= HALF_DIGITS; digits++) {
        double shorter = decimal.round(new MathContext(digits)).doubleValue();
        if (narrow(shorter) == exact) {
          return shorter;
        }
      }
    }
    return exact;
  }
}
