package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import org.jspecify.annotations.NullMarked;

/** The state of a SORTBY or GROUPBY step, which consumes all rows before it returns the first. */
@NullMarked
interface RowCollector extends RowSource {
  /** Adds a row, and returns the cost in units of about 10 ns. */
  long add(Row row);

  /** Writes a short record of a partial result, and returns false if there was nothing left. */
  boolean drain(ByteWriter out);

  static RowCollector of(Plan.Barrier barrier, MemoryAccount memory) {
    return switch (barrier) {
      case Plan.Arrange arrange -> new Sorter(arrange, memory);
      case Plan.Group group -> new Grouper(group, memory);
    };
  }
}
