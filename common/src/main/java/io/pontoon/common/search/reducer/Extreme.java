package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import org.jspecify.annotations.NullMarked;

/** MIN and MAX. Their result is infinite if no row has a number. */
@NullMarked
final class Extreme implements Accumulator {
  private final int column;
  private final boolean greatest;
  private double best;

  Extreme(int column, boolean greatest) {
    this.column = column;
    this.greatest = greatest;
    this.best = greatest ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
  }

  @Override
  public void add(Row row) {
    Values.number(row.get(column)).ifPresent(this::offer);
  }

  @Override
  public boolean drain(ByteWriter out) {
    out.putLong(Double.doubleToLongBits(best));
    return false;
  }

  @Override
  public void merge(ByteReader in) {
    offer(Double.longBitsToDouble(in.nextLong()));
  }

  @Override
  public Value result() {
    return Value.of(best);
  }

  @Override
  public long bytes() {
    return 32;
  }

  private void offer(double number) {
    if (!Double.isNaN(number)) {
      best = greatest ? Math.max(best, number) : Math.min(best, number);
    }
  }
}
