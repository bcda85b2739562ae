package io.pontoon.router.transaction;

import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.scatter.TransactionParts;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Begins the attempts of a batch of {@link ClientTransaction}s, and keeps what they have learned.
 */
@NullMarked
final class CommandBatch implements Runnable {
  static final Failure TIMED_OUT =
      Failure.of("BUSY transactions hold its keys for longer than the deadline; not executed");

  private final Endings endings;
  final TransactionBatch<ClientTransaction> batch;

  /**
   * Whether an earlier attempt has encountered a lock. Later attempts then ask the groups one at a
   * time.
   */
  boolean contended;

  /** The number of attempts that have ended because the watches of some members had failed. */
  int failedWatches;

  private CommandBatch(Endings endings, TransactionBatch<ClientTransaction> batch) {
    this.endings = endings;
    this.batch = batch;
  }

  static RetryDriver<ClientTransaction> driver(Endings endings) {
    return new RetryDriver<>(
        endings,
        new RetryDriver.Policy<ClientTransaction>(
            batch -> new CommandBatch(endings, batch),
            TIMED_OUT,
            RetryDriver.NO_TURN_LIMIT,
            false));
  }

  @Override
  public void run() {
    TransactionParts parts = batch.first().takeParts();
    for (ClientTransaction each : batch.members().subList(1, batch.members().size())) {
      each.addTo(parts);
    }
    if (batch.members().size() > 1 && (parts.carriesData() || parts.needsPlan() || !parts.fits())) {
      batch.split(TransactionBatch::begin);
    } else if (parts.needsPlan()) {
      handOver();
    } else {
      new CommandAttempt(endings, this, parts).begin();
    }
  }

  /** Has the batch's only transaction planned instead. None of its attempts has had an effect. */
  void handOver() {
    ClientTransaction only = batch.first();
    batch.release();
    Objects.requireNonNull(endings.context().planning)
        .plan(
            new TransactionCoordinator.Command(only.session, only.spec, only.command, only.sink),
            only.numbered);
  }
}
