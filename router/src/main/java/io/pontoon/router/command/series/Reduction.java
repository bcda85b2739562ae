package io.pontoon.router.command.series;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.series.Aggregate;
import io.pontoon.common.series.Label;
import io.pontoon.common.series.LabelQuery;
import io.pontoon.common.series.SeriesReplies;
import io.pontoon.router.command.series.LabelCall.Found;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** GROUPBY and REDUCE: merges the series that share a label's value, a slice at a time. */
@NullMarked
final class Reduction {
  /** The samples in one slice, about a millisecond of work. */
  private static final int SLICE_SAMPLES = 5_000;

  private static final int SAMPLE_BYTES = 2 * Long.BYTES;

  private final LabelQuery query;
  private final LabelQuery.Grouping grouping;
  private final RespWriter out;
  private final TreeMap<String, List<Found>> groups = new TreeMap<>();
  private final long limit;

  /** The series of the current group that have samples left. */
  private final PriorityQueue<Cursor> cursors;

  private int start;
  private int rows;

  /**
   * The unread samples of a series. {@code rank} orders series with equal timestamps, so that the
   * terms of a sum are always added in the same order.
   */
  private record Cursor(int rank, ByteBuffer samples, boolean isReverse) {
    private int at() {
      return isReverse ? samples.limit() - SAMPLE_BYTES : samples.position();
    }

    long time() {
      return samples.getLong(at());
    }

    double take() {
      double value = samples.getDouble(at() + Long.BYTES);
      if (isReverse) {
        samples.limit(at());
      } else {
        samples.position(at() + SAMPLE_BYTES);
      }
      return value;
    }
  }

  Reduction(LabelQuery query, LabelQuery.Grouping grouping, List<Found> found, RespWriter out) {
    this.query = query;
    this.grouping = grouping;
    this.out = out;
    limit = Objects.requireNonNull(query.range).count;
    Comparator<Cursor> byTime = Comparator.comparingLong(Cursor::time);
    cursors =
        new PriorityQueue<>(
            (query.isReverse ? byTime.reversed() : byTime).thenComparingInt(Cursor::rank));
    found.forEach(each -> groups.computeIfAbsent(each.text(), _ -> new ArrayList<>()).add(each));
    SeriesReplies.entries(groups.size(), out);
  }

  /** Continues the reply, and returns whether it is complete. */
  boolean step() {
    for (int work = 0; work < SLICE_SAMPLES; ) {
      if (cursors.isEmpty() && groups.isEmpty()) {
        return true;
      }
      work += cursors.isEmpty() ? beginGroup() : writeRow();
      if (cursors.isEmpty() || rows == limit) {
        cursors.clear();
        SeriesReplies.endArray(rows, start, out);
      }
    }
    return false;
  }

  /** Begins the next group, and returns its number of series. */
  private int beginGroup() {
    Map.Entry<String, List<Found>> group = groups.pollFirstEntry();
    List<String> sources = group.getValue().stream().map(Found::key).toList();
    String reducer = grouping.reducer().word();
    List<Label> labels =
        List.of(
            new Label(grouping.label(), group.getKey()),
            new Label("__reducer__", reducer),
            new Label("__source__", String.join(",", sources)));
    SeriesReplies.entry(grouping.label() + "=" + group.getKey(), out.resp3() ? 4 : 2, out);
    query.writeLabels(out.resp3() && query.wantsAllLabels ? labels.subList(0, 1) : labels, out);
    if (out.resp3()) {
      SeriesReplies.metadata("reducers", List.of(reducer), out);
      SeriesReplies.metadata("sources", sources, out);
    }
    group
        .getValue()
        .forEach(each -> offer(new Cursor(cursors.size(), each.payload(), query.isReverse)));
    start = out.length();
    rows = 0;
    return sources.size();
  }

  /** Writes the next row, and returns the number of samples that it combines. */
  private int writeRow() {
    long time = cursors.element().time();
    Aggregate aggregate = new Aggregate(grouping.reducer());
    int samples = 0;
    for (; !cursors.isEmpty() && cursors.element().time() == time; samples++) {
      Cursor next = cursors.remove();
      aggregate.add(time, next.take());
      offer(next);
    }
    boolean isUndefined = aggregate.isEmpty() && !grouping.reducer().isCount();
    SeriesReplies.row(out, true, time, isUndefined ? Double.NaN : aggregate.result());
    rows++;
    return samples;
  }

  private void offer(Cursor cursor) {
    if (cursor.samples.hasRemaining()) {
      cursors.add(cursor);
    }
  }
}
