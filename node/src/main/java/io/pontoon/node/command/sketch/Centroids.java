package io.pontoon.node.command.sketch;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A list of means with their weights. */
@NullMarked
final class Centroids {
  /** The quicksort falls back to a merge sort after this multiple of n log n comparisons. */
  private static final int PATIENCE = 4;

  double[] means;
  long[] weights;
  int size;
  private long comparisonsLeft;

  Centroids(int capacity) {
    means = new double[capacity];
    weights = new long[capacity];
  }

  void add(double mean, long weight) {
    if (size == means.length) {
      means = Arrays.copyOf(means, 2 * size + 16);
      weights = Arrays.copyOf(weights, means.length);
    }
    means[size] = mean;
    weights[size++] = weight;
  }

  /**
   * Sorts by mean. The order of equal means affects the estimates, so this is the quicksort that
   * gives Redis's order: Lomuto's partition around the middle element. An input that would make it
   * quadratic is finished by a merge sort.
   */
  void sort() {
    comparisonsLeft = (long) PATIENCE * size * (Integer.SIZE - Integer.numberOfLeadingZeros(size));
    quicksort(0, size - 1);
    if (comparisonsLeft < 0) {
      int[] order =
          IntStream.range(0, size)
              .boxed()
              .sorted(Comparator.comparingDouble(i -> means[i]))
              .mapToInt(i -> i)
              .toArray();
      means = Arrays.stream(order).mapToDouble(i -> means[i]).toArray();
      weights = Arrays.stream(order).mapToLong(i -> weights[i]).toArray();
    }
  }

  private void quicksort(int first, int last) {
    int low = first;
    int high = last;
    while (high - low > 1 && comparisonsLeft >= 0) {
      int pivot = partition(low, high);
      if (pivot - low < high - pivot) {
        quicksort(low, pivot - 1);
        low = pivot + 1;
      } else {
        quicksort(pivot + 1, high);
        high = pivot - 1;
      }
    }
    if (high - low == 1 && means[low] > means[high]) {
      swap(low, high);
    }
  }

  private int partition(int low, int high) {
    swap((low + high) / 2, high);
    double pivot = means[high];
    int boundary = low;
    // No element of the range is smaller than the element before the range. If the pivot equals
    // that element, the scan would find nothing to move, so it is skipped.
    if (low == 0 || means[low - 1] < pivot) {
      comparisonsLeft -= high - low;
      for (int i = low; i < high; i++) {
        if (means[i] < pivot) {
          swap(i, boundary++);
        }
      }
    }
    swap(boundary, high);
    return boundary;
  }

  private void swap(int i, int j) {
    double mean = means[i];
    means[i] = means[j];
    means[j] = mean;
    long weight = weights[i];
    weights[i] = weights[j];
    weights[j] = weight;
  }
}
