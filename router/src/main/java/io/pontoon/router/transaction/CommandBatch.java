package io.pontoon.router.transaction;

import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LargeLimits;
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

  /** The heap for each key of a block whose values are fetched or staged, about. */
  private static final long FETCHED_KEY_HEAP = 1536;

  /** The same for a block that is planned. */
  private static final long PLANNED_KEY_HEAP = 640;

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
    } else if (hasTooManyKeysToFetch(parts)) {
      planManyKeys(parts.keys().size());
    } else if (parts.needsPlan()) {
      handOver();
    } else {
      new CommandAttempt(endings, this, parts).begin();
    }
  }

  /** A transfer tracks all keys of a block at once, whereas a plan sends its calls in chunks. */
  private boolean hasTooManyKeysToFetch(TransactionParts parts) {
    return parts.carriesData()
        && batch.first().isExec()
        && parts.clusterVersion() >= ClusterVersion.LOCKED_TRIALS
        && !limits().couldTake(FETCHED_KEY_HEAP * parts.keys().size());
  }

  /** The plan begins in a later turn, when no caller on the stack still holds the parts. */
  private void planManyKeys(int keys) {
    if (limits().couldTake(PLANNED_KEY_HEAP * keys)) {
      endings.context().loop.later(0, releaseForPlan());
    } else {
      batch.fail(limits().failure(PLANNED_KEY_HEAP * keys));
    }
  }

  private LargeLimits limits() {
    return endings.context().loop.clusterClient().large();
  }

  /** Has the batch's only transaction planned instead. None of its attempts has had an effect. */
  void handOver() {
    releaseForPlan().run();
  }

  /** Ends the batch, and returns the action that begins the plan. */
  private Runnable releaseForPlan() {
    ClientTransaction only = batch.first();
    batch.release();
    var planning = Objects.requireNonNull(endings.context().planning);
    var command =
        new TransactionCoordinator.Command(only.session, only.spec, only.command, only.sink);
    NumberedWrite numbered = only.numbered;
    return () -> planning.plan(command, numbered);
  }
}
