package io.pontoon.node.command.vector;

import io.pontoon.node.command.Work;
import io.pontoon.node.store.index.Effort;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The links in a dump. Redis searches a loaded set by them, and never rebuilds them. A dump must be
 * quick and the same on all replicas, so it cannot use an HNSW graph. Instead the elements are
 * sorted by several locality-sensitive hashes, and linked with their neighbors in each order. That
 * graph is connected and symmetric, as Redis requires.
 */
@NullMarked
final class DumpLinks {
  private static final int ORDERS_MAX = 16;
  private static final int HEAP_BYTES_MAX = 32 << 20;
  private static final int HASH_BITS = 24;

  /** A bit of a hash compares one component with its mean over so many elements. */
  private static final int SAMPLES = 7;

  private final int size;

  /** For each order, the predecessor and the successor of each element, or its own number. */
  private final int[][] neighbors;

  DumpLinks(ElementPages elements, Effort effort) {
    size = elements.size();
    int orders =
        Math.clamp(HEAP_BYTES_MAX / Long.BYTES / size - 1, 0, Math.min(ORDERS_MAX, size - 1));
    neighbors = new int[orders][2 * size];
    storeHashes(elements, effort);
    for (int[] order : neighbors) {
      effort.spend((long) size * Work.STEPS_OF_ELEMENT / 2);
      long[] sorted = new long[size];
      Arrays.setAll(sorted, number -> ((long) order[number] << Integer.SIZE) | number);
      Arrays.sort(sorted);
      for (int i = 0; i < size; i++) {
        order[2 * (int) sorted[i]] = (int) sorted[Math.max(0, i - 1)];
        order[2 * (int) sorted[i] + 1] = (int) sorted[Math.min(size - 1, i + 1)];
      }
    }
  }

  /** Puts each order's hashes into its array, in one pass over the vectors. */
  private void storeHashes(ElementPages elements, Effort effort) {
    Quantization quantization = elements.format().quantization();
    int dimension = elements.format().dimension();
    SplittableRandom random = new SplittableRandom(0);
    int[] components = new int[neighbors.length * HASH_BITS];
    float[] means = new float[components.length];
    for (int bit = 0; bit < components.length; bit++) {
      components[bit] = random.nextInt(dimension);
      for (int i = 0; i < SAMPLES; i++) {
        means[bit] +=
            quantization.component(
                    elements.vector(random.nextInt(size)), dimension, components[bit])
                / SAMPLES;
      }
    }
    for (int number = 0; number < size; number++) {
      effort.spend(components.length);
      long vector = elements.vector(number);
      for (int order = 0; order < neighbors.length; order++) {
        int hash = 0;
        for (int bit = order * HASH_BITS; bit < (order + 1) * HASH_BITS; bit++) {
          float offset = quantization.component(vector, dimension, components[bit]) - means[bit];
          // The hash is a position in Gray code order, in which neighbors differ in few bits.
          hash = (hash << 1) | ((Float.floatToIntBits(offset) >>> 31) ^ (hash & 1));
        }
        neighbors[order][number] = hash;
      }
    }
  }

  /** A set that is too large for even one order is linked in the order of its numbers. */
  int[] of(int number) {
    int[] links =
        neighbors.length > 0
            ? new int[2 * neighbors.length]
            : new int[] {Math.max(0, number - 1), Math.min(size - 1, number + 1)};
    for (int order = 0; order < neighbors.length; order++) {
      System.arraycopy(neighbors[order], 2 * number, links, 2 * order, 2);
    }
    Arrays.sort(links);
    int count = 0;
    for (int link : links) {
      if (link != number && (count == 0 || link != links[count - 1])) {
        links[count++] = link;
      }
    }
    return Arrays.copyOf(links, count);
  }
}
