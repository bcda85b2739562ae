package io.pontoon.router.console;

import com.google.gson.JsonArray;
import io.pontoon.router.status.CommandStats;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** This router's command rate and latency over the last hour. */
@NullMarked
final class TrafficHistory {
  static final int INTERVAL_SECONDS = 5;
  private static final int SAMPLES_MAX = 3600 / INTERVAL_SECONDS;

  /** Rates per second; percentiles in microseconds, negative when no command was timed. */
  private record Sample(long wallMillis, double commands, double errors, double p50, double p99) {}

  private final Queue<Sample> samples = new ArrayDeque<>();
  private @Nullable CommandStats before;
  private long beforeNanos;

  /** Adds a sample. {@code total} counts all commands since the start. */
  void add(CommandStats total, long nanos, long wallMillis) {
    if (before != null && nanos != beforeNanos) {
      CommandStats added = total.minus(before);
      double seconds = (nanos - beforeNanos) / 1e9;
      boolean timed = Arrays.stream(added.buckets()).anyMatch(count -> count > 0);
      if (samples.size() == SAMPLES_MAX) {
        samples.remove();
      }
      samples.add(
          new Sample(
              wallMillis,
              added.replies() / seconds,
              added.errors() / seconds,
              timed ? added.percentile(50) : -1,
              timed ? added.percentile(99) : -1));
    }
    before = total;
    beforeNanos = nanos;
  }

  /** Rows of time, commands, errors, p50 and p99, oldest first. */
  JsonArray toJson() {
    JsonArray rows = new JsonArray();
    for (Sample sample : samples) {
      JsonArray row = new JsonArray();
      row.add(sample.wallMillis);
      for (double value : new double[] {sample.commands, sample.errors, sample.p50, sample.p99}) {
        row.add(value < 0 ? null : (Number) (Math.round(value * 10) / 10.0));
      }
      rows.add(row);
    }
    return rows;
  }
}
