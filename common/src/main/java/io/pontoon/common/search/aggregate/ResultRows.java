package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.ValueCodec;
import io.pontoon.common.search.row.Values;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The finished rows of an aggregation, encoded compactly until replies have taken them. */
@NullMarked
public final class ResultRows {
  private static final int CHUNK_BYTES = 32 << 10;
  private static final int FIELD_WORK = 40;

  private final List<String> names;
  private final List<Integer> columns;
  private final int allFieldsColumn;
  private final boolean reorders;
  private final MemoryAccount memory;
  private final Deque<byte[]> chunks = new ArrayDeque<>();
  private ByteWriter filling = new ByteWriter(256);
  private ByteReader reading = new ByteReader(new byte[0], 0, 0);
  private int readingBytes;
  private long left;
  private long total;
  private boolean begun;

  ResultRows(Plan plan, MemoryAccount memory) {
    this.names = List.copyOf(plan.columns().keySet());
    this.columns = List.copyOf(plan.columns().values());
    this.allFieldsColumn = plan.allFieldsColumn();
    this.reorders = plan.reorders();
    this.memory = memory;
    memory.add(names.stream().mapToLong(name -> 96 + name.length()).sum());
  }

  /** The number of rows that no reply has taken. */
  public long left() {
    return left;
  }

  /** Begins the reply with all rows. */
  public AggregateReply all(boolean resp3) {
    return new AggregateReply(this, left, total, -1, resp3, memory);
  }

  /**
   * Begins a cursor's reply with up to {@code count} rows. As in Redis, only the first reply of a
   * sorted or grouped result has its total; the others count their own rows.
   */
  public AggregateReply page(int count, long cursorId, boolean resp3) {
    long rows = Math.min(count, left);
    long reported = !begun && (reorders || left == 0) ? total : rows;
    begun = true;
    return new AggregateReply(this, rows, reported, cursorId, resp3, memory);
  }

  long add(Row row) {
    int before = filling.length();
    columns.forEach(column -> ValueCodec.write(row.get(column), filling));
    ValueCodec.write(allFieldsColumn < 0 ? null : row.get(allFieldsColumn), filling);
    int bytes = filling.length() - before;
    memory.add(bytes);
    left++;
    if (filling.length() >= CHUNK_BYTES) {
      seal();
    }
    return (long) FIELD_WORK * columns.size() + bytes / 8;
  }

  void complete(long totalRows) {
    total = totalRows;
    seal();
  }

  /** Removes the next row, and returns the properties that have a value. */
  Map<String, Value> take() {
    if (!reading.hasMore()) {
      memory.add(-readingBytes);
      byte[] chunk = chunks.removeFirst();
      readingBytes = chunk.length;
      reading = new ByteReader(chunk, 0, chunk.length);
    }
    left--;
    Map<String, Value> properties = new LinkedHashMap<>();
    for (String name : names) {
      Value value = ValueCodec.read(reading);
      if (value != null) {
        properties.put(name, value);
      }
    }
    List<Value> fields = Values.items(ValueCodec.read(reading));
    for (int i = 0; i < fields.size(); i += 2) {
      properties.putIfAbsent(Values.text(fields.get(i)), fields.get(i + 1));
    }
    return properties;
  }

  private void seal() {
    if (filling.length() > 0) {
      chunks.add(filling.toBytes());
      filling = new ByteWriter(256);
    }
  }
}
