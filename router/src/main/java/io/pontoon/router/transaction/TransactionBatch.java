package io.pontoon.router.transaction;

import io.pontoon.router.cluster.reply.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Transactions that are attempted and committed as one, usually a single one. An attempt that ends
 * calls one of {@link #retry}, {@link #fail}, {@link #requeue} or, when it has replied to the
 * clients itself, {@link #release}. Owned by one loop.
 */
@NullMarked
public final class TransactionBatch<T extends QueuedTransaction<T>> {
  /** The pause of {@link #backOff} doubles so many times, to about 200 ms. */
  private static final int DOUBLINGS_MAX = 6;

  /** After so many pauses, other commits no longer restart the deadline. */
  private static final int PATIENT_BACK_OFFS = 256;

  final MigrationPauses.Aborts aborts = new MigrationPauses.Aborts();
  private final RetryDriver<T> driver;
  private final Runnable attempt;
  private List<T> members;
  private int backOffs;

  /** {@link Endings#committed} at the last {@link #backOff}. */
  private long committedBefore = -1;

  /** When the last attempt began, in monotonic nanoseconds. */
  private long begunAt;

  /**
   * The batch's claim on its keys in the {@link TransactionQueue}; null if the batch has bypassed
   * the queue.
   */
  private TransactionQueue.@Nullable Batch<T> claim;

  TransactionBatch(
      RetryDriver<T> driver, List<T> members, TransactionQueue.@Nullable Batch<T> claim) {
    this.driver = driver;
    this.members = members;
    this.claim = claim;
    this.attempt = driver.policy.attempts().apply(this);
  }

  /** The transactions, in the order of their execution. */
  public List<T> members() {
    return members;
  }

  public T first() {
    return members.getFirst();
  }

  /**
   * Whether the batch came through the queue, so that other transactions of this router may be
   * waiting for it.
   */
  public boolean isQueued() {
    return claim != null;
  }

  /** Begins an attempt, whatever the deadlines. */
  void begin() {
    driver.endings.sendCommits(); // releases the keys of transactions that were already answered
    begunAt = driver.loop.now();
    attempt.run();
  }

  /** Begins an attempt without the members whose deadline has passed; they get {@code late}. */
  void beginInTime(Failure late) {
    List<T> expired = new ArrayList<>();
    List<T> left = new ArrayList<>(members.size());
    members.forEach(each -> (each.isLate(driver.loop) ? expired : left).add(each));
    members = left;
    expired.forEach(each -> each.sink.onError(late));
    if (members.isEmpty()) {
      release();
    } else {
      begin();
    }
  }

  /**
   * Begins this batch's first attempt after the batch that it was waiting for has ended; see {@link
   * RetryDriver.Policy}.
   */
  void follow(Failure late) {
    if (driver.policy.deferred()) {
      retry(0, late);
    } else {
      begin();
    }
  }

  /** Attempts again after a pause. Members whose deadline has passed by then get {@code late}. */
  public void retry(long nanos, Failure late) {
    driver.loop.later(nanos, () -> beginInTime(late));
  }

  /**
   * Attempts again after a random pause that grows, so that a full group can drain. The batch gets
   * the group's {@code refusal} only if the loop has committed nothing for a whole deadline, or
   * after very many attempts.
   */
  void backOff(Failure refusal) {
    long committed = driver.endings.committed();
    if (committed != committedBefore && backOffs < PATIENT_BACK_OFFS) {
      committedBefore = committed;
      restartDeadline();
    }
    if (first().isLate(driver.loop)) {
      fail(refusal);
      return;
    }
    // A slow refusal shows that the link is loaded too, which an early attempt would make worse.
    long took = driver.loop.now() - begunAt;
    long least = Math.max(took, PrepareRound.PAUSE_NANOS << Math.min(backOffs++, DOUBLINGS_MAX));
    long jitter = Math.floorMod(driver.endings.context().randomness.nextLong(), least);
    driver.loop.later(least + jitter, this::begin);
  }

  /**
   * Extends the deadlines by the time of the last attempt, which has brought the batch closer to
   * its end. The caller must bound the number of such attempts.
   */
  public void refundAttempt() {
    long took = driver.loop.now() - begunAt;
    members.forEach(each -> each.extendDeadline(took));
  }

  /** Removes and returns some members. The batch keeps its claim on their keys. */
  List<T> remove(Predicate<T> which) {
    List<T> removed = members.stream().filter(which).toList();
    members = members.stream().filter(which.negate()).toList();
    return removed;
  }

  /** Counts the members' deadlines from now. */
  public void restartDeadline() {
    long deadline = driver.loop.now() + driver.loop.clusterClient().deadline();
    members.forEach(each -> each.deadline = Math.max(each.deadline, deadline));
  }

  /**
   * Handles a failed attempt that had no effect. A single transaction gets the failure. Several
   * transactions are each retried alone, since perhaps only one of them caused the failure.
   */
  public void fail(Failure failure) {
    if (members.size() == 1) {
      first().fail(failure);
      release();
    } else {
      split(alone -> alone.follow(failure));
    }
  }

  /** Ends this batch, and has {@code start} begin a new one for each member. */
  void split(Consumer<TransactionBatch<T>> start) {
    members.forEach(each -> start.accept(new TransactionBatch<>(driver, List.of(each), null)));
    release();
  }

  /** Records the heap of the batch's replies; see {@link TransactionQueue.Batch#replied}. */
  public void replied(long heap) {
    if (claim != null) {
      claim.replied(heap);
    }
  }

  /** Ends this batch, and queues its members again by the keys that they have now. */
  public void requeue() {
    members.forEach(driver::enqueue);
    release();
  }

  /**
   * Lets the transactions that wait in this router for the same keys begin. Further calls do
   * nothing.
   */
  public void release() {
    TransactionQueue.Batch<T> held = claim;
    claim = null;
    if (held != null) {
      driver.release(this, held);
    }
  }
}
