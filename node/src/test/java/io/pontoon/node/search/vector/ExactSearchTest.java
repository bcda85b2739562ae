package io.pontoon.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class ExactSearchTest {
  private static VectorIndex flat(VectorType type, int dimension, Metric metric) {
    return new VectorIndex(new VectorOptions(type, dimension, metric, false, 0, 0, 0, 0));
  }

  private static byte[] floats(double... values) {
    return VectorType.FLOAT32.encode(values);
  }

  @Test
  void distancesFollowTheirDefinitionsForEveryTypeAndLength() {
    Random random = new Random(1);
    for (VectorType type : VectorType.values()) {
      int least = type == VectorType.UINT8 ? 0 : -128;
      for (Metric metric : List.of(Metric.L2, Metric.IP, Metric.COSINE)) {
        for (int dimension : new int[] {1, 3, 16, 67, 600}) {
          double[] a = random.ints(dimension, least, least + 256).asDoubleStream().toArray();
          double[] b = random.ints(dimension, least, least + 256).asDoubleStream().toArray();
          try (VectorIndex index = flat(type, dimension, metric)) {
            index.put(0, List.of(type.encode(a)));
            NearestSearch search = index.nearest(type.encode(b), 1, 0, Candidates.ALL, (x, y) -> 0);
            IndexFixture.run(search);
            double expected = distance(metric, a, b);
            // Normalizing a vector to length one adds a rounding error for the 16-bit types.
            double error = metric == Metric.COSINE && type.bytes() == 2 ? 0.01 : 1e-6;
            assertEquals(
                expected,
                search.distance(0),
                error * Math.max(1, Math.abs(expected)),
                type + " " + metric + " " + dimension);
          }
        }
      }
    }
  }

  private static double distance(Metric metric, double[] a, double[] b) {
    double ab = 0;
    double aa = 0;
    double bb = 0;
    for (int i = 0; i < a.length; i++) {
      ab += a[i] * b[i];
      aa += a[i] * a[i];
      bb += b[i] * b[i];
    }
    return switch (metric) {
      case L2 -> aa + bb - 2 * ab;
      case IP -> 1 - ab;
      case HAMMING -> throw new IllegalArgumentException("no field has this metric");
      case COSINE -> 1 - ab / Math.sqrt(aa * bb);
    };
  }

  @Test
  void integerTypesRejectOtherNumbers() {
    assertNull(VectorType.INT8.encode(new double[] {128}));
    assertNull(VectorType.UINT8.encode(new double[] {-1}));
    assertNull(VectorType.UINT8.encode(new double[] {0.5}));
    assertNull(VectorType.INT8.encode(new double[] {Double.NaN}));
  }

  @Test
  void tiesFollowTheCallersOrderAndUndefinedDistancesComeLast() {
    try (VectorIndex index = flat(VectorType.FLOAT32, 2, Metric.COSINE)) {
      index.put(0, List.of(floats(0, 0)));
      for (int document = 1; document < 6; document++) {
        index.put(document, List.of(floats(0, document)));
      }
      index.put(6, List.of(floats(-1, 0), floats(1, 0)));
      for (int k : new int[] {0, 3, 7, 100}) {
        NearestSearch search = index.nearest(floats(1, 0), k, 0, Candidates.ALL, (a, b) -> b - a);
        IndexFixture.run(search);
        List<Integer> all = List.of(6, 5, 4, 3, 2, 1, 0);
        assertEquals(all.subList(0, Math.min(k, 7)), IndexFixture.results(search));
      }
    }
  }

  @Test
  void aRangeIncludesItsRadiusAndOnlyCandidates() {
    try (VectorIndex index = flat(VectorType.FLOAT32, 1, Metric.L2)) {
      for (int document = 0; document < 10; document++) {
        index.put(document, List.of(floats(document)));
      }
      Candidates some = new Candidates(RoaringBitmap.bitmapOf(1, 2, 3, 4, 99), d -> d != 2, false);
      RangeSearch search = index.within(floats(0), 9, 0, some);
      IndexFixture.run(search);
      assertEquals(RoaringBitmap.bitmapOf(1, 3), search.documents());
      assertEquals(9, search.distanceOf(3));
    }
  }

  @Test
  void vectorsSurviveTheCompactionOfTheirMemory() {
    int dimension = 16_384;
    try (VectorIndex index = flat(VectorType.FLOAT64, dimension, Metric.L2)) {
      double[] values = new double[dimension];
      for (int document = 0; document < 100; document++) {
        values[dimension - 1] = document;
        index.put(document, List.of(VectorType.FLOAT64.encode(values)));
      }
      long full = index.bytes();
      for (int document = 0; document < 100; document++) {
        if (document % 10 != 9) {
          index.remove(document);
        }
      }
      assertTrue(index.bytes() < full / 9);
      RangeSearch search = index.within(new byte[dimension * Double.BYTES], 0, 0, Candidates.ALL);
      for (int document = 9; document < 100; document += 10) {
        assertEquals((double) document * document, search.distanceOf(document));
        index.remove(document);
      }
      assertEquals(0, index.bytes());
    }
  }
}
