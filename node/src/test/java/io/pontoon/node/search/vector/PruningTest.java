package io.pontoon.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PruningTest {
  private static final int DIMENSION = 512;
  private static final int LATENT = 12;

  private final Random random = new Random(3);
  private final double[] weights = random.doubles(DIMENSION, -1, 1).toArray();

  @ParameterizedTest
  @ValueSource(doubles = {0, 1, 10})
  void dropsFarNodesAndKeepsNearOnesWhateverTheFirstQuarterHolds(double scale) {
    Space space =
        new Space(
            new VectorOptions(VectorType.FLOAT32, DIMENSION, Metric.L2, true, 8, 32, 32, 0.01));
    Nodes nodes = new Nodes(space.storedBytes());
    space.setOrigin(vector(scale));
    int[] numbers = IntStream.range(0, 500).map(_ -> nodes.add(vector(scale))).toArray();
    long[] vectors = IntStream.of(numbers).mapToLong(nodes::vector).toArray();
    double[] distances = Arrays.stream(vectors).mapToDouble(space::distanceTo).toArray();
    double[] sorted = Arrays.stream(distances).sorted().toArray();
    Pruning pruning = new Pruning(space, numbers.length);
    assertEquals(32, pruning.retain(numbers, vectors, 32, 0), "it has no samples yet");
    IntStream.range(0, 32).forEach(i -> pruning.sample(i, (float) distances[i]));

    int kept = pruning.retain(numbers, vectors, numbers.length, (float) sorted[64]);

    assertEquals(
        32, Arrays.stream(numbers, 0, kept).filter(node -> distances[node] < sorted[32]).count());
    assertEquals(scale > 0, kept < numbers.length / 2, kept + " nodes were kept");
    nodes.clear();
    space.clear();
  }

  private byte[] vector(double scale) {
    double[] latent = random.doubles(LATENT, -1, 1).toArray();
    double[] values = new double[DIMENSION];
    Arrays.setAll(values, i -> latent[i % LATENT] * weights[i] * (i < DIMENSION / 4 ? scale : 1));
    return VectorType.FLOAT32.encode(values);
  }
}
