package io.pontoon.tests.bench.harness;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Generated vectors of length one that resemble those of a language model: they form overlapping
 * clusters in a subspace of few dimensions, with a little noise in all the others. Uniform vectors
 * have no near neighbors, and would tell nothing about a graph.
 */
@NullMarked
public final class Embeddings {
  private static final int CLUSTERS = 100;
  private static final int LATENT = 64;

  /**
   * The number of coordinates of the low-dimensional subspace that contribute to each element of a
   * vector.
   */
  private static final int MIXED = 4;

  private static final double NOISE = 0.5;

  private final int dimension;
  private final double[] centers;
  private final int[] sources;
  private final double[] weights;

  public Embeddings(int dimension) {
    this.dimension = dimension;
    Random random = new Random(1);
    centers = new double[CLUSTERS * LATENT];
    Arrays.setAll(centers, i -> 0.7 * random.nextGaussian());
    sources = random.ints((long) dimension * MIXED, 0, LATENT).toArray();
    weights = random.doubles(sources.length, -1, 1).toArray();
  }

  /** The same number always gives the same vector. */
  public float[] vector(long number) {
    SplittableRandom random = new SplittableRandom(number);
    int center = random.nextInt(CLUSTERS) * LATENT;
    double[] latent = new double[LATENT];
    Arrays.setAll(latent, i -> centers[center + i] + random.nextGaussian());
    float[] vector = new float[dimension];
    double squares = 0;
    for (int i = 0; i < dimension; i++) {
      double element = NOISE * (2 * random.nextDouble() - 1);
      for (int j = i * MIXED; j < (i + 1) * MIXED; j++) {
        element += weights[j] * latent[sources[j]];
      }
      vector[i] = (float) element;
      squares += element * element;
    }
    float scale = (float) (1 / Math.sqrt(squares));
    for (int i = 0; i < dimension; i++) {
      vector[i] *= scale;
    }
    return vector;
  }

  /** The vector as Redis takes it. */
  public static byte[] blob(float[] vector) {
    ByteBuffer blob = ByteBuffer.allocate(vector.length * Float.BYTES);
    blob.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(vector);
    return blob.array();
  }
}
