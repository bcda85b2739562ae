package io.pontoon.node.store.encoding;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.node.store.memory.NativeMemory;
import java.nio.ByteBuffer;

/**
 * Scores of sorted sets in bytes: how many follow (1), then a whole number in as few as hold it, or
 * the 8 of a double; the lowest byte first.
 */
public final class Scores {
  /** No score is longer. */
  public static final int BYTES_MAX = 9;

  private static final int DOUBLE = 8;

  private Scores() {}

  /** Returns how many bytes were written. */
  public static int write(double score, byte[] to, int at) {
    long whole = (long) score;
    boolean isWhole = whole == score && (whole != 0 || 1 / score > 0);
    int count = isWhole ? (Long.SIZE - Long.numberOfLeadingZeros(whole ^ whole >> 63) + 8) / 8 : 8;
    long bits = whole;
    if (whole == 0 && isWhole) {
      count = 0;
    } else if (count >= DOUBLE) {
      count = DOUBLE;
      bits = Double.doubleToLongBits(score);
    }
    to[at] = (byte) count;
    for (int i = 0; i < count; i++) {
      to[at + 1 + i] = (byte) (bits >>> 8 * i);
    }
    return 1 + count;
  }

  /** How many bytes the score at an address takes. */
  static int length(long at) {
    return 1 + NativeMemory.getByte(at);
  }

  /** The score at an address, in a cell: what stands before it may be read too. */
  public static double read(long at) {
    int count = NativeMemory.getByte(at);
    if (count == 0) {
      return 0;
    }
    long bits = NativeMemory.getLong(at + 1 + count - Long.BYTES);
    return count == DOUBLE ? Double.longBitsToDouble(bits) : bits >> Long.SIZE - 8 * count;
  }

  /** Validates and reads the next score. */
  public static double read(ByteBuffer in) {
    int count = in.get();
    require(count >= 0 && count <= DOUBLE, "a score is malformed");
    long bits = 0;
    for (int i = 0; i < count; i++) {
      bits = bits >>> 8 | (long) in.get() << Long.SIZE - 8;
    }
    return count == DOUBLE ? Double.longBitsToDouble(bits) : bits >> Long.SIZE - 8 * count;
  }
}
