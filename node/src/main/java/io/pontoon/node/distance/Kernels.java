package io.pontoon.node.distance;

import org.jspecify.annotations.NullMarked;

/**
 * Sums over two arrays in native memory: of the products of their elements or, with {@code
 * squares}, of their squared differences. Lengths are in bytes, and multiples of {@link #BLOCK}.
 *
 * <p>Floating-point addition is not associative, so the order is fixed: each position in a block
 * has a partial sum of its own, which takes the blocks in order. Multiplication and addition are
 * not fused, because a processor without that instruction would have to emulate it.
 */
@NullMarked
interface Kernels {
  int BLOCK = 64;

  void floats(long a, long b, int bytes, boolean squares, float[] partialSums);

  /**
   * Sums the element products of two {@link SplitFloats} arrays, adding them in the same order as
   * {@link #floats}.
   */
  void splitProducts(long a, long b, int halfBytes, float[] partialSums);

  /**
   * The squared differences of two {@link SplitFloats} arrays, using only the upper 16 bits of each
   * element.
   */
  void coarseSquares(long a, long b, int halfBytes, float[] partialSums);

  void doubles(long a, long b, int bytes, boolean squares, double[] partialSums);

  /**
   * Sums the products, or the squared differences, of two arrays of 8-bit integers. The sum is
   * exact for up to 32,768 elements.
   */
  int bytes(long a, long b, int bytes, boolean squares, boolean signed);

  /**
   * The dot product of two arrays of signed bytes, which vector sets use by default. It is a
   * special case of {@link #bytes}.
   */
  default int signedProducts(long a, long b, int bytes) {
    return bytes(a, b, bytes, false, true);
  }
}
