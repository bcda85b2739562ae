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

  /** Each fetched key that changes is assigned by itself, so more would outlast the deadline. */
  private static final int FETCHED_KEYS_MAX = 8192;

  /**
   * The same limit for one command. It is higher, because moving slots takes longer than a plan.
   */
  private static final int WRITTEN_KEYS_MAX = 2 * FETCHED_KEYS_MAX;

  /** The heap for each key of a block that is planned, about. */
  private static final long PLANNED_KEY_HEAP = 640;

  /**
   * One block may exceed its {@link KeyAllowance}, so it takes the next path unless so many like it
   * would fit the heap.
   */
  private static final int AT_ONCE = 8;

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
    } else if (parts.mostKeysWritten() > WRITTEN_KEYS_MAX && !batch.first().isGathered) {
      gatherOrFail(parts.keyCount());
    } else if (hasTooManyKeysToFetch(parts)) {
      planManyKeys(parts.keyCount());
    } else if (isTooLargeToFetch(parts)) {
      gatherOrFail(parts.keyCount());
    } else if (parts.carriesData() && !parts.hasEveryKey()) {
      begin(batch.first().partsWithEveryKey());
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

  /** A transfer tracks all keys of a block at once, whereas a plan sends its calls in chunks. */
  private boolean hasTooManyKeysToFetch(TransactionParts parts) {
    return parts.carriesData()
        && batch.first().isExec()
        && parts.clusterVersion() >= ClusterVersion.LOCKED_TRIALS
        && !parts.hasEveryKey()
        && (parts.keyCount() > FETCHED_KEYS_MAX
            || !limits().couldTake(AT_ONCE * KeyAllowance.FETCHED_KEY_HEAP * parts.keyCount()));
  }

  /** The plan begins in a later turn, when no caller on the stack still holds the parts. */
  private void planManyKeys(int keys) {
    if (limits().couldTake((batch.first().isGathered ? 1 : AT_ONCE) * PLANNED_KEY_HEAP * keys)) {
      endings.context().loop.later(0, releaseForPlan());
    } else {
      gatherOrFail(keys);
    }
  }

  /**
   * A plan would fetch the values of one command at once too, so its slots must move. If they could
   * not, the command may use the heap that is otherwise left for others.
   */
  private boolean isTooLargeToFetch(TransactionParts parts) {
    long perKey = batch.first().isGathered ? PLANNED_KEY_HEAP : KeyAllowance.FETCHED_KEY_HEAP;
    return parts.carriesData()
        && !parts.hasEveryKey()
        && parts.parts().size() > 1
        && !limits().couldTake(perKey * parts.keyCount());
  }

  private void gatherOrFail(int keys) {
    if (batch.first().isGathered) {
      batch.fail(limits().failure(PLANNED_KEY_HEAP * keys));
    } else {
      NumberedWrite numbered = batch.first().numbered;
      Command block = release();
      planning().gather(block, () -> rerun.run(block, numbered));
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
