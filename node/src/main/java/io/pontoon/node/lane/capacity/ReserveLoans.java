package io.pontoon.node.lane.capacity;

import org.jspecify.annotations.NullMarked;

/** The data that lagging replicas have added since their disk became short. Thread-safe. */
@NullMarked
final class ReserveLoans {
  /** A leader repeats what was refused well within this time. */
  private static final long REFUSED_NANOS = 3_000_000_000L;

  private long lentBytes;
  private long now;
  private long refusedUntil = Long.MIN_VALUE;

  /** Whether so many more bytes stay within the limit. If so, they are counted. */
  synchronized boolean take(long bytes, long limit) {
    if (lentBytes + bytes > limit) {
      refusedUntil = now + REFUSED_NANOS;
      return false;
    }
    lentBytes += bytes;
    return true;
  }

  /** Called at each measurement of the disk. Returns whether a replica was refused lately. */
  synchronized boolean measured(boolean isShort, long nanos) {
    now = nanos;
    lentBytes = isShort ? lentBytes : 0;
    return nanos < refusedUntil;
  }
}
