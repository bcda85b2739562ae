package io.pontoon.node.command.series;

import io.pontoon.common.series.DuplicatePolicy;
import io.pontoon.common.series.SeriesException;
import io.pontoon.node.command.Execution;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Adds many samples to one series, with the same results as adding them one by one. Whatever the
 * order of the samples, it rewrites each block and recomputes each compaction bucket about once.
 */
@NullMarked
final class SeriesBatch {
  private final Execution x;
  private final Series series;
  private final @Nullable Compaction rules;
  private final List<StaleBuckets> stale;

  /**
   * The number of samples that were decoded since the previous out-of-order sample began. This work
   * is charged to the command's budget when the next out-of-order sample is added.
   */
  private long decoded;

  /** {@code rules} is null if the series has no compaction rules. */
  SeriesBatch(Execution x, Series series, @Nullable Compaction rules) {
    this.x = x;
    this.series = series;
    this.rules = rules;
    stale =
        rules == null
            ? List.of()
            : rules.rules().stream().map(rule -> new StaleBuckets(rules, rule)).toList();
    series.bufferWrites();
    series.meter(samples -> decoded += samples);
  }

  /**
   * Returns false if IGNORE drops the sample.
   *
   * @throws SeriesException if the sample is refused, which changes nothing
   */
  boolean put(long time, double value, DuplicatePolicy policy) {
    if (!SeriesWrites.accepts(series, time, value, policy)) {
      return false;
    }
    Compaction concerned = series.isImported(time) ? null : rules;
    List<StaleBuckets> buckets = concerned == null ? List.of() : stale;
    if (series.isNewest(time)) {
      append(time, value, buckets);
      if (concerned != null) {
        concerned.appended(time, value);
      }
    } else {
      putLate(time, value, policy, buckets);
    }
    return true;
  }

  private void append(long time, double value, List<StaleBuckets> buckets) {
    long unpaid = decoded;
    for (StaleBuckets each : buckets) {
      each.beforeAppend(time);
    }
    decoded = unpaid; // beforeLate has charged for this decoding
    series.put(time, value, DuplicatePolicy.LAST);
  }

  private void putLate(
      long time, double value, DuplicatePolicy policy, List<StaleBuckets> buckets) {
    SeriesCall.afford(x, decoded == 0 ? 1 : decoded + series.rewriteCost());
    for (StaleBuckets each : buckets) {
      each.beforeLate(x, time);
    }
    decoded = 0;
    series.put(time, value, policy);
    for (StaleBuckets each : buckets) {
      each.afterLate(time);
    }
  }

  /** Completes the changes of the series and its rules. */
  void save() {
    stale.forEach(StaleBuckets::compute);
    series.save();
    if (rules != null) {
      rules.save();
    }
  }
}
