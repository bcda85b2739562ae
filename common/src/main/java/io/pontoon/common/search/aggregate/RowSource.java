package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.row.Row;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Rows in their final order, each handed out once. */
@NullMarked
interface RowSource {
  /** Removes and returns the next row, or returns null at the end. */
  @Nullable Row poll();
}
