package io.pontoon.common.metrics;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.NullMarked;

/**
 * Periodic samples of counters, for computing their recent increase. One thread adds samples, and
 * any thread may read them. Times are monotonic nanoseconds.
 */
@NullMarked
public final class SampleHistory<T> {
  private final ConcurrentSkipListMap<Long, T> samples = new ConcurrentSkipListMap<>();
  private final long start;
  private final Duration kept;

  public SampleHistory(long start, T first, Duration kept) {
    this.start = start;
    this.kept = kept;
    samples.put(0L, first);
  }

  public void add(long now, T sample) {
    samples.put(now - start, sample);
    samples.headMap(entry(now, kept).getKey()).clear();
  }

  /** The newest sample that has at least this age, or else the oldest one. */
  public T before(long now, Duration age) {
    return entry(now, age).getValue();
  }

  public Duration age(long now) {
    return Duration.ofNanos(now - start);
  }

  private Map.Entry<Long, T> entry(long now, Duration age) {
    Map.Entry<Long, T> found = samples.floorEntry(now - start - age.toNanos());
    return found != null ? found : samples.firstEntry();
  }
}
