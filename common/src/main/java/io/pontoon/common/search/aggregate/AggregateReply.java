package io.pontoon.common.search.aggregate;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One reply of FT.AGGREGATE or FT.CURSOR READ, written in slices. */
@NullMarked
public final class AggregateReply {
  private static final int ROW_WORK = 30;

  private final ResultRows.Reader rows;
  private final long total;
  private final long cursorId;
  private final MemoryAccount memory;
  private final RespWriter out = new RespWriter(256);
  private long left;
  private long counted;

  /** {@code cursorId} is negative for a reply without a cursor. */
  AggregateReply(
      ResultRows.Reader rows,
      long count,
      long total,
      long cursorId,
      boolean resp3,
      MemoryAccount memory) {
    this.rows = rows;
    this.left = count;
    this.total = total;
    this.cursorId = cursorId;
    this.memory = memory;
    out.protocol(resp3);
    if (cursorId >= 0) {
      out.array(2);
    }
    if (resp3) {
      out.map(5);
      out.simple("attributes");
      out.array(0);
      out.simple("format");
      out.simple("STRING");
      out.simple("results");
      out.array(Math.toIntExact(count));
    } else {
      out.array(Math.toIntExact(count + 1));
      out.integer(total);
    }
  }

  /** Writes a slice. Returns the reply once it is complete, and null until then. */
  public @Nullable RespWriter step(long budget) {
    long spent = 0;
    for (; left > 0 && spent < budget; left--) {
      writeRow(rows.next());
      long bytes = out.length() - counted;
      memory.add(bytes);
      counted += bytes;
      spent += ROW_WORK + bytes;
    }
    if (left > 0) {
      return null;
    }
    if (out.resp3()) {
      out.simple("total_results");
      out.integer(total);
      out.simple("warning");
      out.array(0);
    }
    if (cursorId >= 0) {
      out.integer(cursorId);
    }
    return out;
  }

  /** The position after the rows that have been written. */
  public ResultRows.Position position() {
    return rows.position();
  }

  private void writeRow(Map<String, Value> properties) {
    if (out.resp3()) {
      out.map(2);
      out.simple("extra_attributes");
    }
    out.map(properties.size());
    properties.forEach(
        (name, value) -> {
          out.bulk(name);
          write(value);
        });
    if (out.resp3()) {
      out.simple("values");
      out.array(0);
    }
  }

  private void write(Value value) {
    switch (value) {
      case Value.Null _ -> out.nil();
      case Value.Matches matches -> out.bulk(matches.json());
      case Value.Array(List<Value> items) -> {
        out.array(items.size());
        items.forEach(this::write);
      }
      default -> out.bulk(Values.text(value));
    }
  }
}
