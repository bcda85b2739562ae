package io.pontoon.node.command.series;

import io.pontoon.common.series.Aggregate;
import io.pontoon.common.series.Aggregation;
import io.pontoon.common.series.Buckets;
import io.pontoon.common.series.RangeQuery;
import io.pontoon.common.series.Sample;
import io.pontoon.common.series.SeriesReplies;
import io.pontoon.node.command.Execution;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One {@link RangeQuery} on one series: filters its samples, and aggregates them by bucket. */
@NullMarked
final class RangeScan {
  /** The cost of writing one value to a reply, in samples read. */
  private static final int SAMPLES_OF_VALUE = SeriesCall.SAMPLES_OF_ELEMENT;

  /** Receives the result rows one by one. The array of values is reused between calls. */
  interface Rows {
    void add(long time, double[] values);
  }

  private final Execution x;
  private final Series series;
  private final RangeQuery query;
  private final Buckets buckets;
  private final boolean isReverse;
  private final long limit;
  private final Rows rows;
  private final Aggregate[] aggregates;
  private final double[] values;

  /**
   * Whether the query has the aggregation TWA (time-weighted average), which needs the samples
   * around each bucket.
   */
  private final boolean interpolates;

  // The first and last millisecond of the current bucket; -1 before the first bucket.
  private long first = -1;
  private long last = -1;

  private long previousTime;
  private int count;

  // The last two numeric samples that the scan has passed, in time order. They are usually the
  // samples on either side of an empty bucket. Keeping them saves a search, which would decode two
  // blocks.
  private @Nullable Sample earlier;
  private @Nullable Sample later;

  RangeScan(
      Execution x, Series series, RangeQuery query, boolean isReverse, long limit, Rows rows) {
    this.x = x;
    this.series = series;
    this.query = query;
    this.isReverse = isReverse;
    this.limit = limit;
    this.rows = rows;
    buckets = query.buckets;
    aggregates = query.aggregations.stream().map(Aggregate::new).toArray(Aggregate[]::new);
    values = new double[Math.max(1, aggregates.length)];
    interpolates = query.aggregations.contains(Aggregation.TWA);
  }

  /**
   * Writes the result as an array. {@code latest} is the sample for the option LATEST: the
   * unfinished bucket of the compaction rule that feeds this series.
   */
  static void reply(
      Execution x, Series series, RangeQuery query, boolean isReverse, @Nullable Sample latest) {
    int start = x.reply.length();
    Rows rows = (time, values) -> SeriesCall.row(x, time, values);
    int count = new RangeScan(x, series, query, isReverse, query.count, rows).run(latest);
    SeriesReplies.endArray(count, start, x.reply);
  }

  /** Runs the scan, and returns the number of result rows. */
  int run(@Nullable Sample latest) {
    series.meter(samples -> SeriesCall.afford(x, samples * values.length));
    boolean isComplete =
        (!isReverse || acceptLatest(latest))
            && series.scan(query.firstKept(), query.lastKept(), isReverse, this::visit)
            && (isReverse || acceptLatest(latest));
    if (isComplete && first >= 0) {
      finishBucket(outside(previousTime, isReverse));
    }
    if (isComplete && interpolates && query.from <= query.to) {
      fill(isReverse ? query.from : query.to);
    }
    return count;
  }

  private boolean acceptLatest(@Nullable Sample latest) {
    return latest == null
        || latest.time() < query.from
        || latest.time() > query.to
        || !series.isNewest(latest.time())
        || accept(latest.time(), latest.value());
  }

  private boolean visit(long time, double value) {
    if (interpolates && query.reportsEmpty && !Double.isNaN(value)) {
      if (isReverse) {
        later = earlier;
        earlier = new Sample(time, value);
      } else {
        earlier = later;
        later = new Sample(time, value);
      }
    }
    return accept(time, value);
  }

  private boolean accept(long time, double value) {
    if (!query.keeps(time, value)) {
      return true;
    } else if (aggregates.length == 0) {
      values[0] = value;
      emit(time);
    } else if (time > last || time < first) {
      nextBucket(new Sample(time, value));
    }
    for (Aggregate aggregate : aggregates) {
      aggregate.add(time, value);
    }
    previousTime = time;
    return count < limit;
  }

  private void nextBucket(Sample sample) {
    long time = sample.time();
    boolean isFirst = first < 0;
    if (!isFirst) {
      finishBucket(sample);
    }
    for (Aggregate aggregate : aggregates) {
      if (isFirst) {
        aggregate.begin(edge(time, isReverse), outside(time, !isReverse));
      } else {
        aggregate.beginNext(edge(time, isReverse));
      }
    }
    if ((!isFirst || interpolates) && !(isReverse && buckets.last(time) == Long.MAX_VALUE)) {
      fill(isReverse ? buckets.end(time) : buckets.start(time) - 1);
    }
    first = buckets.start(time);
    last = buckets.last(time);
  }

  private void finishBucket(@Nullable Sample next) {
    boolean hasSamples = false;
    for (Aggregate aggregate : aggregates) {
      hasSamples |= !aggregate.isEmpty();
    }
    if (!hasSamples && !query.reportsEmpty) {
      return;
    }
    for (int i = 0; i < aggregates.length; i++) {
      values[i] =
          aggregates[i].isEmpty() && aggregates[i].type() == Aggregation.TWA
              ? between(
                  beyond(edge(first, false), true), beyond(edge(first, true) - 1, false), first)
              : aggregates[i].result(edge(first, !isReverse), next);
    }
    emit(query.date(first));
  }

  /**
   * Reports the empty buckets after the current bucket, up to the bucket of {@code until}. TWA
   * interpolates, so it reports an empty bucket only if the series has a sample on each side of the
   * bucket. Those two samples may be outside the query's range.
   */
  private void fill(long until) {
    if (!query.reportsEmpty) {
      return;
    }
    long time = first < 0 ? (isReverse ? query.to : query.from) : following(first);
    if (!reaches(time, until)) {
      return;
    }
    Sample before = beyond(edge(time, false), true);
    Sample after = beyond(edge(time, false) - 1, false);
    if (interpolates && (before == null || after == null)) {
      return;
    }
    for (; reaches(time, until) && count < limit; time = following(time)) {
      for (int i = 0; i < aggregates.length; i++) {
        values[i] =
            aggregates[i].type() == Aggregation.TWA
                ? between(before, after, time)
                : aggregates[i].resultOfGap();
      }
      emit(query.date(buckets.start(time)));
    }
  }

  /**
   * A time in the next bucket in scan direction, after the bucket that contains {@code time};
   * negative if there is none.
   */
  private long following(long time) {
    return isReverse ? buckets.start(time) - 1 : buckets.last(time) + 1;
  }

  private boolean reaches(long time, long until) {
    return time >= 0 && (isReverse ? time >= until : time <= until);
  }

  /** The time-weighted average of a bucket that has no sample of its own. */
  private double between(@Nullable Sample before, @Nullable Sample after, long time) {
    long start = edge(time, false);
    long end = edge(time, true);
    if (before != null && after != null) {
      return (before.interpolate(after, start) + before.interpolate(after, end)) / 2;
    }
    Sample outermost = before == null ? after : before;
    Sample inner =
        outermost == null || !x.settings().followsVersion10()
            ? null
            : beyond(outermost.time(), before != null);
    if (outermost == null || inner == null) {
      return Double.NaN;
    }
    // The bucket lies beyond the series' first or last sample. As in Redis, it gets that sample's
    // value if it is nearer than half the gap between that sample and its neighbor.
    long distance = before == null ? outermost.time() - end : start - outermost.time();
    return distance < Math.abs(outermost.time() - inner.time()) / 2
        ? outermost.value()
        : Double.NaN;
  }

  /**
   * The start or the end of the bucket that contains {@code time}, clamped to the query's range.
   */
  private long edge(long time, boolean isEnd) {
    return isEnd
        ? Math.min(buckets.end(time), query.to)
        : Math.max(buckets.start(time), query.from);
  }

  /**
   * For TWA, the nearest numeric sample before or after the bucket that contains {@code time}.
   * Before cluster version 10, the search began at {@code time} instead of the bucket's edge. It
   * could then find a sample inside the bucket that a filter had dropped.
   */
  private @Nullable Sample outside(long time, boolean isBefore) {
    long limit = isBefore ? edge(time, false) : Math.min(buckets.last(time), query.to);
    return beyond(x.settings().followsVersion10() ? limit : time, isBefore);
  }

  /** For TWA, the nearest numeric sample before or after a time, ignoring the filters. */
  private @Nullable Sample beyond(long time, boolean isBefore) {
    if (earlier != null && later != null && earlier.time() <= time && time <= later.time()) {
      Sample known = isBefore ? earlier : later;
      if (known.time() != time) {
        return known;
      }
    }
    return interpolates && (isBefore || time < Long.MAX_VALUE)
        ? series.nearest(isBefore ? time - 1 : time + 1, isBefore, value -> !Double.isNaN(value))
        : null;
  }

  private void emit(long time) {
    if (count < limit) {
      SeriesCall.afford(x, (long) SAMPLES_OF_VALUE * values.length);
      rows.add(time, values);
      SeriesCall.reserve(x, 0);
      count++;
    }
  }
}
