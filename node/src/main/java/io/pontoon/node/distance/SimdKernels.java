package io.pontoon.node.distance;

import java.nio.ByteOrder;
import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;
import org.jspecify.annotations.NullMarked;

/**
 * The kernels with the Vector API. A block takes two registers of 256 bits, or two passes with two
 * of 128 bits. No method passes a vector to another: unless that call is inlined, the vector
 * becomes an object on the heap.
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
  private static final int WIDTH = SHAPE.vectorBitSize() / Byte.SIZE;
  private static final ByteOrder ORDER = ByteOrder.nativeOrder();

  @Override
  public void floats(long a, long b, int bytes, boolean squares, float[] partialSums) {
    for (int part = 0; part < BLOCK; part += 2 * WIDTH) {
      FloatVector low = FloatVector.zero(FLOATS);
      FloatVector high = FloatVector.zero(FLOATS);
      for (int at = part; at < bytes; at += BLOCK) {
        FloatVector x = FloatVector.fromMemorySegment(FLOATS, Sums.ALL, a + at, ORDER);
        FloatVector y = FloatVector.fromMemorySegment(FLOATS, Sums.ALL, b + at, ORDER);
        FloatVector u = FloatVector.fromMemorySegment(FLOATS, Sums.ALL, a + at + WIDTH, ORDER);
        FloatVector v = FloatVector.fromMemorySegment(FLOATS, Sums.ALL, b + at + WIDTH, ORDER);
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
  public void doubles(long a, long b, int bytes, boolean squares, double[] partialSums) {
    for (int part = 0; part < BLOCK; part += 2 * WIDTH) {
      DoubleVector low = DoubleVector.zero(DOUBLES);
      DoubleVector high = DoubleVector.zero(DOUBLES);
      for (int at = part; at < bytes; at += BLOCK) {
        DoubleVector x = DoubleVector.fromMemorySegment(DOUBLES, Sums.ALL, a + at, ORDER);
        DoubleVector y = DoubleVector.fromMemorySegment(DOUBLES, Sums.ALL, b + at, ORDER);
        DoubleVector u = DoubleVector.fromMemorySegment(DOUBLES, Sums.ALL, a + at + WIDTH, ORDER);
        DoubleVector v = DoubleVector.fromMemorySegment(DOUBLES, Sums.ALL, b + at + WIDTH, ORDER);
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

  /** Each lane holds four elements, which shifts take out one after the other. */
  @Override
  public int bytes(long a, long b, int bytes, boolean squares, boolean signed) {
    IntVector mask = IntVector.broadcast(INTS, signed ? -1 : 0xff);
    IntVector sum = IntVector.zero(INTS);
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      for (int at = 0; at < bytes; at += WIDTH) {
        IntVector x = IntVector.fromMemorySegment(INTS, Sums.ALL, a + at, ORDER);
        IntVector y = IntVector.fromMemorySegment(INTS, Sums.ALL, b + at, ORDER);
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
}
