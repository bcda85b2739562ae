package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The part of an aggregation that runs in the router: it merges the groups' partial results and
 * runs the remaining stages.
 */
@NullMarked
public final class RouterAggregation {
  private static final int RECORD_WORK = 60;
  private static final int FRAGMENT_WORK = 2500;
  private static final int ROW_WORK = 60;

  private final Plan plan;
  private final MemoryAccount memory;
  private final Deque<byte[]> parts;
  private final ResultRows result;
  private long partBytes;
  private byte[] part = new byte[0];
  private ByteReader records = new ByteReader(part, 0, 0);

  /** The stage that runs; 0 while the partial results are read. */
  private int stage;

  private RowSource source;
  private @Nullable RowCollector collector;
  private long position;
  private long total;

  public RouterAggregation(AggregateRequest request, List<byte[]> parts, MemoryAccount memory) {
    this.plan = request.plan();
    this.memory = memory;
    this.parts = new ArrayDeque<>(parts);
    this.result = new ResultRows(plan, request.layout);
    this.source =
        switch (plan.firstBarrier()) {
          case Plan.Arrange arrange -> new RunMerge(arrange.order(), memory);
          case Plan.Group group -> new Grouper(group, memory);
        };
    partBytes = parts.stream().mapToLong(bytes -> bytes.length).sum();
    memory.add(partBytes);
  }

  /**
   * Does up to {@code budget} of the work. Returns the rows once they are complete, and null until
   * then.
   */
  public @Nullable ResultRows step(long budget) {
    long spent = 0;
    while (spent < budget && stage < plan.stages().size()) {
      if (stage == 0) {
        spent += readRecord();
      } else {
        spent += result.isWithinRow() ? result.appendItem(memory) : moveRow();
      }
    }
    if (stage < plan.stages().size()) {
      return null;
    }
    result.complete(total);
    return result;
  }

  private long readRecord() {
    if (!records.hasMore()) {
      if (parts.isEmpty()) {
        beginStage();
      } else {
        part = parts.removeFirst();
        records = new ByteReader(part, 0, part.length);
      }
      return 1;
    }
    int start = records.skip(0);
    int kind = records.nextByte();
    switch (kind) {
      case PartialRecords.COUNT -> total += records.nextVarint();
      case PartialRecords.GROUP -> ((Grouper) source).mergeGroup(records);
      case PartialRecords.STATE -> ((Grouper) source).mergeState(records);
      case PartialRecords.RUN -> {
        int length = records.nextLength();
        int from = records.skip(length);
        ((RunMerge) source).add(new ByteReader(part, from, from + length));
        return RECORD_WORK + length / 64L;
      }
      default -> throw new IllegalArgumentException("unknown kind of record: " + kind);
    }
    return RECORD_WORK + 2L * (records.skip(0) - start);
  }

  /**
   * Takes one row from the previous SORTBY or GROUPBY, and runs the current stage on it. Returns
   * the cost.
   */
  private long moveRow() {
    if (source instanceof Grouper grouper && !grouper.prepareRow()) {
      return FRAGMENT_WORK;
    }
    Plan.Arrange window =
        plan.stages().get(stage - 1).barrier() instanceof Plan.Arrange arrange ? arrange : null;
    Row row = window != null && position >= window.end() ? null : source.poll();
    if (row == null) {
      endStage();
      return 1;
    }
    long work = ROW_WORK + row.bytes() / 8;
    row.rankAt(position++);
    if (window != null && position <= window.offset()) {
      return work;
    }
    Plan.Stage steps = plan.stages().get(stage);
    boolean passes = steps.passes(row);
    work += steps.workPerRow() + row.takeWork();
    if (!passes) {
      total--;
      return work;
    }
    return work + (collector == null ? result.beginRow(row, memory) : collector.add(row));
  }

  private void endStage() {
    part = new byte[0];
    records = new ByteReader(part, 0, 0);
    memory.add(-partBytes);
    partBytes = 0;
    source = collector == null ? () -> null : collector;
    beginStage();
  }

  private void beginStage() {
    if (source instanceof Grouper grouper) {
      total = grouper.size();
    } else if (plan.stages().get(stage).barrier() instanceof Plan.Arrange arrange
        && arrange.nearest()) {
      total = Math.min(total, arrange.count());
    }
    stage++;
    position = 0;
    Plan.Barrier barrier = stage < plan.stages().size() ? plan.stages().get(stage).barrier() : null;
    collector = barrier == null ? null : RowCollector.of(barrier, memory);
  }
}
