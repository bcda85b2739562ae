package io.pontoon.node.replica.machine;

import org.jspecify.annotations.NullMarked;

/**
 * What a restart would have to replay of one group: the bytes logged since its latest snapshot, and
 * the time that applying them took beyond what so many bytes usually take. A short call of a long
 * script adds few bytes and much time. Owned by the replica's lane.
 */
@NullMarked
public final class ReplayCost {
  /**
   * Plain commands apply faster than this, also on a busy machine, so that only their bytes trigger
   * snapshots, and timing them needs no system call.
   */
  private static final long USUAL_NANOS_PER_BYTE = 80;

  /**
   * An entry finds the processor's caches cold, above all among many groups. A replay applies
   * entries back to back, and does not pay that.
   */
  private static final long USUAL_NANOS_PER_ENTRY = 20_000;

  /** Fast entries offset slow ones by at most this, which absorbs pauses of the lane's thread. */
  private static final long CREDIT_NANOS = 100_000_000;

  /** The most that one entry counts while its time may include that of other threads. */
  private static final long UNCONFIRMED_NANOS = 20_000_000;

  /** The replicas of a lane share this allowance, within the two bounds below. */
  private static final long LANE_NANOS = 2_000_000_000;

  private static final long REPLICA_NANOS_MIN = 50_000_000;
  private static final long REPLICA_NANOS_MAX = 250_000_000;

  /**
   * The allowance is at least this multiple of a snapshot's own time, which bounds its overhead.
   */
  private static final long SNAPSHOT_FACTOR = 8;

  private static final long SNAPSHOT_NANOS_PER_KEY = 300;

  /** Replaying for this long counts as much as a snapshot, however small the state is. */
  private static final long CATCH_UP_NANOS = 5_000_000_000L;

  /** The size of a group's state. */
  public record State(long bytes, long keys) {
    /** An estimate: a nanosecond for each byte, and more for each key. */
    long snapshotNanos() {
      return bytes + keys * SNAPSHOT_NANOS_PER_KEY;
    }
  }

  private final long afterBytes;
  private long bytes;
  private long nanos;

  /** {@code afterBytes}: the least log between two snapshots that are due by size. */
  public ReplayCost(long afterBytes, long bytes) {
    this.afterBytes = afterBytes;
    this.bytes = bytes;
  }

  /**
   * Whether the next entry is to be timed by the thread's processor time. The cheaper monotonic
   * clock serves until entries seem slow, which on a busy machine they may only seem to be.
   */
  public boolean needsThreadTime() {
    return nanos > 0;
  }

  public void applied(int entryBytes, long entryNanos) {
    long excess = entryNanos - USUAL_NANOS_PER_ENTRY - entryBytes * USUAL_NANOS_PER_BYTE;
    bytes += entryBytes;
    nanos =
        needsThreadTime()
            ? nanos + excess
            : Math.clamp(nanos + excess, -CREDIT_NANOS, UNCONFIRMED_NANOS);
  }

  public void reset() {
    bytes = 0;
    nanos = 0;
  }

  public long bytes() {
    return bytes;
  }

  /** A snapshot costs as much as the state is large, so as much log is written between two. */
  public boolean isLong(State state) {
    return bytes > afterBytes && bytes > state.bytes();
  }

  public boolean isSlow(State state, int replicasOfLane) {
    long share = LANE_NANOS / Math.max(1, replicasOfLane);
    return nanos > Math.clamp(share, REPLICA_NANOS_MIN, REPLICA_NANOS_MAX)
        && nanos > SNAPSHOT_FACTOR * state.snapshotNanos();
  }

  /** The cost of sending this log to a follower, where that of a snapshot is 1. */
  public double relative(State state) {
    return (double) bytes / Math.max(afterBytes, state.bytes())
        + (double) Math.max(0, nanos) / (CATCH_UP_NANOS + state.snapshotNanos());
  }
}
