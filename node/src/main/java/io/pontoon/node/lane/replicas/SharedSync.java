package io.pontoon.node.lane.replicas;

import org.jspecify.annotations.NullMarked;

/**
 * Lets one WAL sync cover all log entries of a client's pipeline over several groups. These entries
 * are called a round. They come from several leaders, and reach a node a moment apart. If the lane
 * synced the first entry immediately, the other entries would need a second sync, and the client
 * would wait for both syncs.
 *
 * <p>A reservation of keys announces a round. The lane then waits briefly for entries from the
 * leaders that took part in both of the last two rounds. Writes without a reservation never wait.
 * Owned by the lane.
 */
@NullMarked
public final class SharedSync {
  /**
   * The lowest value of the limit on a sync's delay. That limit is twice the duration of a sync,
   * clamped between this value and {@link #WAIT_MAX_NANOS}.
   */
  static final long WAIT_MIN_NANOS = 500_000;

  static final long WAIT_MAX_NANOS = 3_000_000;

  /**
   * After a sync was delayed for entries that did not arrive, this many rounds sync without delay.
   * The number doubles each time that happens again.
   */
  private static final int PAUSE_MIN = 1;

  private static final int PAUSE_MAX = 256;

  /**
   * The nodes whose leaders have sent entries in the current round, as a bit set. The next two
   * fields are for the two rounds before it.
   */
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

  /** Called when the lane has asked for a sync. The last one took {@code nanos}. */
  public void synced(long nanos) {
    if (hasUnsynced) {
      hasUnsynced = false;
      syncNanos = (3 * syncNanos + Math.min(nanos, WAIT_MAX_NANOS)) / 4;
    }
  }
}
