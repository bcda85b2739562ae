package io.pontoon.common.probe;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Scheduler;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how late an event loop runs its timers. A busy loop answers probes late too, which must
 * not be taken for a slow link: the next leader would be just as busy.
 */
@NullMarked
final class LoopLag {
  private static final long PERIOD_NANOS = 200_000_000;
  private static final int SMOOTHING = 8;

  private final Scheduler loop;
  private final Clock clock;
  private volatile long average;
  private volatile long due;
  private volatile boolean stopped;

  LoopLag(Scheduler loop, Clock clock) {
    this.loop = loop;
    this.clock = clock;
  }

  void start() {
    due = clock.monotonicNanos() + PERIOD_NANOS;
    loop.schedule(this::measure, PERIOD_NANOS);
  }

  private void measure() {
    long before = average;
    average = before + (Math.max(0, clock.monotonicNanos() - due) - before) / SMOOTHING;
    if (!stopped) {
      start();
    }
  }

  /** The moving average. Any thread. */
  long nanos() {
    return average;
  }

  /** Whether the loop has missed a whole period and is still busy. Any thread. */
  boolean isStalled(long now) {
    return now - due > PERIOD_NANOS;
  }

  void stop() {
    stopped = true;
  }
}
