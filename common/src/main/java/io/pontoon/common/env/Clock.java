package io.pontoon.common.env;

/** The only source of time. Every other class is given one; the simulator gives its own. */
public interface Clock {
  /** Nanoseconds from an arbitrary origin; never goes back, not even when the wall clock is set. */
  long monotonicNanos();

  /** Milliseconds since 1970-01-01 UTC as this machine believes; may jump either way. */
  long wallMillis();

  /** The same clock as {@link #wallMillis}, in microseconds as far as it has them. */
  default long wallMicros() {
    return wallMillis() * 1000;
  }

  /**
   * The processor time of the calling thread, in nanoseconds from an arbitrary origin. It costs a
   * system call. A clock that does not know it counts all time.
   */
  default long threadNanos() {
    return monotonicNanos();
  }

  /** The time that this process's JIT compilers have taken so far; 0 if there are none. */
  default long compilerMillis() {
    return 0;
  }

  /**
   * Blocks the calling thread for about so long. Returns false at once if this clock's time cannot
   * pass meanwhile, as in a simulation on one thread.
   */
  default boolean pause(long nanos) {
    return false;
  }

  /** The machine's own clocks. */
  static Clock system() {
    return SystemClock.INSTANCE;
  }
}
