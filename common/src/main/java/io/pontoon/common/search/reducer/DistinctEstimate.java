package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * COUNT_DISTINCTISH, from the smallest hashes of the values (a k-minimum-values sketch). It is
 * exact below {@link #KEPT} values, and has a standard error of 3 % above.
 */
@NullMarked
final class DistinctEstimate implements Accumulator {
  private static final int KEPT = 1024;

  private final int column;
  private final TreeSet<Long> smallest = new TreeSet<>();

  DistinctEstimate(int column) {
    this.column = column;
  }

  @Override
  public void add(Row row) {
    Value value = row.get(column);
    if (value != null && !Values.isNull(value)) {
      keep(Hashes.of(value) >>> 1);
    }
  }

  @Override
  public boolean drain(ByteWriter out) {
    out.putVarint(smallest.size());
    smallest.forEach(out::putLong);
    return false;
  }

  @Override
  public void merge(ByteReader in) {
    for (int left = in.nextLength(); left > 0; left--) {
      keep(in.nextLong());
    }
  }

  @Override
  public Value result() {
    return smallest.size() < KEPT
        ? Value.of(smallest.size())
        : Value.of(Math.rint((KEPT - 1) * 0x1p63 / smallest.last().doubleValue()));
  }

  @Override
  public long bytes() {
    return 128 + 80L * smallest.size();
  }

  private void keep(long hash) {
    if ((smallest.size() < KEPT || hash < smallest.last())
        && smallest.add(hash)
        && smallest.size() > KEPT) {
      smallest.removeLast();
    }
  }
}
