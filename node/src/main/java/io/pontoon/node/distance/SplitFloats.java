package io.pontoon.node.distance;

import java.nio.IntBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * A layout for an array of floats that lets an approximate search read only half of the memory. The
 * first half holds the upper 16 bits of each float, and the second half the lower 16 bits. Word
 * {@code i} of each half has element {@code i} in its high bits, and element {@code i + count / 2}
 * in its low bits.
 */
@NullMarked
public final class SplitFloats {
  static final int UPPER = 0xffff0000;
  static final int LOWER = 0x0000ffff;

  private SplitFloats() {}

  /** Whether the kernels support this layout for {@code count} floats. */
  public static boolean fits(int count) {
    return count * Float.BYTES % (2 * Kernels.BLOCK) == 0;
  }

  /** Converts all floats of a buffer in place. */
  public static void split(IntBuffer floats) {
    int half = floats.limit() / 2;
    for (int i = 0; i < half; i++) {
      int first = floats.get(i);
      int second = floats.get(half + i);
      floats.put(i, (first & UPPER) | (second >>> Short.SIZE));
      floats.put(half + i, (first << Short.SIZE) | (second & LOWER));
    }
  }
}
