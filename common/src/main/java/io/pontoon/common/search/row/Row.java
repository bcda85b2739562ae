package io.pontoon.common.search.row;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.SearchException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One row of an aggregation: values by column number. */
@NullMarked
public final class Row {
  /**
   * The most bytes that functions may read or produce for one row, because the work on a row cannot
   * be interrupted.
   */
  private static final long HANDLED_MAX = 16 << 20;

  private @Nullable Value[] values = new Value[4];
  private int width;
  private String rank;
  private long handled;

  public Row(String rank) {
    this.rank = rank;
  }

  /**
   * The value that breaks ties between rows, regardless of which group holds them: the document's
   * key, or the position in the output of the previous step.
   */
  public String rank() {
    return rank;
  }

  public void setRank(String newRank) {
    rank = newRank;
  }

  public void rankAt(long position) {
    char[] digits = new char[5];
    for (int i = 0; i < digits.length; i++) {
      digits[i] = (char) (position >>> (8 * (digits.length - 1 - i)) & 0xff);
    }
    rank = new String(digits);
  }

  public @Nullable Value get(int column) {
    return column < width ? values[column] : null;
  }

  public void set(int column, @Nullable Value value) {
    if (column >= values.length) {
      values = Arrays.copyOf(values, 2 * column);
    }
    values[column] = value;
    width = Math.max(width, column + 1);
  }

  /** Counts bytes that a function reads or produces for this row. */
  public void handle(long bytes) {
    handled += bytes;
    if (handled > HANDLED_MAX) {
      throw new SearchException(
          "The steps for one row handle more than "
              + HANDLED_MAX
              + " bytes; use fewer functions or shorter values");
    }
  }

  /**
   * Returns the cost of the functions evaluated on this row since the last call, in units of about
   * 10 ns.
   */
  public long takeWork() {
    long work = handled / 8;
    handled = 0;
    return work;
  }

  /** An estimate of the heap that the row occupies. */
  public long bytes() {
    long sum = 112 + rank.length() + 8L * values.length;
    for (int i = 0; i < width; i++) {
      sum += Values.bytes(values[i]);
    }
    return sum;
  }

  public void write(ByteWriter out) {
    out.putText(rank);
    out.putVarint(width);
    for (int i = 0; i < width; i++) {
      ValueCodec.write(values[i], out);
    }
  }

  public static Row read(ByteReader in) {
    Row row = new Row(in.nextText());
    int width = in.nextLength();
    for (int i = 0; i < width; i++) {
      row.set(i, ValueCodec.read(in));
    }
    return row;
  }
}
