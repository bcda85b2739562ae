package io.pontoon.common.search.reducer;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import org.jspecify.annotations.NullMarked;

/** The state of one reducer for one group of rows. */
@NullMarked
public interface Accumulator {
  /** The number of elements after which a fragment of a large state ends. */
  int FRAGMENT = 256;

  void add(Row row);

  /** Writes a fragment of the state, which it may consume, and returns whether more follow. */
  boolean drain(ByteWriter out);

  /** Adds one fragment that a state of the same reducer has written. */
  void merge(ByteReader in);

  /**
   * Does a bounded part of the work for a large result, and returns whether the result is ready.
   */
  default boolean prepareResult() {
    return true;
  }

  /** Valid once {@link #prepareResult} has returned true. */
  Value result();

  /** An estimate of the heap that the state occupies. */
  long bytes();
}
