package io.pontoon.router.scatter;

import org.jspecify.annotations.NullMarked;

/** The time of the event loop that owns the caller, in monotonic nanoseconds. */
@NullMarked
public interface LoopClock {
  /** When this turn of the loop began. */
  long now();

  /** The time read from the clock; not before {@link #now}. */
  long clockNow();
}
