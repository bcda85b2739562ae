package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.Match;
import io.pontoon.common.search.query.MatchSink;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The part of an aggregation that runs in one group: the row-by-row steps, and the partial state of
 * the first step that needs all rows (SORTBY or GROUPBY).
 */
@NullMarked
public final class GroupAggregation implements MatchSink {
  /**
   * The most top rows that a group selects itself. If a query wants more, the group sends all rows,
   * which takes less memory than a sorted tree.
   */
  private static final long KEPT_ROWS_MAX = 50_000;

  private static final long LOADED_MAX = 64 << 20;
  private static final int RECORD_WORK = 20;
  private static final int PIECE_BYTES = 32 << 10;

  private final Plan plan;
  private final RowCollector collector;
  private final boolean streams;
  private final MemoryAccount memory;
  private final Deque<byte[]> pieces = new ArrayDeque<>();
  private ByteWriter out = new ByteWriter(256);
  private long passed;
  private boolean drained;
  private int length;
  private int copied;
  private byte[] result = new byte[0];

  public GroupAggregation(AggregateRequest request, MemoryAccount memory) {
    this.plan = request.plan();
    this.memory = memory;
    this.collector = RowCollector.of(plan.firstBarrier(), memory);
    this.streams =
        plan.firstBarrier() instanceof Plan.Arrange arrange && arrange.end() > KEPT_ROWS_MAX;
  }

  @Override
  public boolean loadsValues() {
    return plan.readsKeys();
  }

  @Override
  public boolean accept(Match match) {
    Plan.Stage stage = plan.stages().getFirst();
    Row row = new Row(match.key());
    long work = stage.workPerRow() + load(plan.loads(), match, row);
    if (stage.passes(row)) {
      passed++;
      if (collector instanceof Sorter sorter && sorter.admits(row)) {
        work += load(plan.lateLoads(), match, row);
      }
      work += row.takeWork();
      work += collector.add(row);
    }
    match.charge(work + row.takeWork());
    return true;
  }

  /**
   * Encodes the rows that can be sent without waiting for further matches. Call it after each slice
   * of matches.
   */
  public void spill() {
    if (streams) {
      drain(Long.MAX_VALUE);
    }
  }

  /**
   * Does up to {@code budget} of the work that remains after the last match; returns true once
   * {@link #result} is complete.
   */
  public boolean finish(long budget) {
    if (!drained) {
      if (!drain(budget)) {
        return false;
      }
      drained = true;
      out.putByte(PartialRecords.COUNT);
      out.putVarint(passed);
      seal();
      memory.add(length);
      result = new byte[length];
    }
    for (long spent = 0; spent < budget && !pieces.isEmpty(); ) {
      byte[] piece = pieces.removeFirst();
      System.arraycopy(piece, 0, result, copied, piece.length);
      copied += piece.length;
      memory.add(-piece.length);
      spent += piece.length / 16;
    }
    return pieces.isEmpty();
  }

  /** The partial result, for {@link RouterAggregation}. */
  public byte[] result() {
    return result;
  }

  /**
   * Moves records from the row collector into the result, up to {@code budget}. Returns whether the
   * collector is now empty.
   */
  private boolean drain(long budget) {
    long spent = 0;
    while (spent < budget) {
      int before = out.length();
      if (!collector.drain(out)) {
        return true;
      }
      spent += RECORD_WORK + out.length() - before;
      if (out.length() >= PIECE_BYTES) {
        seal();
      }
    }
    return false;
  }

  /**
   * Finishes the current piece of the result. The result is built in pieces, because copying one
   * large array as it grows would block the thread for too long.
   */
  private void seal() {
    memory.add(out.length());
    length = Math.addExact(length, out.length());
    pieces.add(out.toBytes());
    out = new ByteWriter(256);
  }

  private static long load(List<Plan.Load> loads, Match match, Row row) {
    long bytes = 0;
    for (Plan.Load load : loads) {
      Value value = load.reader().apply(match);
      bytes += Values.bytes(value);
      // Several names for one large field would otherwise multiply a row's size without limit.
      if (bytes > LOADED_MAX) {
        throw new SearchException(
            "A row may load at most " + LOADED_MAX + " bytes; load fewer fields");
      }
      row.set(load.column(), value);
    }
    return bytes / 8;
  }
}
