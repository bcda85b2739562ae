package io.pontoon.node.replica.search;

import org.jspecify.annotations.NullMarked;

/**
 * Slows a group's writers to the speed of its indexes. Above a bound, the leader's next entry waits
 * until the previous entry's indexing work, and a little of the backlog, is done. No write is
 * refused, so a bulk load only takes longer.
 *
 * <p>A query may have to wait for a whole entry. So entries are sized by the time that they take to
 * index, and replies tell routers that size.
 */
@NullMarked
public final class WriterDelay {
  /**
   * The backlog that writers may build up: a few milliseconds of indexing, which a query may have
   * to wait for.
   */
  static final long BACKLOG_BYTES_MAX = 64 << 10;

  /**
   * The most bytes of vectors that may wait to be linked into a graph, because each query scans
   * them. Scanning this amount takes a few milliseconds.
   */
  static final long PENDING_BYTES_MAX = 16 << 20;

  /**
   * The longest that a log entry is delayed for indexing. Routers consider a leader lost after a
   * second.
   */
  static final long DELAY_NANOS_MAX = 750_000_000;

  /** Log entries are kept small for this long after the last entry that caused indexing work. */
  private static final long PRESSURE_NANOS = 200_000_000;

  /** The time that indexing one entry should take. */
  private static final long ENTRY_NANOS = 20_000_000;

  private static final int ENTRY_BYTES_MIN = 16 << 10;
  private static final int ENTRY_BYTES_MAX = 1 << 20;

  /** A batch below this size always joins the next log entry, even while entries are kept small. */
  private static final int SMALL_BYTES = 4 << 10;

  private long backlog;
  private long pending;
  private long backlogAtProposal;
  private long pendingAtProposal;
  private long proposedAt;
  private long exceededAt;
  private boolean isUnderPressure;
  private int entryBytes = 4 * ENTRY_BYTES_MIN;
  private int proposedBytes;
  private long measuredAt;

  /** How long the last entry's indexing has been in progress. */
  private long busyNanos;

  /**
   * Records the outstanding work, in bytes.
   *
   * @param ofGroup the work for the group's changed keys
   * @param ofLane the work for the changed keys of all groups on the lane
   * @param ofVectors the size of the lane's vectors that are not linked yet
   */
  public void measured(long ofGroup, long ofLane, long ofVectors, long now) {
    boolean wasBusy = isBusy();
    busyNanos += wasBusy ? now - measuredAt : 0;
    measuredAt = now;
    boolean exceeds = ofGroup > 0 && Math.max(ofGroup, ofLane) > BACKLOG_BYTES_MAX;
    backlog = exceeds || isUnderPressure ? ofGroup : 0;
    pending = Math.max(0, ofVectors - PENDING_BYTES_MAX);
    if (exceeds || pending > 0 || (wasBusy && busyNanos > ENTRY_NANOS / 4)) {
      isUnderPressure = true;
      exceededAt = now;
    } else {
      isUnderPressure &= now - exceededAt < PRESSURE_NANOS;
    }
  }

  private boolean isBusy() {
    return backlog > backlogAtProposal || pending > pendingAtProposal;
  }

  /** The size up to which routers should fill their batches; 0 for no limit. */
  public int batchBytes() {
    return isUnderPressure ? entryBytes : 0;
  }

  public boolean isUnderPressure() {
    return isUnderPressure;
  }

  /**
   * Whether the next log entry must wait for indexing. It also waits while an earlier entry is in
   * flight, because that entry's indexing work is not known yet.
   */
  public boolean delays(boolean hasEntryInFlight, long now) {
    return isUnderPressure && now - proposedAt < DELAY_NANOS_MAX && (hasEntryInFlight || isBusy());
  }

  /**
   * Whether a batch should wait for a later entry, because queries have to wait for an entire
   * entry.
   */
  public boolean defers(int gatheredBytes, int batchBytes) {
    return isUnderPressure
        && gatheredBytes > 0
        && batchBytes > SMALL_BYTES
        && gatheredBytes + batchBytes > entryBytes;
  }

  public void proposed(int bytes, long now) {
    if (isUnderPressure && (busyNanos > ENTRY_NANOS || proposedBytes > entryBytes / 2)) {
      long fitting = proposedBytes * ENTRY_NANOS / Math.max(1, busyNanos);
      entryBytes = Math.clamp(fitting, ENTRY_BYTES_MIN, Math.min(ENTRY_BYTES_MAX, 2 * entryBytes));
    }
    proposedBytes = bytes;
    busyNanos = 0;
    // Each writer also waits for part of the excess backlog, so that the backlog shrinks.
    long repaid = bytes / 2;
    backlogAtProposal = Math.max(0, backlog - repaid);
    pendingAtProposal = Math.max(0, pending - repaid);
    proposedAt = now;
  }
}
