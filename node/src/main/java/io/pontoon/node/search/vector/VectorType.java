package io.pontoon.node.search.vector;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The type of a vector's elements. The names are those of {@code FT.CREATE}. */
@NullMarked
public enum VectorType {
  FLOAT32(4),
  FLOAT64(8),
  FLOAT16(2),
  BFLOAT16(2),
  INT8(1),
  UINT8(1);

  private final int bytes;

  VectorType(int bytes) {
    this.bytes = bytes;
  }

  /** The size of one element. */
  public int bytes() {
    return bytes;
  }

  /** The little-endian blob of these numbers, or null if one does not fit an integer type. */
  public byte @Nullable [] encode(double[] values) {
    ByteBuffer blob = ByteBuffer.allocate(values.length * bytes).order(ByteOrder.LITTLE_ENDIAN);
    int least = this == INT8 ? Byte.MIN_VALUE : 0;
    for (int i = 0; i < values.length; i++) {
      double value = values[i];
      if (isInteger() && (value != Math.rint(value) || value < least || value > least + 255)) {
        return null;
      }
      put(blob, i, value);
    }
    return blob.array();
  }

  boolean isInteger() {
    return bytes == 1;
  }

  double get(ByteBuffer blob, int index) {
    int at = index * bytes;
    return switch (this) {
      case FLOAT32 -> blob.getFloat(at);
      case FLOAT64 -> blob.getDouble(at);
      case FLOAT16 -> Float.float16ToFloat(blob.getShort(at));
      case BFLOAT16 -> Float.intBitsToFloat(blob.getShort(at) << 16);
      case INT8 -> blob.get(at);
      case UINT8 -> blob.get(at) & 0xff;
    };
  }

  void put(ByteBuffer blob, int index, double value) {
    int at = index * bytes;
    switch (this) {
      case FLOAT32 -> blob.putFloat(at, (float) value);
      case FLOAT64 -> blob.putDouble(at, value);
      case FLOAT16 -> blob.putShort(at, Float.floatToFloat16((float) value));
      case BFLOAT16 -> blob.putShort(at, toBfloat16((float) value));
      case INT8, UINT8 -> blob.put(at, (byte) (int) value);
    }
  }

  /** Rounds to the nearest value, and ties to even. */
  private static short toBfloat16(float value) {
    int bits = Float.floatToIntBits(value);
    return (short) ((bits + 0x7fff + ((bits >>> 16) & 1)) >>> 16);
  }
}
