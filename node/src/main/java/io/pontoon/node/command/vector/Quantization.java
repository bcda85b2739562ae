package io.pontoon.node.command.vector;

import io.pontoon.node.distance.Sums;
import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * How a vector is stored, bit for bit as in Redis. The vector is scaled to length one and
 * quantized; its original length and the range of its components follow as little-endian floats.
 */
@NullMarked
public enum Quantization {
  NOQUANT(0, "f32"),
  Q8(1, "int8"),
  BIN(2, "bin");

  /**
   * The bytes that follow a stored vector's components: its original length and its range, as two
   * floats.
   */
  static final int TAIL = 2 * Float.BYTES;

  private static final float Q8_MAX = 127;

  final int code;
  final String title;

  Quantization(int code, String title) {
    this.code = code;
    this.title = title;
  }

  static Quantization ofCode(int code) {
    return code == Q8.code ? Q8 : code == BIN.code ? BIN : NOQUANT;
  }

  /** The quantization that has this name in VINFO. */
  public static Quantization titled(String title) {
    return Arrays.stream(values())
        .filter(each -> each.title.equals(title))
        .findFirst()
        .orElseThrow();
  }

  int bytes(int dimension) {
    return switch (this) {
      case NOQUANT -> dimension * Float.BYTES;
      case Q8 -> dimension;
      case BIN -> Math.ceilDiv(dimension, Long.SIZE) * Long.BYTES;
    };
  }

  /**
   * Encodes a vector in its stored form. Floats go through {@link Float#floatToIntBits}, because
   * the bits of a NaN depend on the processor.
   */
  byte[] encode(float[] vector) {
    float length = length(vector);
    float largest = 0;
    for (float component : vector) {
      largest = Math.abs(component) > largest ? Math.abs(component) : largest;
    }
    float range = this == Q8 ? largest / length : 0;
    float scale = Q8_MAX / range;
    byte[] stored = new byte[bytes(vector.length) + TAIL];
    ByteBuffer fields = ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < vector.length; i++) {
      float unit = vector[i] / length;
      switch (this) {
        case NOQUANT -> fields.putInt(Float.floatToIntBits(unit));
        case Q8 -> stored[i] = (byte) (int) (unit * scale + Math.copySign(0.5, unit));
        case BIN -> stored[i / Byte.SIZE] |= (byte) ((unit > 0 ? 1 : 0) << (i % Byte.SIZE));
      }
    }
    fields
        .position(stored.length - TAIL)
        .putInt(Float.floatToIntBits(length))
        .putInt(Float.floatToIntBits(range));
    return stored;
  }

  /**
   * The Euclidean length of a vector, or 1 for a zero vector. The squares are added in groups of
   * four, which gives Redis's rounding.
   */
  private static float length(float[] vector) {
    float total = 0;
    float group = 0;
    for (int i = 0; i < vector.length; i++) {
      group += vector[i] * vector[i];
      if (i % 4 == 3 || i >= (vector.length & -4)) {
        total += group;
        group = 0;
      }
    }
    return total == 0 ? 1 : (float) Math.sqrt(total);
  }

  /** Reconstructs the original vector as closely as possible. */
  float[] decode(long stored, int dimension) {
    float length = this == BIN ? 1 : length(stored, dimension);
    float[] vector = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      vector[i] = component(stored, dimension, i) * length;
    }
    return vector;
  }

  /**
   * Component {@code i} of the vector after scaling to length one. Binary quantization keeps only
   * its sign.
   */
  float component(long stored, int dimension, int i) {
    return switch (this) {
      case NOQUANT -> floatAt(stored + (long) i * Float.BYTES);
      case Q8 -> (byte) NativeMemory.getByte(stored + i) * range(stored, dimension) / Q8_MAX;
      case BIN ->
          ((NativeMemory.getByte(stored + i / Byte.SIZE) >> (i % Byte.SIZE)) & 1) == 0 ? -1 : 1;
    };
  }

  float length(long stored, int dimension) {
    return floatAt(stored + bytes(dimension));
  }

  float range(long stored, int dimension) {
    return floatAt(stored + bytes(dimension) + Float.BYTES);
  }

  /**
   * The cosine distance, from 0 to 2. A vector that is not finite has the maximum distance from all
   * others.
   */
  float distance(Sums sums, long a, long b, int dimension) {
    float distance =
        switch (this) {
          case NOQUANT -> 1 - sums.floats(a, b, dimension, false);
          case Q8 ->
              1
                  - (float) sums.bytes(a, b, dimension, false, true)
                      * ((range(a, dimension) / Q8_MAX) * (range(b, dimension) / Q8_MAX));
          case BIN -> 2f * Sums.differentBits(a, b, bytes(dimension)) / dimension;
        };
    return Float.isNaN(distance) ? 2 : Math.clamp(distance, 0f, 2f);
  }

  private static float floatAt(long address) {
    return Float.intBitsToFloat(NativeMemory.getInt(address));
  }
}
