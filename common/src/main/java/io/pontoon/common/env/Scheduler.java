package io.pontoon.common.env;

import java.util.concurrent.Executor;

/**
 * One thread's queue of work: what it is given runs in the order given, one thing at a time. Who
 * has one owns no thread; the simulator's are all turned by the same hand.
 *
 * <p>All methods may be called on any thread. Work given after its owner has shut it down may be
 * dropped.
 */
public interface Scheduler extends Executor {
  /** Runs once, no sooner than in so many nanoseconds. */
  void schedule(Runnable work, long delayNanos);

  /**
   * Runs when the thread has done everything else that it has in hand, and what came of that: for
   * what blocks the thread for long, as a disk does.
   */
  default void executeLast(Runnable work) {
    execute(work);
  }
}
