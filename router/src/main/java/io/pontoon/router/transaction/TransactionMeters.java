package io.pontoon.router.transaction;

import io.pontoon.common.metrics.MetricName;
import io.pontoon.common.metrics.Metrics;
import io.pontoon.common.metrics.SingleWriterCounter;
import org.jspecify.annotations.NullMarked;

/** Counts the outcomes of one loop's transaction attempts. Written by the loop's thread. */
@NullMarked
public final class TransactionMeters {
  private final SingleWriterCounter committed;
  private final SingleWriterCounter aborted;
  private final SingleWriterCounter inDoubt;

  public TransactionMeters(Metrics metrics) {
    this.committed = metrics.counter(MetricName.TRANSACTIONS, "committed");
    this.aborted = metrics.counter(MetricName.TRANSACTIONS, "aborted");
    this.inDoubt = metrics.counter(MetricName.TRANSACTIONS, "in_doubt");
  }

  /** Counts a round that enters a final phase. */
  void entered(PrepareRound.Phase phase) {
    switch (phase) {
      case COMMITTED -> committed.increment();
      case ABORTED -> aborted.increment();
      case IN_DOUBT -> inDoubt.increment();
      default -> {}
    }
  }
}
