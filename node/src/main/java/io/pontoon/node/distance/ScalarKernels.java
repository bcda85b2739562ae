package io.pontoon.node.distance;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The kernels without SIMD instructions. They copy pieces to the heap first, because only the C2
 * compiler makes single reads of native memory cheap.
 */
@NullMarked
final class ScalarKernels implements Kernels {
  private static final int PIECE = 8 * BLOCK;

  private final float[] floats = new float[2 * PIECE / Float.BYTES];
  private final double[] doubles = new double[2 * PIECE / Double.BYTES];
  private final int[] words = new int[4 * PIECE / Integer.BYTES];
  private final byte[] octets = new byte[2 * PIECE];

  @Override
  public void floats(long a, long b, int bytes, boolean squares, float[] partialSums) {
    Arrays.fill(partialSums, 0);
    float[] both = floats;
    for (int at = 0; at < bytes; at += PIECE) {
      int count = Math.min(PIECE, bytes - at) / Float.BYTES;
      MemorySegment.copy(Sums.ALL, ValueLayout.JAVA_FLOAT_UNALIGNED, a + at, both, 0, count);
      MemorySegment.copy(Sums.ALL, ValueLayout.JAVA_FLOAT_UNALIGNED, b + at, both, count, count);
      for (int i = 0; i < count; i++) {
        float x = both[i];
        float y = both[count + i];
        partialSums[i & (BLOCK / Float.BYTES - 1)] += squares ? (x - y) * (x - y) : x * y;
      }
    }
  }

  @Override
  public void splitProducts(long a, long b, int halfBytes, float[] partialSums) {
    Arrays.fill(partialSums, 0);
    for (int left = 0; left <= Short.SIZE; left += Short.SIZE) {
      for (int at = 0; at < halfBytes; at += PIECE) {
        int count = Math.min(PIECE, halfBytes - at) / Integer.BYTES;
        readWords(a + at, b + at, 0, count);
        readWords(a + halfBytes + at, b + halfBytes + at, 2 * count, count);
        for (int i = 0; i < count; i++) {
          float x = join(words[i], words[2 * count + i], left);
          float y = join(words[count + i], words[3 * count + i], left);
          partialSums[i & (BLOCK / Float.BYTES - 1)] += x * y;
        }
      }
    }
  }

  private static float join(int upper, int lower, int left) {
    return Float.intBitsToFloat(
        ((upper << left) & SplitFloats.UPPER)
            | ((lower >>> (Short.SIZE - left)) & SplitFloats.LOWER));
  }

  @Override
  public void coarseSquares(long a, long b, int halfBytes, float[] partialSums) {
    Arrays.fill(partialSums, 0);
    for (int at = 0; at < halfBytes; at += PIECE) {
      int count = Math.min(PIECE, halfBytes - at) / Integer.BYTES;
      readWords(a + at, b + at, 0, count);
      for (int i = 0; i < count; i++) {
        int x = words[i];
        int y = words[count + i];
        float above = join(x, 0, 0) - join(y, 0, 0);
        float below = join(x, 0, Short.SIZE) - join(y, 0, Short.SIZE);
        partialSums[i & (BLOCK / Float.BYTES - 1)] += above * above + below * below;
      }
    }
  }

  private void readWords(long a, long b, int to, int count) {
    MemorySegment.copy(Sums.ALL, ValueLayout.JAVA_INT_UNALIGNED, a, words, to, count);
    MemorySegment.copy(Sums.ALL, ValueLayout.JAVA_INT_UNALIGNED, b, words, to + count, count);
  }

  @Override
  public void doubles(long a, long b, int bytes, boolean squares, double[] partialSums) {
    Arrays.fill(partialSums, 0);
    double[] both = doubles;
    for (int at = 0; at < bytes; at += PIECE) {
      int count = Math.min(PIECE, bytes - at) / Double.BYTES;
      MemorySegment.copy(Sums.ALL, ValueLayout.JAVA_DOUBLE_UNALIGNED, a + at, both, 0, count);
      MemorySegment.copy(Sums.ALL, ValueLayout.JAVA_DOUBLE_UNALIGNED, b + at, both, count, count);
      for (int i = 0; i < count; i++) {
        double x = both[i];
        double y = both[count + i];
        partialSums[i & (BLOCK / Double.BYTES - 1)] += squares ? (x - y) * (x - y) : x * y;
      }
    }
  }

  /**
   * Unlike the other kernel methods, this one accepts lengths that are not a multiple of the block
   * size.
   */
  @Override
  public int bytes(long a, long b, int bytes, boolean squares, boolean signed) {
    byte[] both = octets;
    int mask = signed ? -1 : 0xff;
    int sum = 0;
    for (int at = 0; at < bytes; at += PIECE) {
      int count = Math.min(PIECE, bytes - at);
      MemorySegment.copy(Sums.ALL, ValueLayout.JAVA_BYTE, a + at, both, 0, count);
      MemorySegment.copy(Sums.ALL, ValueLayout.JAVA_BYTE, b + at, both, count, count);
      for (int i = 0; i < count; i++) {
        int x = both[i] & mask;
        int y = both[count + i] & mask;
        sum += squares ? (x - y) * (x - y) : x * y;
      }
    }
    return sum;
  }
}
