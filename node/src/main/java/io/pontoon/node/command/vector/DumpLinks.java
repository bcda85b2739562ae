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
  private static final int HEAP_BYTES_MAX = 64 << 20;
  private static final int HASH_BITS = 24;

  /** A bit of a hash compares one component with its mean over so many elements. */
  private static final int SAMPLES = 7;

  private final int size;

  /** For each order, the predecessor and the successor of each element, or its own number. */
  private final int[][] neighbors;

  DumpLinks(ElementPages elements, Effort effort) {
    size = elements.size();
    neighbors =
        new int
            [Math.clamp(HEAP_BYTES_MAX / Long.BYTES / size - 1, 0, Math.min(ORDERS_MAX, size - 1))]
            [];
    for (int order = 0; order < neighbors.length; order++) {
      effort.spend((long) size * Work.STEPS_OF_ELEMENT);
      long[] sorted = sortedByHash(elements, new SplittableRandom(order));
      int[] pairs = new int[2 * size];
      for (int i = 0; i < size; i++) {
        pairs[2 * (int) sorted[i]] = (int) sorted[Math.max(0, i - 1)];
        pairs[2 * (int) sorted[i] + 1] = (int) sorted[Math.min(size - 1, i + 1)];
      }
      neighbors[order] = pairs;
    }
  }

  /** Each element's hash in the upper half, and its number in the lower. */
  private static long[] sortedByHash(ElementPages elements, SplittableRandom random) {
    Quantization quantization = elements.format().quantization();
    int dimension = elements.format().dimension();
    int[] components = new int[HASH_BITS];
    float[] means = new float[HASH_BITS];
    for (int bit = 0; bit < HASH_BITS; bit++) {
      components[bit] = random.nextInt(dimension);
      for (int i = 0; i < SAMPLES; i++) {
        means[bit] +=
            quantization.component(
                    elements.vector(random.nextInt(elements.size())), dimension, components[bit])
                / SAMPLES;
      }
    }
    long[] hashes = new long[elements.size()];
    for (int number = 0; number < hashes.length; number++) {
      long vector = elements.vector(number);
      long hash = 0;
      for (int bit = 0; bit < HASH_BITS; bit++) {
        long side = quantization.component(vector, dimension, components[bit]) > means[bit] ? 1 : 0;
        hash =
            (hash << 1) | (side ^ (hash & 1)); // In Gray code order, neighbors differ in few bits.
      }
      hashes[number] = (hash << Integer.SIZE) | number;
    }
    Arrays.sort(hashes);
    return hashes;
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
