package io.pontoon.common.search.aggregate;

import io.pontoon.common.resp.DoubleText;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.row.MemoryAccount;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The reply of FT.HYBRID, written incrementally so that a large one does not block its thread. */
@NullMarked
public final class HybridReply {
  private static final int ITEM_WORK = 8;

  private final ResultRows.Reader rows;
  private final RespWriter out;
  private final MemoryAccount memory;
  private final List<String> warnings;
  private long left;

  public HybridReply(
      ResultRows result, List<String> warnings, RespWriter out, MemoryAccount memory) {
    this.rows = result.new Reader(ResultRows.Position.START);
    this.out = out;
    this.warnings = warnings;
    this.memory = memory;
    this.left = result.count();
    rows.isBare = true;
    out.map(4);
    out.simple("total_results");
    out.integer(result.total);
    out.simple("results");
    out.array(Math.toIntExact(left));
  }

  /**
   * Writes as much as {@code budget} allows. Returns the reply once it is complete, and null until
   * then.
   */
  public @Nullable RespWriter step(long budget, long elapsedNanos) {
    for (long spent = 0; left > 0 && spent < budget; ) {
      long before = out.length();
      left -= rows.copyItem(out) ? 1 : 0;
      memory.add(out.length() - before);
      spent += ITEM_WORK + (out.length() - before) / 8;
    }
    if (left > 0) {
      return null;
    }
    out.simple("warnings");
    out.array(warnings.size());
    warnings.forEach(out::simple);
    out.simple("execution_time");
    out.number(DoubleText.of(elapsedNanos / 1e6));
    return out;
  }
}
