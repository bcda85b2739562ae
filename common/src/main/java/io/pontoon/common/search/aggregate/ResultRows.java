package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.ValueCodec;
import io.pontoon.common.search.row.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The finished rows of an aggregation, encoded compactly. They do not change once they are
 * complete, so any thread can write a reply from any position.
 */
@NullMarked
public final class ResultRows {
  /** A place between rows: the number of rows before it, and where the next one is encoded. */
  public record Position(long row, int chunk, int offset) {
    public static final Position START = new Position(0, 0, 0);
  }

  private static final int CHUNK_BYTES = 32 << 10;
  private static final int FIELD_WORK = 40;

  private final List<String> names;
  private final List<Integer> columns;
  private final int allFieldsColumn;
  private final boolean reorders;
  private final List<byte[]> chunks = new ArrayList<>();
  private ByteWriter filling = new ByteWriter(256);
  private long bytes;
  private long count;
  private long total;

  ResultRows(Plan plan) {
    this.names = List.copyOf(plan.columns().keySet());
    this.columns = List.copyOf(plan.columns().values());
    this.allFieldsColumn = plan.allFieldsColumn();
    this.reorders = plan.reorders();
    this.bytes = 1024 + names.stream().mapToLong(name -> 96 + name.length()).sum();
  }

  public long count() {
    return count;
  }

  /** An estimate of the heap that the rows occupy. */
  public long bytes() {
    return bytes;
  }

  /** Begins the reply with all rows. */
  public AggregateReply all(boolean resp3, MemoryAccount memory) {
    return new AggregateReply(new Reader(Position.START), count, total, -1, resp3, memory);
  }

  /**
   * Begins a cursor's reply with up to {@code most} rows. As in Redis, only the first reply of a
   * sorted or grouped result has its total; the others count their own rows.
   */
  public AggregateReply page(
      Position from, long most, long cursorId, boolean resp3, MemoryAccount memory) {
    long rows = Math.min(most, count - from.row());
    long reported = from.row() == 0 && (reorders || count == 0) ? total : rows;
    return new AggregateReply(new Reader(from), rows, reported, cursorId, resp3, memory);
  }

  /** Appends a row, and returns the work that this cost. */
  long add(Row row, MemoryAccount memory) {
    int before = filling.length();
    columns.forEach(column -> ValueCodec.write(row.get(column), filling));
    ValueCodec.write(allFieldsColumn < 0 ? null : row.get(allFieldsColumn), filling);
    long added = (long) filling.length() - before;
    memory.add(added);
    bytes += added;
    count++;
    if (filling.length() >= CHUNK_BYTES) {
      seal();
    }
    return (long) FIELD_WORK * columns.size() + added / 8;
  }

  void complete(long totalRows) {
    total = totalRows;
    seal();
  }

  private void seal() {
    chunks.add(filling.toBytes());
    filling = new ByteWriter(256);
  }

  final class Reader {
    private Position position;

    private Reader(Position from) {
      this.position = from;
    }

    Position position() {
      return position;
    }

    /** The next row's properties that have a value. */
    Map<String, Value> next() {
      byte[] chunk = chunks.get(position.chunk());
      ByteReader in = new ByteReader(chunk, position.offset(), chunk.length);
      Map<String, Value> properties = new LinkedHashMap<>();
      for (String name : names) {
        Value value = ValueCodec.read(in);
        if (value != null) {
          properties.put(name, value);
        }
      }
      List<Value> fields = Values.items(ValueCodec.read(in));
      for (int i = 0; i < fields.size(); i += 2) {
        properties.putIfAbsent(Values.text(fields.get(i)), fields.get(i + 1));
      }
      position =
          in.hasMore()
              ? new Position(position.row() + 1, position.chunk(), in.skip(0))
              : new Position(position.row() + 1, position.chunk() + 1, 0);
      return properties;
    }
  }
}
