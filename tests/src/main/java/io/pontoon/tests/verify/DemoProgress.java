package io.pontoon.tests.verify;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Prints one line each second with the rate of acknowledged writes, until it is closed. */
@NullMarked
final class DemoProgress implements AutoCloseable {
  private static final int BAR_MAX = 30;
  private static final int WRITES_PER_MARK = 25;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private final HistoryWriter history;
  private final PrintWriter out;
  private long lastNanos;
  private long lastWrites;

  DemoProgress(HistoryWriter history, PrintWriter out) {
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
    String bar = "#".repeat((int) Math.min(BAR_MAX, Math.ceilDiv(rate, WRITES_PER_MARK)));
    out.println(
        String.format(
            Locale.ROOT,
            "    %3d s %-30s %4d writes/s %,7d in all, %,d errors",
            nanos / 1_000_000_000,
            bar,
            rate,
            writes,
            history.errors()));
    out.flush();
  }

  @Override
  public void close() {
    timer.close();
  }
}
