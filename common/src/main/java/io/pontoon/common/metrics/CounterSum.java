package io.pontoon.common.metrics;

import com.codahale.metrics.Counter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A Dropwizard counter whose count also includes the single-writer counters of the data path. */
final class CounterSum extends Counter {
  private final List<SingleWriterCounter> counters = new CopyOnWriteArrayList<>();

  SingleWriterCounter newSingleWriterCounter() {
    SingleWriterCounter singleWriterCounter = new SingleWriterCounter();
    counters.add(singleWriterCounter);
    return singleWriterCounter;
  }

  @Override
  public long getCount() {
    long sum = super.getCount();
    for (SingleWriterCounter singleWriterCounter : counters) {
      sum += singleWriterCounter.value();
    }
    return sum;
  }
}
