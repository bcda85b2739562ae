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

  /** Requests of this size fit the ordinary wait. It is above that of a chunk with its keys. */
  private static final long TIMELY_BYTES_MAX = 5 << 20;

  /** A busy group needs about so long for each further byte. */
  private static final long BYTE_NANOS = 500;

  private final TransactionLoop loop;

  /** Null once the attempt is over, so that it can be collected before the timer is due. */
  private @Nullable PlannedAttempt attempt;

  private boolean isStarted;
  private long since;
  private long progressedAt;
  private int copiedRounds;

  /** The size of the requests that the attempt has sent since a step last ended. */
  private long awaitedBytes;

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

  /** Called for each request, so that the wait for its reply follows its size. */
  void sending(int bytes) {
    awaitedBytes += bytes;
  }

  /** Called when a trial has been answered, or all groups have granted their parts. */
  void answered() {
    awaitedBytes = 0;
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
    long patience = deadline / 2 + Math.max(0, awaitedBytes - TIMELY_BYTES_MAX) * BYTE_NANOS;
    if (now - since > DEADLINES_LOCKED_MAX * deadline) {
      attempt.fail(Failure.LOCKED_TOO_LONG);
    } else if (now - progressedAt >= patience) {
      attempt.retry(
          0,
          Failure.of(
              "BUSY the script has held its keys and waited for a group for half of"
                  + " router.deadline; not executed"));
    } else {
      loop.later(Math.min(progressedAt + patience - now, deadline / 2), this);
    }
  }
}
