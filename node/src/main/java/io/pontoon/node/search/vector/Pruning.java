package io.pontoon.node.search.vector;

import org.jspecify.annotations.NullMarked;

/**
 * Lets a graph walk skip the rest of a vector if the first quarter of its elements already shows
 * that it is too far away. Embedding models spread distance unevenly over the elements. So the
 * first quarter's share of the full distance is learned from the nodes that the walk keeps.
 */
@NullMarked
final class Pruning {
  /**
   * The smallest number of kept candidates (ef) at which a walk is pruned. With fewer, it has too
   * few samples, and too few spare candidates to absorb a wrong guess.
   */
  private static final int EF_MIN = 32;

  private final Space space;
  private final float[] partials;
  private float largestShare;
  private float sumOfShares;
  private int samples;

  Pruning(Space space, int neighbors) {
    this.space = space;
    partials = new float[neighbors];
  }

  static boolean suits(Space space, int ef) {
    return ef >= EF_MIN && space.partialShare() > 0;
  }

  /** Moves the nodes that may be within a distance to the front, and returns their number. */
  int retain(int[] nodes, long[] vectors, int count, float distance) {
    space.partialDistances(vectors, count, partials);
    if (samples < EF_MIN) {
      return count;
    }
    float share = Math.max(space.partialShare(), (sumOfShares / samples + largestShare) / 2);
    int kept = 0;
    for (int i = 0; i < count; i++) {
      if (partials[i] <= distance * share) {
        nodes[kept] = nodes[i];
        vectors[kept] = vectors[i];
        partials[kept++] = partials[i];
      }
    }
    return kept;
  }

  /** Records the full distance of the retained node at this position. */
  void sample(int position, float distance) {
    float share = partials[position] / distance;
    if (Float.isFinite(share)) {
      largestShare = Math.max(largestShare, share);
      sumOfShares += share;
      samples++;
    }
  }
}
