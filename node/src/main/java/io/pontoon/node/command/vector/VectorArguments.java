package io.pontoon.node.command.vector;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.store.encoding.Numbers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/** Reads the arguments of VADD and VSIM in order, starting after the key. */
@NullMarked
final class VectorArguments {
  static final String INVALID_VECTOR = "ERR invalid vector specification";
  private static final int EF_MAX = 1_000_000;

  private final Args args;
  private int at = 1;

  VectorArguments(Args args) {
    this.args = args;
  }

  int left() {
    return args.count() - at;
  }

  boolean takeFlag(String word) {
    boolean found = left() > 0 && args.is(at, word);
    at += found ? 1 : 0;
    return found;
  }

  /** Consumes an option's name, but only if a value follows it. */
  boolean takeOption(String word) {
    return left() > 1 && takeFlag(word);
  }

  byte[] bytes() {
    return args.bytes(at++);
  }

  /** Reads the next argument as an element's name or attributes, which will be stored. */
  byte[] text() {
    Rejection.unless(args.length(at) <= VectorElement.TEXT_MAX, VectorElement.TOO_LARGE);
    return bytes();
  }

  long integer(long least, long most, String error) {
    long value = Numbers.parse(args.array(), args.offset(at), args.length(at));
    Rejection.unless(value >= least && value <= most, error);
    at++;
    return value;
  }

  int ef() {
    return (int) integer(1, EF_MAX, "ERR invalid EF");
  }

  double number(String error) {
    double value = Doubles.parse(args.array(), args.offset(at), args.length(at));
    Rejection.unless(!Double.isNaN(value), error);
    at++;
    return value;
  }

  float[] vector() {
    if (takeOption("FP32")) {
      int length = args.length(at);
      Rejection.unless(
          length > 0
              && length % Float.BYTES == 0
              && length / Float.BYTES <= SetFormat.DIMENSION_MAX,
          INVALID_VECTOR);
      float[] vector = new float[length / Float.BYTES];
      ByteBuffer.wrap(args.array(), args.offset(at++), length)
          .order(ByteOrder.LITTLE_ENDIAN)
          .asFloatBuffer()
          .get(vector);
      return vector;
    }
    Rejection.unless(takeOption("VALUES"), INVALID_VECTOR);
    float[] vector =
        new float[(int) integer(1, Math.min(SetFormat.DIMENSION_MAX, left() - 1), INVALID_VECTOR)];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = (float) number(INVALID_VECTOR);
    }
    return vector;
  }
}
