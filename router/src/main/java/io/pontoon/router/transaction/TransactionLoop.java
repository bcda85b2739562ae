package io.pontoon.router.transaction;

import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.scatter.LoopClock;

/** What transactions need of the event loop on which they run. */
public interface TransactionLoop extends LoopClock {

  ClusterClient clusterClient();

  TransactionMeters transactionMeters();

  /** Runs once, in so many nanoseconds; what it adds to batches is sent at the end of that turn. */
  void later(long nanos, Runnable work);
}
