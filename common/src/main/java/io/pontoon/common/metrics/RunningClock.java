package io.pontoon.common.metrics;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A clock for timing the work of one thread. It leaves out long intervals in which the thread had
 * no processor, so that a command is not blamed for a pause of its process. Reading the thread's
 * processor time costs a system call, so it is read at most once a millisecond.
 */
@NullMarked
public final class RunningClock {
  private static final long CHECK_NANOS = 1_000_000;

  private final LongSupplier monotonicNanos;
  private final LongSupplier threadNanos;
  private boolean hasBegun;
  private long readAt;
  private long checkedAt;
  private long usedAtCheck;
  private long running;

  public RunningClock(LongSupplier monotonicNanos, LongSupplier threadNanos) {
    this.monotonicNanos = monotonicNanos;
    this.threadNanos = threadNanos;
  }

  /** Nanoseconds from an arbitrary origin. */
  public long nanos() {
    long now = monotonicNanos.getAsLong();
    long passed = hasBegun ? Math.max(0, now - readAt) : 0;
    if (!hasBegun || now - checkedAt > CHECK_NANOS) {
      long used = threadNanos.getAsLong();
      if (passed > CHECK_NANOS) {
        passed = Math.clamp(used - usedAtCheck, 0, passed);
      }
      hasBegun = true;
      checkedAt = now;
      usedAtCheck = used;
    }
    readAt = now;
    running += passed;
    return running;
  }
}
