package io.pontoon.node.distance;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KernelsTest {
  /** This test also shows that the launcher's JVM options let a process load the Vector API. */
  @Test
  void simdAndScalarKernelsGiveTheSameBits() throws ReflectiveOperationException {
    Kernels simd = SimdWarmUp.load();
    Kernels scalar = new ScalarKernels();
    Random random = new Random(1);
    try (Arena arena = Arena.ofConfined()) {
      for (int bytes : new int[] {64, 128, 576, 3072}) {
        long floats = arena.allocateFrom(ValueLayout.JAVA_FLOAT, floats(random, bytes)).address();
        double[] values = random.doubles(bytes, -1e3, 1e3).toArray();
        long doubles = arena.allocateFrom(ValueLayout.JAVA_DOUBLE, values).address();
        for (boolean squares : new boolean[] {false, true}) {
          float[][] f = new float[2][16];
          scalar.floats(floats, floats + bytes + 4, bytes, squares, f[0]);
          simd.floats(floats, floats + bytes + 4, bytes, squares, f[1]);
          assertArrayEquals(f[0], f[1]);
          double[][] d = new double[2][8];
          scalar.doubles(doubles, doubles + bytes + 8, bytes, squares, d[0]);
          simd.doubles(doubles, doubles + bytes + 8, bytes, squares, d[1]);
          assertArrayEquals(d[0], d[1]);
          for (boolean signed : new boolean[] {false, true}) {
            assertEquals(
                scalar.bytes(floats, doubles + 1, bytes, squares, signed),
                simd.bytes(floats, doubles + 1, bytes, squares, signed));
          }
        }
      }
    }
  }

  @Test
  void signedProductsAreExactForExtremeBytes() throws ReflectiveOperationException {
    Kernels simd = SimdWarmUp.load();
    Random random = new Random(3);
    byte[] values = new byte[8192];
    random.nextBytes(values);
    for (int i = 0; i < values.length; i++) {
      if (random.nextInt(4) > 0) {
        values[i] = values[i] < 0 ? Byte.MIN_VALUE : Byte.MAX_VALUE;
      }
    }
    try (Arena arena = Arena.ofConfined()) {
      long a = arena.allocateFrom(ValueLayout.JAVA_BYTE, values).address();
      assertEquals(
          new ScalarKernels().signedProducts(a, a + 4095, 4096),
          simd.signedProducts(a, a + 4095, 4096));
    }
  }

  @Test
  void splitFloatsKeepTheExactProductAndApproximateTheDistance()
      throws ReflectiveOperationException {
    Kernels simd = SimdWarmUp.load();
    Random random = new Random(2);
    try (Arena arena = Arena.ofConfined()) {
      for (int count : new int[] {32, 288, 768}) {
        int bytes = count * Float.BYTES;
        MemorySegment both = arena.allocateFrom(ValueLayout.JAVA_FLOAT, floats(random, 2 * count));
        long a = both.address();
        float product = new Sums().floats(a, a + bytes, count, false);
        float squares = new Sums().floats(a, a + bytes, count, true);
        for (int at : new int[] {0, bytes}) {
          SplitFloats.split(
              both.asSlice(at, bytes).asByteBuffer().order(ByteOrder.nativeOrder()).asIntBuffer());
        }

        assertEquals(product, new Sums().splitProducts(a, a + bytes, count));
        assertEquals(squares, new Sums().coarseSquares(a, a + bytes, count), squares / 50);
        float[][] f = new float[2][16];
        new ScalarKernels().splitProducts(a, a + bytes, bytes / 2, f[0]);
        simd.splitProducts(a, a + bytes, bytes / 2, f[1]);
        assertArrayEquals(f[0], f[1]);
        new ScalarKernels().coarseSquares(a, a + bytes, bytes / 2, f[0]);
        simd.coarseSquares(a, a + bytes, bytes / 2, f[1]);
        assertArrayEquals(f[0], f[1]);
      }
    }
  }

  private static float[] floats(Random random, int count) {
    float[] values = new float[count];
    for (int i = 0; i < count; i++) {
      values[i] = (float) (random.nextGaussian() * Math.pow(10, random.nextInt(7) - 3));
    }
    return values;
  }
}
