package io.pontoon.node.command.vector;

import io.pontoon.node.store.memory.NativeMemory;
import java.util.LinkedHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One replica's cache of the fields that filters on a large set have used recently. A column holds
 * a {@link ValueSummary} for each element, outside the heap. Searches fill it as they read
 * attributes.
 */
@NullMarked
public final class AttributeColumns {
  static final int COLUMNS_MAX = 8;
  private static final int NAME_MAX = 256;

  /** The cached summaries of one attribute field, indexed by element number. */
  static final class Column {
    private long address;
    private int capacity;

    /** Returns {@link ValueSummary#NONE} for an empty cell, which is stored as zero. */
    long get(int number) {
      return NativeMemory.getLong(address + (long) number * Long.BYTES) ^ ValueSummary.NONE;
    }

    void set(int number, long summary) {
      NativeMemory.putLong(address + (long) number * Long.BYTES, summary ^ ValueSummary.NONE);
    }

    private void fit(int size) {
      if (size > capacity || size < capacity / 2) {
        int next = size + size / 8;
        address = NativeMemory.reallocate(address, (long) next * Long.BYTES);
        if (next > capacity) {
          NativeMemory.zero(
              address + (long) capacity * Long.BYTES, (long) (next - capacity) * Long.BYTES);
        }
        capacity = next;
      }
    }
  }

  /** The columns by field name, with the least recently used first. */
  private final LinkedHashMap<String, Column> columns = new LinkedHashMap<>(0);

  /**
   * Returns a field's column, sized for a vector set of {@code size} elements. Returns null if the
   * field has no column and none may be created. The least recently used column is evicted, so the
   * result stays valid until {@link #COLUMNS_MAX} other columns have been opened.
   */
  @Nullable Column open(String field, int size, boolean mayCreate) {
    Column column = columns.get(field);
    if (column == null) {
      if (!mayCreate || field.length() > NAME_MAX) {
        return null;
      } else if (columns.size() == COLUMNS_MAX) {
        NativeMemory.free(columns.pollFirstEntry().getValue().address);
      }
      column = new Column();
    }
    columns.putLast(field, column);
    column.fit(size);
    return column;
  }

  /** Drops the cached summaries of the element with this number, because it has changed. */
  public void forget(int number) {
    for (Column column : columns.values()) {
      if (number < column.capacity) {
        column.set(number, ValueSummary.NONE);
      }
    }
  }

  public long bytes() {
    long cells = 0;
    for (Column column : columns.values()) {
      cells += column.capacity;
    }
    return cells * Long.BYTES;
  }

  /** Frees the memory. The cache stays usable. */
  public void clear() {
    columns.values().forEach(column -> NativeMemory.free(column.address));
    columns.clear();
  }
}
