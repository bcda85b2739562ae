package io.pontoon.router.message;

/** What messages need of the event loop that they run on. */
public interface MessageLoop {
  /** The time of this turn, monotonic nanoseconds. */
  long now();

  /** Schedules a tick at the end of this turn. */
  void wake();
}
