package io.pontoon.router.transaction;

import io.pontoon.router.cluster.ClusterClient;

/** What transactions need of the event loop on which they run. */
public interface TransactionLoop {
  /** The time of this turn, monotonic nanoseconds. */
  long now();

  /** The time read from the clock, monotonic nanoseconds; not before {@link #now}. */
  long clockNow();

  ClusterClient clusterClient();

  /** Runs once, in so many nanoseconds; what it adds to batches is sent at the end of that turn. */
  void later(long nanos, Runnable work);
}
