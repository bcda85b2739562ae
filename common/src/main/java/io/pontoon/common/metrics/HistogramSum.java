package io.pontoon.common.metrics;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.WeightedSnapshot;
import com.codahale.metrics.WeightedSnapshot.WeightedSample;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;

/**
 * A Dropwizard histogram that any thread may update, and that also includes the single-writer
 * histograms of the data path. Counts since the start; nothing decays.
 */
final class HistogramSum extends Histogram {
  private final Buckets buckets;

  HistogramSum() {
    this(new Buckets());
  }

  private HistogramSum(Buckets buckets) {
    super(buckets);
    this.buckets = buckets;
  }

  SingleWriterHistogram newSingleWriterHistogram() {
    SingleWriterHistogram singleWriterHistogram = new SingleWriterHistogram();
    buckets.cells.add(singleWriterHistogram);
    return singleWriterHistogram;
  }

  @Override
  public long getCount() {
    return buckets.count();
  }

  long sum() {
    long sum = buckets.sharedSum.sum();
    for (SingleWriterHistogram cell : buckets.cells) {
      sum += cell.sum();
    }
    return sum;
  }

  long[] counts() {
    return buckets.counts();
  }

  /** Dropwizard's reservoirs keep samples, but Prometheus needs an exact count for each bucket. */
  private static final class Buckets implements Reservoir {
    private final List<SingleWriterHistogram> cells = new CopyOnWriteArrayList<>();
    private final Map<Integer, Long> shared = new ConcurrentHashMap<>();
    private final LongAdder sharedSum = new LongAdder();

    @Override
    public void update(long value) {
      long counted = Math.max(0, value);
      shared.merge(SingleWriterHistogram.bucket(counted), 1L, Long::sum);
      sharedSum.add(counted);
    }

    long[] counts() {
      long[] total = new long[SingleWriterHistogram.BUCKETS];
      shared.forEach((bucket, count) -> total[bucket] = count);
      for (SingleWriterHistogram cell : cells) {
        cell.addTo(total);
      }
      return total;
    }

    long count() {
      return Arrays.stream(counts()).sum();
    }

    @Override
    public int size() {
      return Math.clamp(count(), 0, Integer.MAX_VALUE);
    }

    @Override
    public Snapshot getSnapshot() {
      long[] total = counts();
      List<WeightedSample> samples = new ArrayList<>();
      for (int i = 0; i < total.length; i++) {
        if (total[i] > 0) {
          samples.add(new WeightedSample(SingleWriterHistogram.floor(i), total[i]));
        }
      }
      return new WeightedSnapshot(samples);
    }
  }
}
