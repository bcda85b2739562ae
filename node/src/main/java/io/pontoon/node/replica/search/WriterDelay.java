package io.pontoon.node.replica.search;

import org.jspecify.annotations.NullMarked;

/**
 * Slows a group's writers to the speed of its indexes. Above a bound, the leader's next entry waits
 * until the work that the last one has caused is done, and a little more. No write is refused, so a
 * bulk load only takes longer.
 */
@NullMarked
public final class WriterDelay {
  /** Some milliseconds of indexing, for which a query may have to wait. */
  static final long BACKLOG_BYTES_MAX = 64 << 10;

  /** Each query compares with these vectors, which takes some milliseconds. */
  static final long PENDING_BYTES_MAX = 16 << 20;

  /** Routers take a leader for lost after a second. */
  static final long DELAY_NANOS_MAX = 750_000_000;

  /** Entries stay small for this long after a bound was last exceeded. */
  private static final long PRESSURE_NANOS = 200_000_000;

  private static final int ENTRY_BYTES_MAX = 256 << 10;

  /** A batch below this size always joins the next entry. */
  private static final int SMALL_BYTES = 4 << 10;

  private long backlog;
  private long pending;
  private long backlogAtProposal;
  private long pendingAtProposal;
  private long proposedAt;
  private long exceededAt;
  private boolean isUnderPressure;

  /**
   * Takes the present work, in bytes.
   *
   * @param ofGroup of the group's changed keys
   * @param ofLane of the changed keys of all groups on the lane
   * @param ofVectors of the lane's vectors that are not linked yet
   */
  public void measured(long ofGroup, long ofLane, long ofVectors, long now) {
    backlog = Math.max(ofGroup, ofLane) > BACKLOG_BYTES_MAX ? ofGroup : 0;
    pending = Math.max(0, ofVectors - PENDING_BYTES_MAX);
    if (backlog > 0 || pending > 0) {
      isUnderPressure = true;
      exceededAt = now;
    } else {
      isUnderPressure &= now - exceededAt < PRESSURE_NANOS;
    }
  }

  public boolean isUnderPressure() {
    return isUnderPressure;
  }

  /** Whether the next entry must wait. The work of an entry in flight is not known yet. */
  public boolean delays(boolean hasEntryInFlight, long now) {
    return isUnderPressure
        && now - proposedAt < DELAY_NANOS_MAX
        && (hasEntryInFlight || backlog > backlogAtProposal || pending > pendingAtProposal);
  }

  /** Whether a batch should wait for a later entry, because queries wait for a whole one. */
  public boolean defers(int gatheredBytes, int batchBytes) {
    return isUnderPressure
        && gatheredBytes > 0
        && batchBytes > SMALL_BYTES
        && gatheredBytes + batchBytes > ENTRY_BYTES_MAX;
  }

  public void proposed(int bytes, long now) {
    // Each writer also pays for a part of the excess, so that this shrinks.
    long repaid = bytes / 2;
    backlogAtProposal = Math.max(0, backlog - repaid);
    pendingAtProposal = Math.max(0, pending - repaid);
    proposedAt = now;
  }
}
