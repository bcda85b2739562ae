package io.pontoon.node.lane.replicas;

import io.pontoon.node.lane.capacity.BufferBudget;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.batch.Allowance;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a lane's replicas within the node's {@link BufferBudget}. When more than half of the budget
 * is used, replicas that exceed their share drop log tails and buffers. When all of it is used, the
 * batches for those replicas are refused, and routers send them again. Owned by the lane's thread.
 */
@NullMarked
public final class LaneBuffers {
  /**
   * Changes below 1/n of the budget are reported at the next tick, so that lanes do not contend.
   */
  private static final int REPORTED_PART = 1024;

  private final BufferBudget budget;
  private final LaneReplicas replicas;

  /** The bytes last counted for each group's replica. */
  private long[] transientOf = new long[16];

  private long[] stateOf = new long[16];
  private long[] uploadsOf = new long[16];

  /** Changes that have not been reported to the budget yet. */
  private long moreTransient;

  private long moreState;
  private long moreUploads;

  public LaneBuffers(BufferBudget budget, LaneReplicas replicas) {
    this.budget = budget;
    this.replicas = replicas;
  }

  public void add(Replica replica) {
    if (replica.group() >= transientOf.length) {
      transientOf = Arrays.copyOf(transientOf, replica.group() * 2);
      stateOf = Arrays.copyOf(stateOf, transientOf.length);
      uploadsOf = Arrays.copyOf(uploadsOf, transientOf.length);
    }
    budget.addReplicas(1);
    count(replica);
  }

  public void remove(Replica replica) {
    budget.addReplicas(-1);
    count(replica.group(), 0, 0, 0);
  }

  /**
   * Updates a replica's count after its work in this cycle. Its state machine is asked only if it
   * {@linkplain Replica#takeMayHaveGrown may have grown}.
   */
  public void settle(Replica replica, boolean mayHaveGrown) {
    int group = replica.group();
    if (mayHaveGrown) {
      count(replica);
    } else {
      count(group, replica.heap().transientBytes(), stateOf[group], uploadsOf[group]);
    }
    if (isTight() && transientOf[replica.group()] > keptBytes()) {
      shrinkLog(replica);
      count(replica);
    }
  }

  /**
   * Runs the periodic work. Reusable buffers are freed only here, because a busy replica would
   * regrow them in every cycle.
   */
  public void tick(long now, long wallMillis) {
    report();
    for (int i = 0; i < replicas.size() && isTight(); i++) {
      Replica replica = replicas.at(i);
      if (transientOf[replica.group()] > keptBytes()) {
        replica.time(now, wallMillis);
        shrinkLog(replica);
        replica.heap().shrinkBuffers();
        count(replica);
      }
    }
  }

  /**
   * Shrinks a replica's in-memory log. Entries that a follower still lacks are dropped last,
   * because they must then be read from disk.
   */
  private void shrinkLog(Replica replica) {
    replica.heap().shrinkLog(keptBytes() / 2, used() < budget.transientLimit() / 4 * 3);
  }

  private long used() {
    return budget.transientBytes() + moreTransient;
  }

  private boolean isTight() {
    return used() > budget.transientLimit() / 2;
  }

  /**
   * The bytes of transient buffers that each replica may always keep: a quarter of its share. That
   * leaves room in the node's budget even if replicated state is at its maximum.
   */
  private long keptBytes() {
    return budget.share() / 4;
  }

  /**
   * Returns whether a replica may take a batch, and counts the batch if so. A batch of any size is
   * admitted while the budget is not tight. A replica that stays within half of its share is always
   * admitted. Otherwise groups without a majority could fill the budget and starve the other
   * groups.
   */
  public boolean admits(Replica replica, int bytes) {
    int group = replica.group();
    boolean admitted =
        used() + bytes <= budget.transientLimit()
            || !isTight()
            || transientOf[group] + bytes <= budget.share() / 2;
    if (admitted) {
      count(group, transientOf[group] + bytes, stateOf[group], uploadsOf[group]);
    }
    return admitted;
  }

  /** Whether a follower may take more entries while {@code waitingBytes} wait for the WAL. */
  public boolean admitsEntries(long bytes, long waitingBytes) {
    return waitingBytes <= 0 || waitingBytes + bytes <= budget.limit() / 4;
  }

  /** {@code uploadsMax} limits the uploads of the entire node. */
  public Allowance allowance(Replica replica, long uploadsMax) {
    int group = replica.group();
    boolean crowds = budget.isFullOfState() && stateOf[group] > budget.share();
    long ofOthers = budget.uploadBytes() + moreUploads - uploadsOf[group];
    if (!crowds && ofOthers <= 0) {
      return Allowance.UNLIMITED;
    }
    return new Allowance(
        crowds ? budget.share() : Long.MAX_VALUE, uploadsMax - Math.max(0, ofOthers));
  }

  private void count(Replica replica) {
    replica.heap().measureMachine();
    count(
        replica.group(),
        replica.heap().transientBytes(),
        replica.machine().heapBytes(),
        replica.machine().uploadedBytes());
  }

  private void count(int group, long transientBytes, long stateBytes, long uploadBytes) {
    moreTransient += transientBytes - transientOf[group];
    moreState += stateBytes - stateOf[group];
    moreUploads += uploadBytes - uploadsOf[group];
    transientOf[group] = transientBytes;
    stateOf[group] = stateBytes;
    uploadsOf[group] = uploadBytes;
    if (Math.abs(moreTransient) + Math.abs(moreState) + Math.abs(moreUploads)
        > budget.limit() / REPORTED_PART) {
      report();
    }
  }

  private void report() {
    budget.add(moreTransient, moreState, moreUploads);
    moreTransient = 0;
    moreState = 0;
    moreUploads = 0;
  }
}
