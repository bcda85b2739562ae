package io.pontoon.node.command.vector;

import io.pontoon.node.distance.Sums;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Locality-sensitive hashes of a set's vectors, which are quick to compare at any dimension. Each
 * bit tells whether one component is above a threshold, so similar vectors differ in few bits.
 */
@NullMarked
final class Signatures {
  static final int BYTES = 56;
  static final int BITS = BYTES * Byte.SIZE;

  private static final int SAMPLES_MAX = 16;

  private final ElementPages elements;
  private final Quantization quantization;
  private final int dimension;
  private final int[] components = new int[BITS];
  private final float[] thresholds = new float[BITS];

  /**
   * Computes the threshold of each signature bit. A threshold is the mean of one vector component
   * over a sample of the elements. At low dimensions, several bits test the same component. Each of
   * those bits uses a different, smaller sample, so their thresholds spread over the component's
   * range.
   */
  Signatures(ElementPages elements) {
    this.elements = elements;
    quantization = elements.format().quantization();
    dimension = elements.format().dimension();
    int samples =
        Math.clamp(SAMPLES_MAX * dimension / BITS, 1, Math.min(SAMPLES_MAX, elements.size()));
    SplittableRandom random = new SplittableRandom(0);
    long[] vectors = new long[Math.min(BITS, elements.size())];
    Arrays.setAll(vectors, _ -> elements.vector(random.nextInt(elements.size())));
    for (int bit = 0; bit < BITS; bit++) {
      components[bit] = bit * dimension / BITS;
      for (int i = 0; i < samples; i++) {
        thresholds[bit] += component(vectors[(bit + i) % vectors.length], bit) / samples;
      }
    }
  }

  private float component(long vector, int bit) {
    return quantization.component(vector, dimension, components[bit]);
  }

  /** Writes an element's signature to an address. */
  void write(int number, long to) {
    long vector = elements.vector(number);
    for (int at = 0; at < BYTES; at++) {
      int bits = 0;
      for (int bit = at * Byte.SIZE; bit < (at + 1) * Byte.SIZE; bit++) {
        bits =
            (bits << 1) | (Float.floatToIntBits(thresholds[bit] - component(vector, bit)) >>> 31);
      }
      NativeMemory.putByte(to + at, bits);
    }
  }

  static int distance(long one, long other) {
    return Sums.differentBits(one, other, BYTES);
  }
}
