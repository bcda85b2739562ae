package io.pontoon.tests.verify;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Prints the rate of acknowledged writes each second, until it is closed. */
@NullMarked
final class DemoProgress implements AutoCloseable {
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private final HistoryWriter history;
  private final DemoOutput out;
  private long lastNanos;
  private long lastWrites;
  private long lastErrors;

  DemoProgress(HistoryWriter history, DemoOutput out) {
    this.history = history;
    this.out = out;
    this.lastNanos = history.now();
    var _ = timer.scheduleWithFixedDelay(this::print, 1, 1, TimeUnit.SECONDS);
  }

  private void print() {
    long nanos = history.now();
    long writes = history.acknowledgedWrites();
    long rate = Math.round((writes - lastWrites) * 1e9 / (nanos - lastNanos));
    lastNanos = nanos;
    lastWrites = writes;
    long errors = history.errors();
    out.rate(rate, errors - lastErrors);
    lastErrors = errors;
  }

  @Override
  public void close() {
    timer.close();
    out.endRates();
  }
}
