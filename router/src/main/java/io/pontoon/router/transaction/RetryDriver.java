package io.pontoon.router.transaction;

import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.Timing;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Takes transactions of one loop from their arrival to their last attempt. One waits in the {@link
 * TransactionQueue} while another has its keys, and leaves in a {@link TransactionBatch}, which
 * makes attempts until it ends or its deadline passes.
 */
@NullMarked
public final class RetryDriver<T extends QueuedTransaction<T>> {
  /** A value of {@link Policy#turnNanos} with which a batch keeps others waiting until it ends. */
  static final long NO_TURN_LIMIT = Long.MAX_VALUE;

  /** How often deadlines and turns are checked while transactions wait. */
  private static final long TIMER_NANOS = 50_000_000;

  /**
   * The behavior that differs between kinds of transactions.
   *
   * @param attempts given a new batch, returns the action that begins each attempt of that batch
   * @param timedOut the failure for a transaction whose deadline passes in the queue
   * @param turnNanos the longest time for which a batch keeps others waiting
   * @param deferred whether a batch that follows another begins in a later turn of the loop. That
   *     is required if an attempt can end synchronously, because the batches would otherwise
   *     recurse
   */
  public record Policy<T extends QueuedTransaction<T>>(
      Function<TransactionBatch<T>, Runnable> attempts,
      Failure timedOut,
      long turnNanos,
      boolean deferred) {}

  final TransactionLoop loop;
  final Endings endings;
  final Policy<T> policy;
  private final TransactionQueue<T> queue = new TransactionQueue<>();

  /**
   * The running batches for which other transactions may be waiting, oldest first, each with the
   * time at which it left the queue.
   */
  private final Map<TransactionBatch<T>, Long> turns = new LinkedHashMap<>();

  private boolean timerArmed;

  public RetryDriver(Endings endings, Policy<T> policy) {
    this.loop = endings.context().loop;
    this.endings = endings;
    this.policy = policy;
  }

  /** Runs a transaction that arrives now. The caller keeps its order among those of its client. */
  public void run(T transaction) {
    run(transaction, loop.now(), true);
  }

  /**
   * Runs a transaction.
   *
   * @param since the time from which its deadline counts
   * @param queued whether it goes through the queue; if not, it neither waits for this router's
   *     other transactions nor makes them wait
   */
  void run(T transaction, long since, boolean queued) {
    transaction.deadline = since + loop.clusterClient().deadline();
    if (queued) {
      enqueue(transaction);
    } else {
      new TransactionBatch<>(this, List.of(transaction), null).begin();
    }
  }

  void enqueue(T transaction) {
    TransactionQueue.Batch<T> claim = queue.add(transaction);
    if (claim == null) {
      JointTiming.of(List.of(transaction)).waits(Timing.Wait.LOCK);
      armTimer();
    } else {
      batchOf(claim).beginInTime(policy.timedOut());
    }
  }

  private TransactionBatch<T> batchOf(TransactionQueue.Batch<T> claim) {
    TransactionBatch<T> batch = new TransactionBatch<>(this, claim.members(), claim);
    turns.put(batch, loop.now());
    return batch;
  }

  /** Releases the keys of this batch, so that the transactions waiting for them may begin. */
  void release(TransactionBatch<T> batch, TransactionQueue.Batch<T> claim) {
    turns.remove(batch);
    start(queue.end(claim));
  }

  private void start(List<TransactionQueue.Batch<T>> ready) {
    if (!policy.deferred() && !endings.areCommitsHeld()) {
      endings.sendCommits(); // the groups release the keys only at the commit
    }
    ready.forEach(claim -> batchOf(claim).follow(policy.timedOut()));
  }

  private void armTimer() {
    if (!timerArmed && !queue.isEmpty()) {
      timerArmed = true;
      loop.later(TIMER_NANOS, this::onTimer);
    }
  }

  private void onTimer() {
    timerArmed = false;
    long now = loop.now();
    queue.removeIf(each -> each.isLate(loop)).forEach(each -> each.fail(policy.timedOut()));
    start(queue.next());
    turns.entrySet().stream()
        .takeWhile(turn -> now - turn.getValue() >= policy.turnNanos())
        .map(Map.Entry::getKey)
        .toList()
        .forEach(TransactionBatch::release);
    armTimer();
  }
}
