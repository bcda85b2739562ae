package io.pontoon.router.cluster;

import org.jspecify.annotations.NullMarked;

/**
 * When a loop last saw progress of a copy between groups. One group would not need the copy, so
 * commands that may be waiting for its keys do not fail while it goes on. Times are monotonic
 * nanoseconds. Owned by one loop.
 */
@NullMarked
public final class CopyProgress {
  private final long patience;
  private long waitUntil = Long.MIN_VALUE;

  CopyProgress(long patience) {
    this.patience = patience;
  }

  /** Called when the loop has copied a piece, or a group has reported a copy. */
  public void note(long now) {
    waitUntil = now + patience;
  }

  /** The given deadline, or a whole {@code router.deadline} after the last progress if later. */
  public long extend(long deadline) {
    return Math.max(deadline, waitUntil);
  }
}
