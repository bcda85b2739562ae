package io.pontoon.router.transaction.plan;

import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.transaction.TransactionLoop;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Limits how long a {@link PlannedAttempt} keeps its locks. If a group leaves the attempt waiting,
 * those who wait for the locks must get them before their own deadlines. Times are monotonic
 * nanoseconds.
 */
@NullMarked
final class LockTimer implements Runnable {
  /** A procedure may hold keys for so many times the deadline, as its error states. */
  private static final int DEADLINES_LOCKED_MAX = 12;

  /** The time for so many rounds of pieces, 2 GiB, does not count: one group would not need it. */
  private static final int FREE_ROUNDS = 4096;

  private final TransactionLoop loop;

  /** Null once the attempt is over, so that it can be collected before the timer is due. */
  private @Nullable PlannedAttempt attempt;

  private boolean isStarted;
  private long since;
  private long progressedAt;
  private int copiedRounds;

  LockTimer(TransactionLoop loop) {
    this.loop = loop;
    this.progressedAt = loop.now();
  }

  /** Called whenever the attempt has got locks; only the first call counts. */
  void start(PlannedAttempt holder) {
    if (!isStarted) {
      isStarted = true;
      attempt = holder;
      since = loop.now();
      run();
    }
  }

  boolean isStarted() {
    return isStarted;
  }

  void stop() {
    attempt = null;
  }

  void progressed() {
    progressedAt = loop.now();
  }

  long progressedAt() {
    return progressedAt;
  }

  /** Notes the end of a round that has copied pieces of large values. */
  void copied(long began) {
    since += ++copiedRounds <= FREE_ROUNDS ? loop.now() - began : 0;
  }

  @Override
  public void run() {
    if (attempt == null || !attempt.isPlanning()) {
      return;
    }
    long deadline = loop.clusterClient().deadline();
    long now = loop.now();
    if (now - since > DEADLINES_LOCKED_MAX * deadline) {
      attempt.fail(Failure.LOCKED_TOO_LONG);
    } else if (now - progressedAt >= deadline / 2) {
      attempt.retry(
          0,
          Failure.of(
              "BUSY the script has held its keys and waited for a group for half of"
                  + " router.deadline; not executed"));
    } else {
      loop.later(progressedAt + deadline / 2 - now, this);
    }
  }
}
