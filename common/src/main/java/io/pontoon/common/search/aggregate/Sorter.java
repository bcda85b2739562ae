package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the first rows in a sort order. It uses a tree, which spreads the cost of sorting over the
 * insertions.
 */
@NullMarked
final class Sorter implements RowCollector {
  private static final int INSERTION_WORK = 60;
  private static final int RUN_ROWS = 512;
  private static final int RUN_BYTES = 64 << 10;

  private final RowOrder order;
  private final long limit;
  private final MemoryAccount memory;
  private final TreeSet<Row> rows;

  Sorter(Plan.Arrange step, MemoryAccount memory) {
    this.order = step.order();
    this.limit = step.end();
    this.memory = memory;
    this.rows = new TreeSet<>(order);
  }

  /** Whether {@link #add} would keep this row, given the rows that were added so far. */
  boolean admits(Row row) {
    return rows.size() < limit || (limit > 0 && order.compare(row, rows.last()) < 0);
  }

  @Override
  public long add(Row row) {
    if (!admits(row) || !rows.add(row)) {
      return 1;
    }
    long bytes = row.bytes();
    memory.add(bytes - (rows.size() > limit ? rows.removeLast().bytes() : 0));
    return INSERTION_WORK + bytes / 8;
  }

  @Override
  public @Nullable Row poll() {
    Row row = rows.pollFirst();
    if (row != null) {
      memory.add(-row.bytes());
    }
    return row;
  }

  @Override
  public boolean drain(ByteWriter out) {
    if (rows.isEmpty()) {
      return false;
    }
    ByteWriter run = new ByteWriter(256);
    for (int i = 0; i < RUN_ROWS && run.length() < RUN_BYTES && !rows.isEmpty(); i++) {
      Objects.requireNonNull(poll()).write(run);
    }
    out.putByte(PartialRecords.RUN);
    out.putSized(run.array(), 0, run.length());
    return true;
  }
}
