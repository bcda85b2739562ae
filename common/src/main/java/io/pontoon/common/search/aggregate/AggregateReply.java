package io.pontoon.common.search.aggregate;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.MemoryAccount;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One reply of FT.AGGREGATE or FT.CURSOR READ, written incrementally so that a large one does not
 * block its thread.
 */
@NullMarked
public final class AggregateReply {
  private static final int ITEM_WORK = 8;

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
    if (rows.layout().expands() && !resp3) {
      throw new SearchException("EXPAND format is only supported with RESP3");
    }
    out.protocol(resp3);
    if (cursorId >= 0) {
      out.array(2);
    }
    if (resp3) {
      out.map(5);
      out.simple("attributes");
      out.array(0);
      out.simple("format");
      out.simple(rows.layout().expands() ? "EXPAND" : "STRING");
      out.simple("results");
      out.array(Math.toIntExact(count));
    } else {
      out.array(Math.toIntExact(count * rows.layout().parts() + 1));
      out.integer(total);
    }
  }

  /**
   * Writes as much as {@code budget} allows. Returns the reply once it is complete, and null until
   * then.
   */
  public @Nullable RespWriter step(long budget) {
    long spent = 0;
    while (left > 0 && spent < budget) {
      left -= rows.copyItem(out) ? 1 : 0;
      long bytes = out.length() - counted;
      memory.add(bytes);
      counted += bytes;
      spent += ITEM_WORK + bytes / 8;
    }
    if (left > 0) {
      return null;
    }
    if (out.resp3()) {
      out.simple("total_results");
      out.integer(total);
      out.simple("warning");
      out.array(rows.warnings().size());
      rows.warnings().forEach(out::simple);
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
}
