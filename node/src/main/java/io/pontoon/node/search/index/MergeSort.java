package io.pontoon.node.search.index;

import io.pontoon.node.search.task.Budget;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Sorts longs in slices: first short runs, then by merging pairs of runs. */
@NullMarked
final class MergeSort implements Work {
  private static final int RUN = 2048;
  private static final int UNITS_OF_SORTED = 5;

  private final int count;
  private long[] values;
  private long[] merged = {};
  private int sortedUpTo;
  private int width = RUN;

  /** The position and end of each of the two runs, and the output position. */
  private int left;

  private int right;
  private int leftEnd;
  private int rightEnd;
  private int next;

  MergeSort(long[] values, int count) {
    this.values = values;
    this.count = count;
  }

  /** The sorted values, once {@link #step} has returned true. */
  long[] result() {
    return values;
  }

  @Override
  public boolean step(Budget budget) {
    while (sortedUpTo < count && !budget.isSpent()) {
      int end = Math.min(count, sortedUpTo + RUN);
      Arrays.sort(values, sortedUpTo, end);
      budget.spend((long) UNITS_OF_SORTED * (end - sortedUpTo));
      sortedUpTo = end;
    }
    while (width < count && !budget.isSpent()) {
      mergeOne();
      budget.spend(1);
    }
    return sortedUpTo == count && width >= count;
  }

  private void mergeOne() {
    if (next == rightEnd) {
      merged = merged.length == 0 ? new long[count] : merged;
      left = next;
      leftEnd = Math.min(count, left + width);
      right = leftEnd;
      rightEnd = Math.min(count, right + width);
    }
    boolean takesLeft = right == rightEnd || (left < leftEnd && values[left] <= values[right]);
    merged[next++] = takesLeft ? values[left++] : values[right++];
    if (next == count) {
      long[] spare = values;
      values = merged;
      merged = spare;
      width *= 2;
      next = 0;
      rightEnd = 0;
    }
  }
}
