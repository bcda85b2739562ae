package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import org.jspecify.annotations.NullMarked;

/** SUM, AVG and STDDEV, from the exact sums of the numbers and of their squares. */
@NullMarked
final class Moments implements Accumulator {
  enum Kind {
    SUM,
    AVERAGE,
    DEVIATION
  }

  private final int column;
  private final Kind kind;
  private long count;
  private Dyadic sum = Dyadic.ZERO;
  private Dyadic squares = Dyadic.ZERO;

  /** The sum of the infinities and NaNs, or zero. */
  private double nonFinite;

  Moments(int column, Kind kind) {
    this.column = column;
    this.kind = kind;
  }

  @Override
  public void add(Row row) {
    if (kind == Kind.DEVIATION) {
      Values.items(row.get(column)).forEach(item -> Values.number(item).ifPresent(this::addNumber));
    } else {
      Values.number(row.get(column)).ifPresent(this::addNumber);
    }
  }

  @Override
  public boolean drain(ByteWriter out) {
    out.putVarint(count);
    sum.write(out);
    squares.write(out);
    out.putLong(Double.doubleToLongBits(nonFinite));
    return false;
  }

  @Override
  public void merge(ByteReader in) {
    count += in.nextVarint();
    sum = sum.plus(Dyadic.read(in));
    squares = squares.plus(Dyadic.read(in));
    nonFinite += Double.longBitsToDouble(in.nextLong());
  }

  @Override
  public Value result() {
    double total = nonFinite == 0 ? sum.rounded() : nonFinite;
    return Value.of(
        switch (kind) {
          case SUM -> count == 0 ? Double.NaN : total;
          case AVERAGE -> total / (double) count;
          case DEVIATION -> count < 2 ? 0 : deviation();
        });
  }

  @Override
  public long bytes() {
    return 56 + sum.bytes() + squares.bytes();
  }

  private void addNumber(double number) {
    count++;
    if (!Double.isFinite(number)) {
      nonFinite += number;
      return;
    }
    Dyadic exact = Dyadic.of(number);
    sum = sum.plus(exact);
    if (kind == Kind.DEVIATION) {
      squares = squares.plus(exact.times(exact));
    }
  }

  /**
   * The sample standard deviation. The subtraction is exact, so there is no catastrophic
   * cancellation.
   */
  private double deviation() {
    double n = (double) count;
    Dyadic spread = squares.times(Dyadic.of(n)).plus(sum.times(sum).times(Dyadic.of(-1)));
    return nonFinite == 0 ? Math.sqrt(spread.rounded() / (n * (n - 1))) : Double.NaN;
  }
}
