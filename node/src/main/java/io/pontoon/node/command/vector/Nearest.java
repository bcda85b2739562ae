package io.pontoon.node.command.vector;

import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the elements nearest to a query. A result packs distance and number into a long that
 * sorts as they do, so ties have the same order on all replicas.
 */
@NullMarked
final class Nearest implements AutoCloseable {
  private final Execution x;
  private final ElementPages elements;
  private final int count;
  private final long query;

  /** Takes twice the count, and is then sorted and cut. */
  private final long[] results;

  private int size;
  private long bound = Long.MAX_VALUE;

  Nearest(Execution x, ElementPages elements, byte[] stored, int count) {
    this.x = x;
    this.elements = elements;
    this.count = count;
    results = new long[2 * count];
    query = NativeMemory.allocate(stored.length);
    NativeMemory.copyIn(stored, 0, query, stored.length);
  }

  /** The filter is asked only about an element that is near enough. */
  void offer(int number, IntPredicate filter) {
    SetFormat format = elements.format();
    float distance =
        format
            .quantization()
            .distance(x.scratch.sums(), query, elements.vector(number), format.dimension());
    long result = ((long) Float.floatToIntBits(distance) << Integer.SIZE) | number;
    if (result < bound && filter.test(number)) {
      results[size++] = result;
      if (size == results.length) {
        cut();
        bound = results[count - 1];
      }
    }
  }

  private void cut() {
    x.spend(Work.ofSorting(size) / Work.STEPS_OF_VISIT);
    Arrays.sort(results, 0, size);
    size = Math.min(size, count);
  }

  /** The results up to a distance, the nearest first. */
  long[] within(double distance) {
    cut();
    while (size > 0 && distance(results[size - 1]) > distance) {
      size--;
    }
    return Arrays.copyOf(results, size);
  }

  static int number(long result) {
    return (int) result;
  }

  static float distance(long result) {
    return Float.intBitsToFloat((int) (result >>> Integer.SIZE));
  }

  @Override
  public void close() {
    NativeMemory.free(query);
  }
}
