package io.pontoon.node.replica.machine;

import org.jspecify.annotations.NullMarked;

/**
 * Estimates the cost of replaying one group's log at a restart: the bytes logged since its latest
 * snapshot, and the apply time in excess of what is usual for that size. For example, a short call
 * of a long script adds few bytes but much time. Owned by the replica's lane.
 */
@NullMarked
public final class ReplayCost {
  /**
   * The usual apply time per byte of log. Plain commands are faster than this even on a busy
   * machine. So only their size triggers snapshots, and they never need the thread's CPU time,
   * which costs a system call.
   */
  private static final long USUAL_NANOS_PER_BYTE = 80;

  /**
   * The extra time that each entry may take because the CPU caches are cold, especially with many
   * groups. A replay applies entries back to back and does not have this cost.
   */
  private static final long USUAL_NANOS_PER_ENTRY = 20_000;

  /**
   * The limit on the credit that fast entries earn. The credit is subtracted from the extra time of
   * slow entries, so that a pause of the lane's thread triggers no snapshot.
   */
  private static final long CREDIT_NANOS = 100_000_000;

  /**
   * The cap on the accumulated extra apply time while entries are timed by the monotonic clock.
   * That clock also counts the time in which other threads had the processor, so its readings may
   * be too high.
   */
  private static final long UNCONFIRMED_NANOS = 20_000_000;

  /**
   * The replay time that a lane's replicas may accumulate in total before they take snapshots. Each
   * replica's equal share is kept between {@link #REPLICA_NANOS_MIN} and {@link
   * #REPLICA_NANOS_MAX}.
   */
  private static final long LANE_NANOS = 2_000_000_000;

  private static final long REPLICA_NANOS_MIN = 50_000_000;
  private static final long REPLICA_NANOS_MAX = 250_000_000;

  /**
   * A slow replay triggers a snapshot only if it would take this many times as long as the
   * snapshot, which bounds the time spent on snapshots.
   */
  private static final long SNAPSHOT_FACTOR = 8;

  /**
   * How many times its share a replica may spend at the usual speed. Scripts with long arguments
   * run at about that speed, and by size alone each group could collect seconds of them.
   */
  private static final long USUAL_FACTOR = 4;

  /** The time of one step of a script. */
  private static final long NANOS_PER_STEP = 8;

  private static final long SNAPSHOT_NANOS_PER_KEY = 300;
  private static final long SNAPSHOT_NANOS_PER_COLD_BYTE = 4;

  /**
   * A log that takes this long to replay counts as being as costly as a snapshot, however small the
   * state is.
   */
  private static final long CATCH_UP_NANOS = 5_000_000_000L;

  /** The size of a group's state, of which {@code coldBytes} must be read from the disk. */
  public record State(long bytes, long keys, long coldBytes) {
    public State(long bytes, long keys) {
      this(bytes, keys, 0);
    }

    /**
     * The length of log that justifies a snapshot. Cold values cost more than those in memory, but
     * count less than twice, so that the log stays below the WAL's bound of twice the data.
     */
    public long logBytes() {
      return bytes + coldBytes / 4 * 3;
    }

    /** Estimates a snapshot's duration as a nanosecond per byte, plus costs for keys and reads. */
    long snapshotNanos() {
      return bytes + coldBytes * SNAPSHOT_NANOS_PER_COLD_BYTE + keys * SNAPSHOT_NANOS_PER_KEY;
    }
  }

  private final long afterBytes;
  private long bytes;
  private long nanos;

  /** The part of long entries' apply time that their size explains, which {@link #nanos} omits. */
  private long usualNanos;

  /**
   * {@code afterBytes} is the minimum log size between two snapshots that are triggered by size.
   */
  public ReplayCost(long afterBytes, long bytes) {
    this.afterBytes = afterBytes;
    this.bytes = bytes;
  }

  /**
   * Whether to time the next entry by the thread's CPU time. The cheaper monotonic clock is used
   * until entries seem slow, which on a busy machine may be caused by other threads.
   */
  public boolean needsThreadTime() {
    return nanos > 0;
  }

  /**
   * Adds an applied entry.
   *
   * @param skippedSteps the steps of its scripts that a follower has replaced by their effects. The
   *     log has no effects, so a replay runs those scripts.
   */
  public void applied(int entryBytes, long entryNanos, long skippedSteps) {
    long replayNanos = entryNanos + skippedSteps * NANOS_PER_STEP - USUAL_NANOS_PER_ENTRY;
    long usual = entryBytes * USUAL_NANOS_PER_BYTE;
    long excess = replayNanos - usual;
    bytes += entryBytes;
    usualNanos += Math.clamp(replayNanos - USUAL_NANOS_PER_ENTRY, 0, usual);
    nanos =
        needsThreadTime()
            ? nanos + excess
            : Math.clamp(nanos + excess, -CREDIT_NANOS, UNCONFIRMED_NANOS);
  }

  public void reset() {
    bytes = 0;
    nanos = 0;
    usualNanos = 0;
  }

  public long bytes() {
    return bytes;
  }

  /**
   * Whether the log's size calls for a snapshot. A snapshot's cost grows with the state, so the log
   * may grow as large as the state.
   */
  public boolean isLong(State state) {
    return bytes > afterBytes && bytes > state.logBytes();
  }

  public boolean isSlow(State state, int replicasOfLane) {
    long share = LANE_NANOS / Math.max(1, replicasOfLane);
    long allowed = Math.clamp(share, REPLICA_NANOS_MIN, REPLICA_NANOS_MAX);
    long worthwhile = SNAPSHOT_FACTOR * state.snapshotNanos();
    return nanos > Math.max(allowed, worthwhile)
        || usualNanos > Math.max(USUAL_FACTOR * allowed, worthwhile);
  }

  /** The cost of sending this log to a follower, relative to that of sending a snapshot. */
  public double relative(State state) {
    return (double) bytes / Math.max(afterBytes, state.bytes())
        + (double) Math.max(0, nanos) / (CATCH_UP_NANOS + state.snapshotNanos());
  }
}
