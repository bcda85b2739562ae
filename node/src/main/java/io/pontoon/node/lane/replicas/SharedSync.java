package io.pontoon.node.lane.replicas;

import org.jspecify.annotations.NullMarked;

/**
 * Makes one sync cover a whole round of a pipeline over several groups. The round's entries reach a
 * node from several leaders, itself included, a moment apart. A lane that synced the first at once
 * would need a second sync for the others, and the client would wait for both.
 *
 * <p>A reservation announces such a round. The lane then waits briefly for the leaders that took
 * part in both of the last two rounds. Writes without a reservation never wait. Owned by the lane.
 */
@NullMarked
public final class SharedSync {
  /** The wait is twice the time of a sync, within these bounds. */
  static final long WAIT_MIN_NANOS = 500_000;

  static final long WAIT_MAX_NANOS = 3_000_000;

  /**
   * After a useless wait, this many rounds skip the wait. The number doubles with each further
   * useless wait.
   */
  private static final int PAUSE_MIN = 1;

  private static final int PAUSE_MAX = 256;

  /** The leaders' nodes in the current round and in the two before it, as bit sets. */
  private long current;

  private long previous;
  private long older;
  private long expected;
  private long deadline;
  private long syncNanos;
  private boolean isAnnounced;
  private boolean isWaiting;
  private boolean hasUnsynced;
  private int pause;
  private int paused;

  /** Called when a leader on this lane has reserved keys for a round. */
  public void announce() {
    isAnnounced |= expected == 0;
  }

  /** Called when an entry from the leader on {@code node} has been submitted to the WAL. */
  public void wrote(int node, long now) {
    if (isAnnounced) {
      beginRound(now);
    }
    current |= 1L << node;
    hasUnsynced = true;
  }

  private void beginRound(long now) {
    isAnnounced = false;
    older = previous;
    previous = current;
    current = 0;
    expected = paused > 0 ? 0 : previous & older;
    paused = Math.max(0, paused - 1);
    deadline = now + Math.clamp(2 * syncNanos, WAIT_MIN_NANOS, WAIT_MAX_NANOS);
  }

  /** How long the lane should still wait for more entries; 0 if it must sync now. */
  public long delay(long now) {
    boolean isComplete = (expected & ~current) == 0;
    if (!isComplete && deadline - now > 0) {
      isWaiting = true;
      return deadline - now;
    }
    if (isWaiting) {
      pause = isComplete ? pause / 2 : Math.clamp(2L * pause, PAUSE_MIN, PAUSE_MAX);
      paused = isComplete ? 0 : pause;
    }
    isWaiting = false;
    expected = 0;
    return 0;
  }

  /** Called when the lane has synced the submitted entries, which took {@code nanos}. */
  public void synced(long nanos) {
    if (hasUnsynced) {
      hasUnsynced = false;
      syncNanos = (3 * syncNanos + Math.min(nanos, WAIT_MAX_NANOS)) / 4;
    }
  }
}
