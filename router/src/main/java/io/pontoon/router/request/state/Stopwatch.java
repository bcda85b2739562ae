package io.pontoon.router.request.state;

import io.pontoon.common.env.Clock;
import io.pontoon.common.metrics.RunningClock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Times the work that one loop does for commands. Work for one command may start work for another,
 * whose time is then not counted twice.
 */
@NullMarked
public final class Stopwatch {
  private final RunningClock clock;
  private @Nullable CommandTiming current;
  private long since;

  public Stopwatch(Clock clock) {
    this.clock = new RunningClock(clock::monotonicNanos, clock::threadNanos);
  }

  void run(CommandTiming timing, Runnable work) {
    CommandTiming outer = current;
    if (timing.equals(outer)) {
      work.run();
      return;
    }
    switchTo(timing);
    try {
      work.run();
    } finally {
      switchTo(outer);
    }
  }

  /**
   * If the stopwatch is currently running for {@code timing}, adds the time elapsed so far to it.
   */
  void update(CommandTiming timing) {
    if (timing.equals(current)) {
      switchTo(timing);
    }
  }

  private void switchTo(@Nullable CommandTiming next) {
    long now = clock.nanos();
    if (current != null) {
      current.executed(now - since);
    }
    current = next;
    since = now;
  }
}
