package io.pontoon.ops.load;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;

/** A histogram of every recorded latency, in nanoseconds and exact to 1%. Thread-safe. */
@NullMarked
public final class Latencies {
  /** Each power of two has 128 buckets. */
  private static final int BITS = 7;

  private final AtomicLongArray buckets = new AtomicLongArray(Long.SIZE << BITS);
  private final LongAdder count = new LongAdder();
  private final LongAdder sum = new LongAdder();
  private final LongAccumulator min = new LongAccumulator(Math::min, Long.MAX_VALUE);
  private final LongAccumulator max = new LongAccumulator(Math::max, 0);

  void record(long nanos) {
    int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(nanos) - BITS - 1);
    buckets.incrementAndGet((shift << BITS) + (int) (nanos >> shift));
    sum.add(nanos);
    min.accumulate(nanos);
    max.accumulate(nanos);
    count.increment();
  }

  public long count() {
    return count.sum();
  }

  public long mean() {
    return sum.sum() / Math.max(1, count());
  }

  public long min() {
    return Math.min(min.get(), max());
  }

  public long max() {
    return max.get();
  }

  /** The latency that this percentage of requests did not exceed; 0 if there are none. */
  public long percentile(double percent) {
    long left = (long) Math.ceil(count() * percent / 100);
    for (int i = 0; i < buckets.length(); i++) {
      left -= buckets.get(i);
      if (left <= 0) {
        int shift = Math.max(0, (i >> BITS) - 1);
        return Math.min(max(), ((i - (shift << BITS) + 1L) << shift) - 1);
      }
    }
    return max();
  }
}
