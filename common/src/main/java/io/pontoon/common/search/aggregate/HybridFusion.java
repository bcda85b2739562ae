package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Joins the text and vector rankings of FT.HYBRID by key, and runs the steps that follow, a bounded
 * slice of work at a time.
 */
@NullMarked
public final class HybridFusion {
  /** A subquery with the groups' partial results. */
  public record Ranking(AggregateRequest request, List<byte[]> parts) {}

  private static final int ROW_WORK = 120;

  private final HybridRequest request;
  private final MemoryAccount memory;
  private final Deque<Input> inputs = new ArrayDeque<>();
  private final TreeMap<String, Row> byKey = new TreeMap<>();
  private final Sorter sorter;
  private final List<byte[]> sorted = new ArrayList<>();
  private long sortedBytes;
  private long total;
  private @Nullable RouterAggregation tail;

  public HybridFusion(HybridRequest request, List<Ranking> rankings, MemoryAccount memory) {
    this.request = request;
    this.memory = memory;
    this.sorter = new Sorter(HybridRequest.BEST_FIRST, memory);
    rankings.forEach(ranking -> inputs.add(new Input(ranking)));
  }

  /**
   * Does up to {@code budget} of the work. Returns the rows once they are complete, and null until
   * then.
   */
  public @Nullable ResultRows step(long budget) {
    long left = budget;
    while (left > 0 && tail == null) {
      left -=
          ROW_WORK
              + (!inputs.isEmpty()
                  ? inputs.getFirst().step()
                  : byKey.isEmpty() ? encodeRun() : sortRow());
    }
    return tail == null ? null : tail.step(left);
  }

  private long sortRow() {
    Row row = byKey.pollFirstEntry().getValue();
    memory.add(-row.bytes());
    double score = score(row);
    for (int i = 0; i < request.fusedColumns(); i++) {
      if (i != request.scoreColumn(false) && i != request.scoreColumn(true)) {
        row.set(i, Value.of(i == HybridRequest.ORDER_COLUMN ? -score : score));
      }
    }
    total++;
    return sorter.add(row);
  }

  /** Encodes the fused rows as a group's partial result, the form that the later steps read. */
  private long encodeRun() {
    ByteWriter out = new ByteWriter(256);
    if (sorter.drain(out)) {
      sorted.add(out.toBytes());
      sortedBytes += out.length();
      memory.add(out.length());
    } else {
      out.putByte(PartialRecords.COUNT);
      out.putVarint(total);
      sorted.add(out.toBytes());
      memory.add(-sortedBytes);
      tail = new RouterAggregation(request.tail(), sorted, memory);
      sorted.clear();
    }
    return out.length();
  }

  private static double score(Row row) {
    return row.get(HybridRequest.SCORE_COLUMN) instanceof Value.Numeric(double number) ? number : 0;
  }

  /** Merges the groups' rows of one subquery, and passes the best WINDOW rows to the fusion. */
  private final class Input {
    private final Deque<byte[]> parts;
    private final RunMerge rows;
    private final long window;

    /** The vector metric; empty for the text subquery. */
    private final String metric;

    private int offset;
    private long rank;

    Input(Ranking ranking) {
      Plan.Arrange best = (Plan.Arrange) ranking.request().plan().firstBarrier();
      var distances = ranking.request().query().distances();
      parts = new ArrayDeque<>(ranking.parts());
      rows = new RunMerge(best.order(), memory);
      window = best.end();
      metric = distances.isEmpty() ? "" : distances.getFirst().field().vector().metric();
    }

    long step() {
      if (!parts.isEmpty()) {
        return readRecord();
      }
      Row row = rank++ < window ? rows.poll() : null;
      if (row == null) {
        inputs.removeFirst();
        return 0;
      }
      add(row);
      return row.bytes() / 8;
    }

    private long readRecord() {
      byte[] part = parts.getFirst();
      ByteReader in = new ByteReader(part, offset, part.length);
      int length = 0;
      if (in.nextByte() == PartialRecords.RUN) {
        length = in.nextLength();
        int from = in.skip(length);
        rows.add(new ByteReader(part, from, from + length));
      } else {
        in.nextVarint(); // The count of all matches is not part of the reply.
      }
      offset = in.hasMore() ? in.skip(0) : 0;
      if (offset == 0) {
        parts.removeFirst();
      }
      return length / 64;
    }

    private void add(Row row) {
      boolean isVector = !metric.isEmpty();
      double own = isVector ? similarity(score(row)) : score(row);
      Row fused = byKey.putIfAbsent(row.rank(), row);
      if (fused == null) {
        fused = row;
        for (int i = 0; i < request.fusedColumns(); i++) {
          fused.set(i, null);
        }
      } else {
        memory.add(-fused.bytes());
      }
      double share = request.cursor() == null ? request.scoring().share(isVector, rank, own) : own;
      fused.set(HybridRequest.SCORE_COLUMN, Value.of(score(fused) + share));
      if (request.scoreColumn(isVector) >= 0) {
        fused.set(request.scoreColumn(isVector), Value.of(own));
      }
      memory.add(fused.bytes());
    }

    /**
     * Converts a distance to a score. The formulas are those of Redis 8.8, whose score for IP rises
     * with the distance.
     */
    private double similarity(double distance) {
      return switch (metric) {
        case "L2" -> 1 / (1 + distance);
        case "IP" -> (1 + distance) / 2;
        default -> 1 - distance / 2;
      };
    }
  }
}
