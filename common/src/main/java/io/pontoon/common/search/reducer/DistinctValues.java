package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.ValueCodec;
import io.pontoon.common.search.row.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** COUNT_DISTINCT, and TOLIST, which flattens arrays and lists its values in ascending order. */
@NullMarked
final class DistinctValues implements Accumulator {
  private static final int ENTRY_BYTES = 56;
  private static final int FRAGMENT_BYTES = 64 << 10;

  private final int column;
  private final boolean lists;
  private final TreeSet<Value> values = new TreeSet<>(Values.ORDER);
  private final List<Value> listed = new ArrayList<>();
  private long bytes = 128;

  DistinctValues(int column, boolean lists) {
    this.column = column;
    this.lists = lists;
  }

  @Override
  public void add(Row row) {
    Value value = row.get(column);
    if (lists) {
      Values.items(value).forEach(this::keep);
    } else if (value != null && !Values.isNull(value)) {
      keep(value.plain());
    }
  }

  @Override
  public boolean drain(ByteWriter out) {
    long end = (long) out.length() + FRAGMENT_BYTES;
    for (int i = 0; i < FRAGMENT && !values.isEmpty() && out.length() < end; i++) {
      ValueCodec.write(values.removeFirst(), out);
    }
    ValueCodec.write(null, out);
    return !values.isEmpty();
  }

  @Override
  public void merge(ByteReader in) {
    for (Value value = ValueCodec.read(in); value != null; value = ValueCodec.read(in)) {
      keep(value);
    }
  }

  @Override
  public boolean prepareResult() {
    for (int i = 0; lists && i < FRAGMENT && !values.isEmpty(); i++) {
      listed.add(values.removeFirst());
    }
    return !lists || values.isEmpty();
  }

  @Override
  public Value result() {
    return lists ? new Value.Array(listed) : Value.of(values.size());
  }

  @Override
  public long bytes() {
    return bytes;
  }

  private void keep(Value value) {
    if (values.add(value)) {
      bytes += ENTRY_BYTES + Values.bytes(value);
    }
  }
}
