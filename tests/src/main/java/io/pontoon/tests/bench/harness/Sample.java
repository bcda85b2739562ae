package io.pontoon.tests.bench.harness;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The latencies and errors of requests over some time. Any thread may add to it. */
@NullMarked
public final class Sample {
  private final long began = System.nanoTime();
  private long ended = began;
  private long[] nanos = new long[64];
  private int count;
  private long errors;
  private String firstError = "";

  public synchronized void add(long latencyNanos) {
    if (count == nanos.length) {
      nanos = Arrays.copyOf(nanos, 2 * count);
    }
    nanos[count++] = latencyNanos;
  }

  synchronized void addError(String error) {
    if (errors++ == 0) {
      firstError = error;
    }
  }

  public synchronized Sample end() {
    ended = System.nanoTime();
    return this;
  }

  /** The sample's duration. Valid only after {@link #end}. */
  public synchronized double seconds() {
    return (ended - began) / 1e9;
  }

  public synchronized int count() {
    return count;
  }

  public double rate() {
    return count() / seconds();
  }

  /** The latency quantile for {@code share} (0 to 1), in milliseconds; NaN without requests. */
  public synchronized double millis(double share) {
    Arrays.sort(nanos, 0, count);
    return count == 0
        ? Double.NaN
        : nanos[Math.clamp((long) Math.ceil(count * share) - 1, 0, count - 1)] / 1e6;
  }

  public synchronized long errors() {
    return errors;
  }

  /** The first error in parentheses, after a space; empty if there was none. */
  public synchronized String firstError() {
    return errors == 0 ? "" : " (" + firstError + ")";
  }

  /** Repeated measurements by name. Latencies are medians over the rounds; counts are sums. */
  public static final class Rounds {
    private final Map<String, List<Sample>> samples = new HashMap<>();

    public void add(String name, Sample sample) {
      samples.computeIfAbsent(name, _ -> new ArrayList<>()).add(sample);
    }

    private List<Sample> of(String name) {
      return Objects.requireNonNull(samples.get(name), name);
    }

    public double millis(String name, double share) {
      return Run.median(of(name), sample -> sample.millis(share));
    }

    public long count(String name) {
      return of(name).stream().mapToLong(Sample::count).sum();
    }

    public long errors(String name) {
      return of(name).stream().mapToLong(Sample::errors).sum();
    }
  }
}
