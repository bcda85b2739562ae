package io.pontoon.node.replica;

import io.pontoon.node.replica.batch.LogPayload;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the periods of log time in which no router could reach the group, because it had no leader
 * or the cluster's clock jumped. Sessions and late replies expire by log time, and a router must
 * not lose them through an outage that it did not cause. Owned by the replica's lane.
 */
@NullMarked
final class Outages {
  /**
   * The shortest outage that is logged. The timeouts that an outage affects are all much longer.
   */
  private static final long MILLIS_MIN = 500;

  private long term = -1;
  private long proposedStamp;
  private long proposedAt;

  /**
   * Called for each entry that the leader proposes. If an outage precedes the entry, adds a section
   * that records it and returns true.
   *
   * @param applied the timestamp of the last applied entry
   * @param stamp the timestamp of the new entry
   * @param now the monotonic clock, ns
   */
  boolean propose(long ofTerm, long applied, long stamp, long now, LogPayload.Builder entry) {
    long served = ofTerm == term ? (now - proposedAt) / 1_000_000 : 0;
    long previous = ofTerm == term ? Math.max(applied, proposedStamp) : applied;
    term = ofTerm;
    proposedStamp = stamp;
    proposedAt = now;
    boolean isOutage = previous > 0 && stamp - previous - served >= MILLIS_MIN;
    if (isOutage) {
      entry.addOutage(served);
    }
    return isOutage;
  }
}
