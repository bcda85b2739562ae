package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import org.jspecify.annotations.NullMarked;

/** COUNT. */
@NullMarked
final class Count implements Accumulator {
  private long count;

  @Override
  public void add(Row row) {
    count++;
  }

  @Override
  public boolean drain(ByteWriter out) {
    out.putVarint(count);
    return false;
  }

  @Override
  public void merge(ByteReader in) {
    count += in.nextVarint();
  }

  @Override
  public Value result() {
    return Value.of((double) count);
  }

  @Override
  public long bytes() {
    return 24;
  }
}
