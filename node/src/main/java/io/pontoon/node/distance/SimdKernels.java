package io.pontoon.node.distance;

import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;
import org.jspecify.annotations.NullMarked;

/**
 * The kernels with the Vector API. A block takes two registers of 256 bits, or two passes with two
 * of 128 bits. No method passes a vector to another: unless that call is inlined, the vector
 * becomes an object on the heap. Slices of the exact length let the compiler drop the bounds
 * checks.
 */
@NullMarked
final class SimdKernels implements Kernels {
  private static final VectorShape SHAPE =
      VectorShape.preferredShape().vectorBitSize() >= 256
          ? VectorShape.S_256_BIT
          : VectorShape.S_128_BIT;
  private static final VectorSpecies<Float> FLOATS = VectorSpecies.of(float.class, SHAPE);
  private static final VectorSpecies<Double> DOUBLES = VectorSpecies.of(double.class, SHAPE);
  private static final VectorSpecies<Integer> INTS = VectorSpecies.of(int.class, SHAPE);
  private static final VectorSpecies<Short> SHORTS = VectorSpecies.of(short.class, SHAPE);
  private static final int WIDTH = SHAPE.vectorBitSize() / Byte.SIZE;
  private static final ByteOrder ORDER = ByteOrder.nativeOrder();

  @Override
  public void floats(long a, long b, int bytes, boolean squares, float[] partialSums) {
    MemorySegment first = Sums.ALL.asSlice(a, bytes);
    MemorySegment second = Sums.ALL.asSlice(b, bytes);
    for (int part = 0; part < BLOCK; part += 2 * WIDTH) {
      FloatVector low = FloatVector.zero(FLOATS);
      FloatVector high = FloatVector.zero(FLOATS);
      for (long at = part; at < bytes; at += BLOCK) {
        FloatVector x = FloatVector.fromMemorySegment(FLOATS, first, at, ORDER);
        FloatVector y = FloatVector.fromMemorySegment(FLOATS, second, at, ORDER);
        FloatVector u = FloatVector.fromMemorySegment(FLOATS, first, at + WIDTH, ORDER);
        FloatVector v = FloatVector.fromMemorySegment(FLOATS, second, at + WIDTH, ORDER);
        if (squares) {
          x = x.sub(y);
          y = x;
          u = u.sub(v);
          v = u;
        }
        low = low.add(x.mul(y));
        high = high.add(u.mul(v));
      }
      low.intoArray(partialSums, part / Float.BYTES);
      high.intoArray(partialSums, (part + WIDTH) / Float.BYTES);
    }
  }

  @Override
  public void splitProducts(long a, long b, int halfBytes, float[] partialSums) {
    MemorySegment firstUpper = Sums.ALL.asSlice(a, halfBytes);
    MemorySegment firstLower = Sums.ALL.asSlice(a + halfBytes, halfBytes);
    MemorySegment secondUpper = Sums.ALL.asSlice(b, halfBytes);
    MemorySegment secondLower = Sums.ALL.asSlice(b + halfBytes, halfBytes);
    IntVector upper = IntVector.broadcast(INTS, SplitFloats.UPPER);
    IntVector lower = IntVector.broadcast(INTS, SplitFloats.LOWER);
    for (int part = 0; part < BLOCK; part += WIDTH) {
      FloatVector sum = FloatVector.zero(FLOATS);
      for (int left = 0; left <= Short.SIZE; left += Short.SIZE) {
        int right = Short.SIZE - left;
        for (long at = part; at < halfBytes; at += BLOCK) {
          IntVector x = IntVector.fromMemorySegment(INTS, firstUpper, at, ORDER);
          IntVector u = IntVector.fromMemorySegment(INTS, firstLower, at, ORDER);
          IntVector y = IntVector.fromMemorySegment(INTS, secondUpper, at, ORDER);
          IntVector v = IntVector.fromMemorySegment(INTS, secondLower, at, ORDER);
          x = x.lanewise(VectorOperators.LSHL, left).and(upper);
          u = u.lanewise(VectorOperators.LSHR, right).and(lower);
          y = y.lanewise(VectorOperators.LSHL, left).and(upper);
          v = v.lanewise(VectorOperators.LSHR, right).and(lower);
          sum = sum.add(x.or(u).reinterpretAsFloats().mul(y.or(v).reinterpretAsFloats()));
        }
      }
      sum.intoArray(partialSums, part / Float.BYTES);
    }
  }

  @Override
  public void coarseSquares(long a, long b, int halfBytes, float[] partialSums) {
    MemorySegment first = Sums.ALL.asSlice(a, halfBytes);
    MemorySegment second = Sums.ALL.asSlice(b, halfBytes);
    IntVector upper = IntVector.broadcast(INTS, SplitFloats.UPPER);
    for (int part = 0; part < BLOCK; part += WIDTH) {
      FloatVector sum = FloatVector.zero(FLOATS);
      for (long at = part; at < halfBytes; at += BLOCK) {
        IntVector x = IntVector.fromMemorySegment(INTS, first, at, ORDER);
        IntVector y = IntVector.fromMemorySegment(INTS, second, at, ORDER);
        FloatVector above =
            x.and(upper).reinterpretAsFloats().sub(y.and(upper).reinterpretAsFloats());
        x = x.lanewise(VectorOperators.LSHL, Short.SIZE);
        y = y.lanewise(VectorOperators.LSHL, Short.SIZE);
        FloatVector below = x.reinterpretAsFloats().sub(y.reinterpretAsFloats());
        sum = sum.add(above.mul(above).add(below.mul(below)));
      }
      sum.intoArray(partialSums, part / Float.BYTES);
    }
  }

  @Override
  public void doubles(long a, long b, int bytes, boolean squares, double[] partialSums) {
    MemorySegment first = Sums.ALL.asSlice(a, bytes);
    MemorySegment second = Sums.ALL.asSlice(b, bytes);
    for (int part = 0; part < BLOCK; part += 2 * WIDTH) {
      DoubleVector low = DoubleVector.zero(DOUBLES);
      DoubleVector high = DoubleVector.zero(DOUBLES);
      for (long at = part; at < bytes; at += BLOCK) {
        DoubleVector x = DoubleVector.fromMemorySegment(DOUBLES, first, at, ORDER);
        DoubleVector y = DoubleVector.fromMemorySegment(DOUBLES, second, at, ORDER);
        DoubleVector u = DoubleVector.fromMemorySegment(DOUBLES, first, at + WIDTH, ORDER);
        DoubleVector v = DoubleVector.fromMemorySegment(DOUBLES, second, at + WIDTH, ORDER);
        if (squares) {
          x = x.sub(y);
          y = x;
          u = u.sub(v);
          v = u;
        }
        low = low.add(x.mul(y));
        high = high.add(u.mul(v));
      }
      low.intoArray(partialSums, part / Double.BYTES);
      high.intoArray(partialSums, (part + WIDTH) / Double.BYTES);
    }
  }

  /** Each SIMD lane holds four elements, which are extracted one at a time by shifting. */
  @Override
  public int bytes(long a, long b, int bytes, boolean squares, boolean signed) {
    MemorySegment first = Sums.ALL.asSlice(a, bytes);
    MemorySegment second = Sums.ALL.asSlice(b, bytes);
    IntVector mask = IntVector.broadcast(INTS, signed ? -1 : 0xff);
    IntVector sum = IntVector.zero(INTS);
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      for (long at = 0; at < bytes; at += WIDTH) {
        IntVector x = IntVector.fromMemorySegment(INTS, first, at, ORDER);
        IntVector y = IntVector.fromMemorySegment(INTS, second, at, ORDER);
        x = x.lanewise(VectorOperators.LSHL, shift).lanewise(VectorOperators.ASHR, 24).and(mask);
        y = y.lanewise(VectorOperators.LSHL, shift).lanewise(VectorOperators.ASHR, 24).and(mask);
        if (squares) {
          x = x.sub(y);
          y = x;
        }
        sum = sum.add(x.mul(y));
      }
    }
    return sum.reduceLanes(VectorOperators.ADD);
  }

  /**
   * Computes the dot product with 16-bit arithmetic. The sum of two byte products lies between
   * -32,512 and 32,768, and the upper end does not fit a short. The negated sum always fits, so the
   * loop uses that.
   */
  @Override
  public int signedProducts(long a, long b, int bytes) {
    MemorySegment first = Sums.ALL.asSlice(a, bytes);
    MemorySegment second = Sums.ALL.asSlice(b, bytes);
    IntVector sum = IntVector.zero(INTS);
    for (long at = 0; at < bytes; at += WIDTH) {
      ShortVector x = ShortVector.fromMemorySegment(SHORTS, first, at, ORDER);
      ShortVector y = ShortVector.fromMemorySegment(SHORTS, second, at, ORDER);
      ShortVector odd =
          x.lanewise(VectorOperators.ASHR, 8).mul(y.lanewise(VectorOperators.ASHR, 8));
      x = x.lanewise(VectorOperators.LSHL, 8).lanewise(VectorOperators.ASHR, 8);
      y = y.lanewise(VectorOperators.LSHL, 8).lanewise(VectorOperators.ASHR, 8);
      IntVector pairs = odd.add(x.mul(y)).neg().reinterpretAsInts();
      IntVector low = pairs.lanewise(VectorOperators.LSHL, 16).lanewise(VectorOperators.ASHR, 16);
      sum = sum.add(low.add(pairs.lanewise(VectorOperators.ASHR, 16)));
    }
    return -sum.reduceLanes(VectorOperators.ADD);
  }
}
