package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * QUANTILE, exactly, by the nearest rank. The numbers are kept in short sorted blocks, so that no
 * step has to sort all of them.
 */
@NullMarked
final class Quantile implements Accumulator {
  private static final int BLOCK = 4096;
  private static final int SORTED_AT_ONCE = 32;

  private final int column;
  private final double fraction;

  /**
   * Full blocks of numbers, each sorted. The doubles are encoded as longs that sort in the same
   * order.
   */
  private final List<long[]> blocks = new ArrayList<>();

  private long[] open = new long[4];
  private int filled;
  private boolean isOpenSorted;

  Quantile(int column, double fraction) {
    this.column = column;
    this.fraction = fraction;
  }

  @Override
  public void add(Row row) {
    for (Value item : Values.items(row.get(column))) {
      double number = Values.number(item).orElse(Double.NaN);
      if (!Double.isNaN(number)) {
        keep(flipNegative(Double.doubleToLongBits(number)));
      }
    }
  }

  @Override
  public boolean drain(ByteWriter out) {
    boolean last = blocks.isEmpty();
    long[] block = last ? Arrays.copyOf(open, filled) : blocks.removeLast();
    out.putVarint(block.length);
    Arrays.stream(block).forEach(out::putLong);
    return !last;
  }

  @Override
  public void merge(ByteReader in) {
    for (int left = in.nextLength(); left > 0; left--) {
      keep(in.nextLong());
    }
  }

  /**
   * Sorts the last block. If there are many numbers, the first call returns false although the
   * result is ready. That lets the caller yield; otherwise one slice of work could sort the blocks
   * of many GROUPBY groups.
   */
  @Override
  public boolean prepareResult() {
    if (isOpenSorted) {
      return true;
    }
    Arrays.sort(open, 0, filled);
    isOpenSorted = true;
    return filled <= SORTED_AT_ONCE && blocks.isEmpty();
  }

  @Override
  public Value result() {
    long count = (long) blocks.size() * BLOCK + filled;
    if (count == 0) {
      return Value.of(Double.NaN);
    }
    long rank = Math.max(1, (long) Math.ceil(fraction * (double) count));
    prepareResult();
    long found = blocks.isEmpty() ? open[(int) rank - 1] : select(rank);
    return Value.of(Double.longBitsToDouble(flipNegative(found)));
  }

  @Override
  public long bytes() {
    return 128 + 8 * ((long) blocks.size() * BLOCK + open.length);
  }

  /**
   * Finds the value with this rank, by a binary search over all longs. The result is the smallest
   * long for which at least {@code rank} stored values are less than or equal to it.
   */
  private long select(long rank) {
    long low = Long.MIN_VALUE;
    long high = Long.MAX_VALUE;
    while (low < high) {
      long middle = low + ((high - low) >>> 1);
      long count = countUpTo(open, filled, middle);
      for (long[] block : blocks) {
        count += countUpTo(block, BLOCK, middle);
      }
      if (count >= rank) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private static int countUpTo(long[] sorted, int length, long bound) {
    int low = 0;
    int high = length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted[middle] <= bound) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private void keep(long encoded) {
    if (filled == open.length) {
      open = Arrays.copyOf(open, 2 * filled);
    }
    open[filled++] = encoded;
    isOpenSorted = false;
    if (filled == BLOCK) {
      Arrays.sort(open);
      blocks.add(open);
      open = new long[4];
      filled = 0;
    }
  }

  /**
   * Transforms a double's bits so that they sort as the doubles do, by flipping those of negative
   * numbers. The function is its own inverse.
   */
  private static long flipNegative(long bits) {
    return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
  }
}
