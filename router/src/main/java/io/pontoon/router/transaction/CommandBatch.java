package io.pontoon.router.transaction;

import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.KeyAllowance;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.TransactionCoordinator.Command;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Begins the attempts of a batch of {@link ClientTransaction}s, and keeps what they have learned.
 */
@NullMarked
final class CommandBatch implements Runnable {
  static final Failure TIMED_OUT =
      Failure.of("BUSY transactions hold its keys for longer than the deadline; not executed");

  /**
   * A router stalls for seconds on the values of more keys, so their slots move together instead.
   */
  private static final int CARRIED_KEYS_MAX = 1 << 19;

  /**
   * This part of {@link KeyAllowance#FETCHED_KEY_HEAP} is left for other clients. A transaction
   * whose slots could not move may use it.
   */
  private static final long SPARE_KEY_HEAP = 896;

  /** Executes a command or block again after its slots have been gathered. */
  interface Rerun {
    void run(Command block, @Nullable NumberedWrite numbered);
  }

  private final Endings endings;
  private final Rerun rerun;
  final TransactionBatch<ClientTransaction> batch;

  /**
   * Whether an earlier attempt has encountered a lock. Later attempts then ask the groups one at a
   * time.
   */
  boolean contended;

  /** The number of attempts that have ended because the watches of some members had failed. */
  int failedWatches;

  private CommandBatch(Endings endings, Rerun rerun, TransactionBatch<ClientTransaction> batch) {
    this.endings = endings;
    this.rerun = rerun;
    this.batch = batch;
  }

  static RetryDriver<ClientTransaction> driver(Endings endings, Rerun rerun) {
    return new RetryDriver<>(
        endings,
        new RetryDriver.Policy<ClientTransaction>(
            batch -> new CommandBatch(endings, rerun, batch),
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
    } else if (parts.carriesData()) {
      beginTransfer(parts);
    } else {
      begin(parts);
    }
  }

  private void begin(TransactionParts parts) {
    if (parts.needsPlan()) {
      handOver();
    } else {
      new CommandAttempt(endings, this, parts).begin();
    }
  }

  /**
   * Begins a transaction that needs values of one group in another. Its slots move only if the
   * router cannot execute it, because many keys are in all slots.
   */
  private void beginTransfer(TransactionParts parts) {
    ClientTransaction only = batch.first();
    int weight = parts.weightOfUses();
    long heap =
        KeyAllowance.FETCHED_KEY_HEAP * weight
            - (only.isGathered ? SPARE_KEY_HEAP * parts.keyCount() : 0);
    boolean exceedsRouter =
        (parts.parts().size() > 1 || only.isExec())
            && (!limits().couldTake(heap) || (weight > CARRIED_KEYS_MAX && !only.isGathered));
    if (exceedsRouter && only.isGathered) {
      batch.fail(limits().failure(heap));
    } else if (exceedsRouter) {
      NumberedWrite numbered = only.numbered;
      Command block = release();
      planning().gather(block, () -> rerun.run(block, numbered));
    } else if (parts.keyWeight() > TransactionParts.ASSIGNED_KEYS_MAX
        && parts.clusterVersion() >= ClusterVersion.LOCKED_TRIALS
        && (only.isExec() || TransactionParts.writesEachKey(only.spec))) {
      // The plan begins in a later turn, when no caller on the stack still holds the parts.
      endings.context().loop.later(0, releaseForPlan());
    } else {
      begin(parts.hasEveryKey() ? parts : only.partsWithEveryKey());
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
    NumberedWrite numbered = batch.first().numbered;
    boolean mayGather = batch.first().isExec() && !batch.first().isGathered;
    Command command = release();
    Runnable gathered = mayGather ? () -> rerun.run(command, numbered) : null;
    return () -> planning().plan(command, numbered, gathered);
  }

  /** Ends the batch, and returns its only command. */
  private Command release() {
    ClientTransaction only = batch.first();
    batch.release();
    return new Command(only.session, only.spec, only.command, only.sink);
  }

  private TransactionCoordinator.Planning planning() {
    return Objects.requireNonNull(endings.context().planning);
  }
}
