package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.transaction.TransactionContext;
import io.pontoon.router.transaction.TransactionCoordinator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Procedures that are planned one behind the other and committed as one, mostly a single one,
 * through all their attempts. The first attempt takes no locks until it prepares. After a conflict
 * the next locks the keys that were used before it plans, and at last all keys: so it comes to an
 * end.
 */
final class PlannedBatch {
  /** After so many conflicts, each with keys that were not known before, all keys are locked. */
  private static final int CONFLICTS_MAX = 8;

  private static final String CONFLICTS =
      "BUSY others change its keys for longer than the deadline; not executed";

  private final TransactionCoordinator coordinator;
  private final PlannedQueue queue;
  private final TransactionContext context;
  private final List<PlannedTransaction> members;

  /** Lets those begin that wait in this router for the same keys; null when that has happened. */
  private Runnable release;

  private final Set<ByteBuffer> locks = new LinkedHashSet<>();
  private boolean locksAll;
  private boolean lockedForClock;
  private boolean overMemory;
  private int conflicts;

  /** Ids of rows whose commands were assumed to succeed and did not. */
  private final BitSet failing = new BitSet();

  PlannedBatch(
      TransactionCoordinator coordinator,
      PlannedQueue queue,
      List<PlannedTransaction> members,
      Runnable release) {
    this.queue = queue;
    this.coordinator = coordinator;
    this.context = coordinator.context();
    this.members = new ArrayList<>(members);
    this.release = release;
    members.forEach(each -> locks.addAll(each.contended));
  }

  List<PlannedTransaction> members() {
    return members;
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

  /** Begins an attempt, without those whose deadline has passed: they get the error. */
  void begin(String error) {
    long now = context.loop.now();
    List<PlannedTransaction> late = members.stream().filter(each -> now >= each.deadline).toList();
    members.removeAll(late);
    late.forEach(each -> each.sink.onError(Failure.of(error)));
    if (members.isEmpty()) {
      release();
    } else {
      coordinator.endings().sendCommits();
      new PlannedAttempt(context, coordinator.endings(), this).begin();
    }
  }

  void retry(long nanos, String error) {
    context.loop.later(nanos, () -> begin(error));
  }

  /**
   * Others have changed or locked some of these keys. A procedure that has not declared them all
   * queues again by them, so that those with one hot key take the locks once together.
   */
  void conflict(Set<ByteBuffer> keys, long pauseNanos) {
    if (release != null && !locksAll && members.size() == 1 && members.getFirst().learn(keys)) {
      queue.add(members.getFirst());
      release();
      return;
    }
    if (locks.addAll(keys) && ++conflicts > CONFLICTS_MAX) {
      locksAll = true;
    }
    retry(pauseNanos, CONFLICTS);
  }

  /** A procedure has called a command that concerns all keys. */
  void lockAll() {
    locksAll = true;
    retry(0, CONFLICTS);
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
    retry(0, CONFLICTS);
  }

  boolean isOverMemory() {
    return overMemory;
  }

  /** A group is short of memory. A script may catch that error, so it runs again to meet it. */
  void overMemory() {
    overMemory = true;
    retry(0, CommandErrors.OUT_OF_MEMORY);
  }

  /** From now on commands of this row are tried even if nobody uses their reply. */
  void distrust(CommandSpec spec) {
    failing.set(spec.id());
    retry(0, CONFLICTS);
  }

  /** Nothing was done. Of several, each begins again by itself: perhaps only one is to blame. */
  void fail(Failure error) {
    if (members.size() == 1) {
      members.getFirst().sink.onError(error);
    } else {
      members.forEach(
          each -> new PlannedBatch(coordinator, queue, List.of(each), null).retry(0, error.text()));
    }
    release();
  }

  /** Whoever waits in this router for the same keys may begin. */
  void release() {
    Runnable once = release;
    release = null;
    if (once != null) {
      once.run();
    }
  }
}
