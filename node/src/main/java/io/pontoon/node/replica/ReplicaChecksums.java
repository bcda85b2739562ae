package io.pontoon.node.replica;

import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.Checksum;
import io.pontoon.node.replica.machine.StateMachine;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Checksums that show whether a group's replicas are identical. The leader requests one in the log;
 * every replica begins to compute it when it applies that entry, and so of the same state. It is
 * computed piece by piece, as the lane has time.
 *
 * <p>A request that comes while the previous checksum is still being computed is skipped: other
 * indexes can be compared. Owned by the replica's lane.
 */
public final class ReplicaChecksums {
  /**
   * How many checksums are kept, so that replicas of different speed have one of the same index.
   */
  static final int KEPT = 4;

  private static final long NOT_YET = Long.MIN_VALUE;

  private final Replica replica;
  private final ReplicaHost host;
  private final long everyMillis;
  private StateMachine machine;
  private final ArrayDeque<Checksum> taken = new ArrayDeque<>(KEPT);
  private List<Checksum> shown = List.of();
  private StateMachine.DigestSource underWay;
  private long index;
  private long askedAt = NOT_YET;

  /** True at first: the state that this replica started with has not been checked. */
  private boolean changed = true;

  private boolean wanted;

  ReplicaChecksums(Replica replica, ReplicaConfig config, ReplicaHost host, StateMachine machine) {
    this.replica = replica;
    this.host = host;
    this.machine = machine;
    this.everyMillis = config.checksumEveryMillis();
  }

  /** Requests a checksum as soon as this replica leads and none is being computed. */
  public void want() {
    wanted = true;
  }

  /** Whether {@link #propose} would request one at a leader. */
  boolean isDue(long now) {
    boolean time = changed && everyMillis > 0 && askedAt != NOT_YET && now - askedAt >= everyMillis;
    return (time || wanted) && !isUnderWay();
  }

  /**
   * A leader's housekeeping: requests a checksum when it is time and the state has changed since
   * the last one.
   */
  void propose(long now, LogPayload.Builder next) {
    if (askedAt == NOT_YET) {
      askedAt = now;
    }
    if (isDue(now)) {
      next.addChecksum();
      askedAt = now;
      wanted = false;
    }
  }

  /** An entry was applied; {@code asks}: it requests the checksum of the state after it. */
  void applied(long entryIndex, boolean asks) {
    if (!asks) {
      changed = true;
      return;
    }
    changed = false;
    askedAt = Math.max(askedAt, machine.stamp());
    if (!isUnderWay()) {
      underWay = machine.digest();
      index = entryIndex;
      host.digesting(replica);
    }
  }

  /** Another state has replaced the one whose checksum may be under way. */
  void installed(StateMachine other) {
    machine = other;
    underWay = null;
    changed = true;
  }

  /** Whether a checksum is being computed, so that {@link #go} must be called. */
  public boolean isUnderWay() {
    return underWay != null && !underWay.abandoned();
  }

  /**
   * Continues for about as long as hashing so many bytes takes; returns the unused part of the
   * budget.
   */
  public long go(long budget) {
    if (!isUnderWay()) {
      underWay = null;
      return budget;
    }
    long left = underWay.go(budget);
    if (underWay.complete()) {
      if (taken.size() == KEPT) {
        taken.removeFirst();
      }
      taken.addLast(new Checksum(index, underWay.digest()));
      shown = List.copyOf(taken);
      underWay = null;
    }
    return left;
  }

  /** The latest checksums, the newest last. */
  public List<Checksum> taken() {
    return shown;
  }
}
