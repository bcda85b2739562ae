package io.pontoon.node.command.vector;

import io.pontoon.node.command.Work;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the elements nearest to a query. A result packs distance and number into a long that
 * sorts as they do, so ties have the same order on all replicas.
 */
@NullMarked
final class Nearest {
  private static final int FIRST_CAPACITY = 256;

  private final int count;

  /** A buffer for twice the requested count, which is sorted and truncated when it is full. */
  private long[] results;

  private int size;
  private long bound = Long.MAX_VALUE;

  Nearest(int count) {
    this.count = count;
    results = new long[Math.min(2 * count, FIRST_CAPACITY)];
  }

  /** Offers an element. The filter is evaluated only if the element is near enough. */
  void offer(long result, IntPredicate filter, LongConsumer sorting) {
    if (result < bound && filter.test(number(result))) {
      if (size == results.length) {
        results = Arrays.copyOf(results, 2 * Math.min(size, count));
      }
      results[size++] = result;
      if (size == 2 * count) {
        cut(sorting);
        bound = results[count - 1];
      }
    }
  }

  /**
   * Removes the results whose element numbers satisfy {@code isRemoved}, and returns how many it
   * removed.
   */
  int removeIf(IntPredicate isRemoved) {
    int before = size;
    size = 0;
    for (int i = 0; i < before; i++) {
      if (!isRemoved.test(number(results[i]))) {
        results[size++] = results[i];
      }
    }
    return before - size;
  }

  private void cut(LongConsumer sorting) {
    sorting.accept(Work.ofSorting(size) / Work.STEPS_OF_VISIT);
    Arrays.sort(results, 0, size);
    size = Math.min(size, count);
  }

  /** Returns at most {@code most} results within a distance, nearest first. */
  long[] within(double distance, int most, LongConsumer sorting) {
    cut(sorting);
    size = Math.min(size, most);
    while (size > 0 && distance(results[size - 1]) > distance) {
      size--;
    }
    return Arrays.copyOf(results, size);
  }

  long heapBytes() {
    return (long) results.length * Long.BYTES;
  }

  static int number(long result) {
    return (int) result;
  }

  static float distance(long result) {
    return Float.intBitsToFloat((int) (result >>> Integer.SIZE));
  }
}
