package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.Varint;
import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.ExpandedJson;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The finished rows of an aggregation, as a compact sequence of items: a row's header, then its
 * names and values, with each array as a header and its elements. So even one huge row is written
 * and read in slices. Complete rows do not change, and any thread can read them from any position.
 */
@NullMarked
public final class ResultRows {
  /** A place between rows: the number of rows before it, and where the next one is encoded. */
  public record Position(long row, int chunk, int offset) {
    public static final Position START = new Position(0, 0, 0);
  }

  private static final int CHUNK_BYTES = 32 << 10;
  private static final int ITEM_WORK = 10;
  private static final int NUMBER_WORK = 60;

  /**
   * The kinds of items. An item begins with a number whose three lowest bits are its kind, and
   * whose other bits are a length.
   */
  private static final int NIL = 0;

  private static final int STRING = 1;
  private static final int ARRAY = 2;
  private static final int ROW = 3;

  /** An item with a value that is already encoded in RESP3. */
  private static final int ENCODED = 4;

  /** A sort key. It precedes its row, and is empty if the row has none. */
  private static final int SORT_KEY = 5;

  private final List<byte[]> chunks = new ArrayList<>();
  private final boolean reorders;
  private final RowLayout layout;
  private List<String> warnings = List.of();
  private final int allFieldsColumn;
  private Map<String, Integer> columns;

  /** The unwritten items of the current row and of the arrays in it, the innermost first. */
  private final Deque<Iterator<Value>> unwritten = new ArrayDeque<>();

  private ByteWriter filling = new ByteWriter(256);
  private long bytes = 1024;
  private long count;
  long total;

  ResultRows(Plan plan, RowLayout layout) {
    this.layout = layout;
    this.columns = plan.columns();
    this.allFieldsColumn = plan.allFieldsColumn();
    this.reorders = plan.reorders();
  }

  /** Sets the warnings that the replies will carry. Call it before the first reply. */
  public void warn(List<String> texts) {
    warnings = texts;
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
   * Begins a cursor's reply with up to {@code most} rows. Each reply also reports a total, as in
   * Redis. For a sorted or grouped result, the first reply reports the number of all rows, and
   * later replies report 0 if {@link RowLayout#countsOnce} is set. Otherwise a reply reports the
   * number of its own rows.
   */
  public AggregateReply page(
      Position from, long most, long cursorId, boolean resp3, MemoryAccount memory) {
    long rows = Math.min(most, count - from.row());
    long reported =
        from.row() == 0 && (reorders || count == 0)
            ? total
            : reorders && layout.countsOnce() ? 0 : rows;
    return new AggregateReply(new Reader(from), rows, reported, cursorId, resp3, memory);
  }

  /**
   * Begins to append a row, with those of its properties that have a value. Returns the cost in
   * units of about 10 ns.
   */
  long beginRow(Row row, MemoryAccount memory) {
    List<Value> items = new ArrayList<>();
    columns.forEach((name, column) -> {
      Value value = row.get(column);
      if (value != null) {
        items.add(Value.of(name));
        items.add(value);
      }
    });
    List<Value> fields = Values.items(allFieldsColumn < 0 ? null : row.get(allFieldsColumn));
    for (int i = 0; i < fields.size(); i += 2) {
      Integer column = columns.get(Values.text(fields.get(i)));
      if (column == null || row.get(column) == null) {
        items.addAll(fields.subList(i, i + 2));
      }
    }
    if (layout.hasSortKey()) {
      String key = sortKey(layout.sortColumn() < 0 ? null : row.get(layout.sortColumn()));
      append(SORT_KEY, key.length(), key, memory);
    }
    if (!layout.hasContent()) {
      items.clear();
    }
    count++;
    unwritten.push(items.iterator());
    return columns.size() + fields.size() + append(ROW, items.size() / 2, "", memory);
  }

  private static String sortKey(@Nullable Value value) {
    return switch (value == null ? Values.NULL : value.plain()) {
      case Value.Numeric(double number) ->
          "#" + (Double.isNaN(number) ? "nan" : DoubleText.of(number));
      case Value.Text(String text) -> "$" + text;
      default -> "";
    };
  }

  boolean isWithinRow() {
    while (!unwritten.isEmpty() && !unwritten.getFirst().hasNext()) {
      unwritten.pop();
    }
    return !unwritten.isEmpty();
  }

  /** Appends the next item of the current row. Returns the cost in units of about 10 ns. */
  long appendItem(MemoryAccount memory) {
    Value value = unwritten.getFirst().next();
    return switch (value) {
      case Value.Null _ -> append(NIL, 0, "", memory);
      case Value.Numeric(double number) when layout.expands() ->
          appendEncoded(out -> ExpandedJson.number(number, out), memory);
      case Value.Matches matches when layout.expands() ->
          appendEncoded(out -> ExpandedJson.write(matches.json(), out), memory);
      case Value.Numeric _ -> NUMBER_WORK + appendString(Values.text(value), memory);
      case Value.Text(String text) -> appendString(text, memory);
      case Value.Matches matches -> appendString(matches.json(), memory);
      case Value.Array(List<Value> items) -> {
        unwritten.push(items.iterator());
        yield append(ARRAY, items.size(), "", memory);
      }
    };
  }

  void complete(long totalRows) {
    total = totalRows;
    columns = Map.of();
    seal();
  }

  private long appendEncoded(Consumer<RespWriter> value, MemoryAccount memory) {
    RespWriter out = new RespWriter(64).protocol(true);
    value.accept(out);
    return NUMBER_WORK
        + append(ENCODED, out.length(), ByteStrings.of(out.toBytes()), memory)
        + out.length();
  }

  private long appendString(String text, MemoryAccount memory) {
    return append(STRING, text.length(), text, memory);
  }

  private long append(int kind, long length, String content, MemoryAccount memory) {
    long header = length << 3 | kind;
    long added = (long) Varint.size(header) + content.length();
    memory.add(added);
    bytes += added;
    filling.putVarint(header);
    int at = filling.extend(content.length());
    System.arraycopy(ByteStrings.bytes(content), 0, filling.array(), at, content.length());
    if (filling.length() >= CHUNK_BYTES) {
      seal();
    }
    return ITEM_WORK + added / 8;
  }

  private void seal() {
    chunks.add(filling.toBytes());
    filling = new ByteWriter(256);
  }

  /** Copies rows into a reply, item by item. */
  final class Reader {
    private long row;
    private int chunk;
    private int offset;
    private long itemsLeft;

    /** Whether each row is written as just the map of its properties, even in RESP3. */
    boolean isBare;

    Reader(Position from) {
      this.row = from.row();
      this.chunk = from.chunk();
      this.offset = from.offset();
    }

    RowLayout layout() {
      return layout;
    }

    List<String> warnings() {
      return warnings;
    }

    private void beginContent(int properties, RespWriter out) {
      boolean isLabelled = out.resp3() && !isBare;
      if (isLabelled && !layout.hasSortKey()) {
        out.map(1 + layout.parts());
      }
      if (layout.hasContent()) {
        if (isLabelled) {
          out.simple("extra_attributes");
        }
        out.map(properties);
      }
    }

    /** The current position; valid only between rows. */
    Position position() {
      return new Position(row, chunk, offset);
    }

    /** Writes the next item, and returns whether it completes a row. */
    boolean copyItem(RespWriter out) {
      byte[] array = chunks.get(chunk);
      ByteReader in = new ByteReader(array, offset, array.length);
      long header = in.nextVarint();
      int length = (int) (header >>> 3);
      switch ((int) header & 7) {
        case ENCODED -> out.raw(array, in.skip(length), length);
        case SORT_KEY -> {
          if (out.resp3()) {
            out.map(1 + layout.parts());
            out.simple("sortkey");
          }
          if (length == 0) {
            out.nil();
          } else {
            out.bulk(array, in.skip(length), length);
          }
          itemsLeft = 2;
        }
        case NIL -> out.nil();
        case STRING -> out.bulk(array, in.skip(length), length);
        case ARRAY -> {
          out.array(length);
          itemsLeft += length;
        }
        default -> {
          beginContent(length, out);
          itemsLeft = 1 + 2L * length;
        }
      }
      chunk += in.hasMore() ? 0 : 1;
      offset = in.hasMore() ? in.skip(0) : 0;
      if (--itemsLeft > 0) {
        return false;
      }
      if (out.resp3() && !isBare) {
        out.simple("values");
        out.array(0);
      }
      row++;
      return true;
    }
  }
}
