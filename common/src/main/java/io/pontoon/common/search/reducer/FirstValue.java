package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.ValueCodec;
import io.pontoon.common.search.row.Values;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * FIRST_VALUE. Rows without a value to order by come last, and ties are broken by the rows' rank.
 */
@NullMarked
final class FirstValue implements Accumulator {
  /** The number of the sort column if FIRST_VALUE has no BY. */
  static final int UNORDERED = -1;

  private final int column;
  private final int by;
  private final boolean descending;
  private Value value = Values.NULL;
  private Value sortKey = Values.NULL;
  private @Nullable String rank;

  FirstValue(int column, int by, boolean descending) {
    this.column = column;
    this.by = by;
    this.descending = descending;
  }

  @Override
  public void add(Row row) {
    Value key = by == UNORDERED ? null : row.get(by);
    offer(
        Objects.requireNonNullElse(row.get(column), Values.NULL),
        key == null ? Values.NULL : key.plain(),
        row.rank());
  }

  @Override
  public boolean drain(ByteWriter out) {
    ValueCodec.write(value, out);
    ValueCodec.write(sortKey, out);
    out.putText(Objects.requireNonNull(rank));
    return false;
  }

  @Override
  public void merge(ByteReader in) {
    offer(ValueCodec.readPresent(in), ValueCodec.readPresent(in), in.nextText());
  }

  @Override
  public Value result() {
    return value;
  }

  @Override
  public long bytes() {
    return 96 + Values.bytes(value) + Values.bytes(sortKey) + (rank == null ? 0 : rank.length());
  }

  private void offer(Value otherValue, Value otherKey, String otherRank) {
    int order = Boolean.compare(Values.isNull(otherKey), Values.isNull(sortKey));
    if (order == 0) {
      order = Integer.signum(Values.ORDER.compare(otherKey, sortKey)) * (descending ? -1 : 1);
    }
    if (rank == null || order < 0 || (order == 0 && otherRank.compareTo(rank) < 0)) {
      value = otherValue;
      sortKey = otherKey;
      rank = otherRank;
    }
  }
}
