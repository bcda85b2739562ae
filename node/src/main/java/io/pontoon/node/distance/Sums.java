package io.pontoon.node.distance;

import io.pontoon.node.store.memory.NativeMemory;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Dot products and squared Euclidean distances of arrays in native memory, for one thread. It uses
 * the SIMD kernels once {@link SimdWarmUp} offers them; the results are the same before and after.
 */
@NullMarked
public final class Sums {
  /** The whole address space as a constant, which lets the compiler drop the liveness checks. */
  @SuppressWarnings("restricted")
  static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  /**
   * The SIMD warm-up starts after this many bytes were summed, so that a process with little vector
   * work never loads the Vector API.
   */
  private static final long WARM_UP_AFTER_BYTES = 16 << 20;

  private final ScalarKernels scalar = new ScalarKernels();
  private final float[] floatSums = new float[Kernels.BLOCK / Float.BYTES];
  private final double[] doubleSums = new double[Kernels.BLOCK / Double.BYTES];
  private @Nullable Kernels simd;
  private long scalarBytes;

  /** The dot product of two float arrays or, with {@code squares}, their squared distance. */
  public float floats(long a, long b, int count, boolean squares) {
    int bytes = count * Float.BYTES;
    int whole = bytes & -Kernels.BLOCK;
    float sum = 0;
    if (whole > 0) {
      kernels(whole).floats(a, b, whole, squares, floatSums);
      sum = total(floatSums);
    }
    for (int at = whole; at < bytes; at += Float.BYTES) {
      float x = ALL.get(ValueLayout.JAVA_FLOAT_UNALIGNED, a + at);
      float y = ALL.get(ValueLayout.JAVA_FLOAT_UNALIGNED, b + at);
      sum += squares ? (x - y) * (x - y) : x * y;
    }
    return sum;
  }

  /**
   * The dot product of two arrays of {@link SplitFloats}, bit-identical to that of {@link #floats}.
   */
  public float splitProducts(long a, long b, int count) {
    kernels(count * Float.BYTES).splitProducts(a, b, count * Short.BYTES, floatSums);
    return total(floatSums);
  }

  /**
   * The squared distance of two {@link SplitFloats} arrays, with each element truncated to eight
   * significant bits.
   */
  public float coarseSquares(long a, long b, int count) {
    kernels(count * Float.BYTES).coarseSquares(a, b, count * Short.BYTES, floatSums);
    return total(floatSums);
  }

  private static float total(float[] s) {
    float sum = 0;
    for (int i = 0; i < 4; i++) {
      sum += (s[i] + s[i + 8]) + (s[i + 4] + s[i + 12]);
    }
    return sum;
  }

  /** Like {@link #floats}, for doubles. */
  public double doubles(long a, long b, int count, boolean squares) {
    int bytes = count * Double.BYTES;
    int whole = bytes & -Kernels.BLOCK;
    double sum = 0;
    if (whole > 0) {
      double[] s = doubleSums;
      kernels(whole).doubles(a, b, whole, squares, s);
      for (int i = 0; i < 4; i++) {
        sum += s[i] + s[i + 4];
      }
    }
    for (int at = whole; at < bytes; at += Double.BYTES) {
      double x = ALL.get(ValueLayout.JAVA_DOUBLE_UNALIGNED, a + at);
      double y = ALL.get(ValueLayout.JAVA_DOUBLE_UNALIGNED, b + at);
      sum += squares ? (x - y) * (x - y) : x * y;
    }
    return sum;
  }

  /** Like {@link #floats}, for 8-bit integers. */
  public int bytes(long a, long b, int count, boolean squares, boolean signed) {
    int whole = count & -Kernels.BLOCK;
    int sum = 0;
    if (whole > 0) {
      Kernels best = kernels(whole);
      sum =
          signed && !squares
              ? best.signedProducts(a, b, whole)
              : best.bytes(a, b, whole, squares, signed);
    }
    return sum + scalar.bytes(a + whole, b + whole, count - whole, squares, signed);
  }

  /** The number of bits in which two arrays differ. Their length is a multiple of eight bytes. */
  public static int differentBits(long a, long b, int bytes) {
    int count = 0;
    for (int at = 0; at < bytes; at += Long.BYTES) {
      count += Long.bitCount(NativeMemory.getLong(a + at) ^ NativeMemory.getLong(b + at));
    }
    return count;
  }

  /** Copies 16-bit values out of native memory. */
  public static void read(long from, short[] to, int count) {
    MemorySegment.copy(ALL, ValueLayout.JAVA_SHORT_UNALIGNED, from, to, 0, count);
  }

  /** Copies floats into native memory. */
  public static void write(float[] from, long to, int count) {
    MemorySegment.copy(from, 0, ALL, ValueLayout.JAVA_FLOAT_UNALIGNED, to, count);
  }

  private Kernels kernels(int bytes) {
    Kernels fast = simd;
    if (fast != null) {
      return fast;
    }
    scalarBytes += bytes;
    simd = SimdWarmUp.kernels(scalarBytes > WARM_UP_AFTER_BYTES);
    return scalar;
  }
}
