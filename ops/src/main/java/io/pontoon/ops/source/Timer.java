package io.pontoon.ops.source;

import io.pontoon.common.env.Clock;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** Measures the time since its last reset. Thread-safe. */
@NullMarked
public final class Timer {
  private volatile long since = Clock.system().monotonicNanos();

  public void reset() {
    since = Clock.system().monotonicNanos();
  }

  /** Counts from the other timer's last reset. */
  public void resetTo(Timer other) {
    since = other.since;
  }

  public long millis() {
    return (Clock.system().monotonicNanos() - since) / 1_000_000;
  }

  /** Blocks the calling thread, between two attempts or two polls. */
  public static void pause(long millis) {
    Timer timer = new Timer();
    for (long left = millis; left > 0; left = millis - timer.millis()) {
      LockSupport.parkNanos(left * 1_000_000);
    }
  }
}
