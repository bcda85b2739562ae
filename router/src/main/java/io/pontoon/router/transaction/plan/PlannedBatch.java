package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionBatch;
import io.pontoon.router.transaction.TransactionCoordinator;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What the attempts of a batch of procedures have learned. The procedures are planned one behind
 * the other and committed as one. The first attempt takes no locks until it prepares. After a
 * conflict the next locks the keys that were used before it plans, and at last all keys: so it
 * comes to an end.
 */
public final class PlannedBatch {
  /** After so many conflicts, each with keys that were not known before, all keys are locked. */
  private static final int CONFLICTS_MAX = 8;

  /** For so long at most a batch keeps others waiting: its groups may not be theirs. */
  private static final long TURN_NANOS = 1_000_000_000;

  /** So many long attempts at most do not count against the deadline. */
  private static final int LONG_ATTEMPTS_MAX = 8;

  /** Nor do so many attempts from which the next one has learned what to lock or to try. */
  private static final int LEARNING_ATTEMPTS_MAX = 2 * CONFLICTS_MAX;

  /** Once so many calls have had large values, all calls stage theirs, which ends the restarts. */
  private static final int LARGE_CALLS_MAX = 2;

  private static final Failure TIMED_OUT =
      Failure.of("BUSY scripts hold its keys for longer than the deadline; not executed");
  private static final Failure CONFLICTS =
      Failure.of("BUSY other clients kept changing its keys until the deadline; not executed");

  private final TransactionCoordinator coordinator;
  private final TransactionBatch<PlannedTransaction> batch;

  private final OwnWrites ownWrites;
  private final RecentValues recentValues;

  private final Set<ByteBuffer> locks = new LinkedHashSet<>();
  private final Set<Integer> largeCalls = new HashSet<>(0);
  private boolean locksAll;
  private boolean locksCluster;
  private boolean lockedForClock;
  private boolean overMemory;
  private boolean hasChunks;
  private boolean hasGuessed;
  private int conflicts;
  private int longAttempts;
  private int learningAttempts;

  /** Whether the time of the current attempt has been added to the deadline. */
  private boolean isRefunded;

  /** Ids of rows whose commands were assumed to succeed and did not. */
  private final BitSet failing = new BitSet();

  private PlannedBatch(
      TransactionCoordinator coordinator,
      TransactionBatch<PlannedTransaction> batch,
      OwnWrites ownWrites,
      RecentValues recentValues) {
    this.recentValues = recentValues;
    this.ownWrites = ownWrites;
    this.coordinator = coordinator;
    this.batch = batch;
    batch.members().forEach(each -> locks.addAll(each.contended));
  }

  /**
   * Where the procedures of one loop begin. Those that declare the same keys would only spoil each
   * other's plans, so they wait in its queue and leave as one batch.
   */
  public static RetryDriver<PlannedTransaction> driver(TransactionCoordinator coordinator) {
    OwnWrites ownWrites = new OwnWrites(coordinator.context().rows.table());
    RecentValues recentValues = new RecentValues(coordinator.context().rows.table());
    return new RetryDriver<>(
        coordinator.endings(),
        new RetryDriver.Policy<PlannedTransaction>(
            batch -> new PlannedBatch(coordinator, batch, ownWrites, recentValues)::attempt,
            TIMED_OUT,
            TURN_NANOS,
            true));
  }

  private void attempt() {
    isRefunded = false;
    new PlannedAttempt(coordinator, batch, this).begin();
  }

  /** The keys to lock before planning. */
  Set<ByteBuffer> locks() {
    return locks;
  }

  boolean locksAll() {
    return locksAll;
  }

  boolean mayAssume(CommandSpec spec) {
    return !failing.get(spec.id());
  }

  /**
   * Others have changed or locked some of these keys. A procedure that has not declared them all
   * queues again by them, so that those with one hot key take the locks once together.
   */
  void conflict(Set<ByteBuffer> keys, long pauseNanos) {
    if (batch.isQueued() && !locksAll && batch.members().size() == 1 && batch.first().learn(keys)) {
      learned();
      batch.requeue();
      return;
    }
    if (locks.addAll(keys)) {
      learned();
      locksAll |= ++conflicts > CONFLICTS_MAX;
    }
    batch.retry(pauseNanos, CONFLICTS);
  }

  /** Keeps the deadline from passing before an attempt has all the locks that it needs. */
  private void learned() {
    if (!isRefunded && ++learningAttempts <= LEARNING_ATTEMPTS_MAX) {
      batch.refundAttempt();
    }
  }

  /**
   * A plan that was sent in chunks has met a conflict. Another attempt is costly, so it locks these
   * keys first, and all keys the second time or if {@code keys} is null.
   */
  void conflictOfChunks(Set<ByteBuffer> keys) {
    locksAll |= hasChunks || keys == null;
    hasChunks = true;
    if (!locksAll) {
      locks.addAll(keys);
    }
    batch.retry(0, CONFLICTS);
  }

  /** Whether the next attempt will probably be sent in chunks. */
  boolean expectsChunks() {
    return hasChunks || !largeCalls.isEmpty();
  }

  /** Whether the call with this hash is to stage its values instead of fetching them. */
  boolean hasLargeValues(int call) {
    return largeCalls.size() >= LARGE_CALLS_MAX || largeCalls.contains(call);
  }

  /**
   * The values of this call are too large to fetch. Staging is costly, so the next attempt first
   * locks these keys, unless {@code keys} is null.
   */
  void largeValues(int call, Set<ByteBuffer> keys) {
    largeCalls.add(call);
    if (keys != null) {
      locks.addAll(keys);
    }
    batch.restartDeadline();
    batch.retry(0, CONFLICTS);
  }

  /** A long attempt is given up that has made progress for so many nanoseconds. */
  void worked(long nanos) {
    isRefunded = true;
    if (++longAttempts <= LONG_ATTEMPTS_MAX) {
      batch.members().forEach(each -> each.extendDeadline(Math.max(0, nanos)));
    }
  }

  /** Only one attempt relies on guesses, so they cannot keep a batch from ending. */
  boolean mayGuess() {
    return !hasGuessed && batch.members().size() == 1;
  }

  void guessed() {
    hasGuessed = true;
  }

  RecentValues recentValues() {
    return recentValues;
  }

  OwnWrites ownWrites() {
    return ownWrites;
  }

  boolean locksCluster() {
    return locksCluster;
  }

  /** As {@link #lockAll}; at a node's own port this includes the groups of other nodes. */
  void lockCluster() {
    locksCluster = true;
    lockAll();
  }

  /** A procedure has called a command that concerns all keys. */
  void lockAll() {
    locksAll = true;
    beginAgain();
  }

  /**
   * A procedure that writes has read the clock. Only under the locks of its keys is that time later
   * than the times of those who wrote them before. Returns whether it must run again with these
   * locks: once at most, since a key's name may be made of the time.
   */
  boolean lockForClock(Set<ByteBuffer> keys) {
    boolean isFirst = !lockedForClock;
    lockedForClock = true;
    return isFirst && !locksAll && locks.addAll(keys);
  }

  void beginAgain() {
    learned();
    batch.retry(0, CONFLICTS);
  }

  boolean isOverMemory() {
    return overMemory;
  }

  /** A group is short of memory. A script may catch that error, so it runs again to meet it. */
  void overMemory() {
    overMemory = true;
    batch.retry(0, Failure.of(CommandErrors.OUT_OF_MEMORY));
  }

  /** From now on commands of this row are tried even if nobody uses their reply. */
  void distrust(CommandSpec spec) {
    failing.set(spec.id());
    beginAgain();
  }
}
