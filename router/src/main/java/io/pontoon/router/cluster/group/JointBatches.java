package io.pontoon.router.cluster.group;

import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The batches of one link that were sent in joint rounds. The lane may have refused such a round as
 * a whole. So until its decision is known, no batch is resent alone: it could be executed without
 * the earlier commands of its run.
 */
@NullMarked
public final class JointBatches {
  /**
   * If the lane has neither accepted nor refused a round after this long, not counting pauses that
   * it has announced, it counts as stalled. The batches are then resent as after any other fault.
   */
  static final long DECISION_NANOS = 500_000_000;

  private final GroupQueue queue;
  private final BatchQueue ordered;
  private final RouteMeters meters;

  JointBatches(GroupQueue queue, RouteMeters meters) {
    this.queue = queue;
    this.ordered = queue.ordered;
    this.meters = meters;
  }

  /** Closes the open batch, and returns how many batches the next round has for this group. */
  public int seal() {
    return queue.sealOrdered();
  }

  /** Whether a batch of this round still waits for the lane's decision. */
  public boolean awaits(long round, long now) {
    for (int i = 0; i < ordered.size(); i++) {
      if (ordered.get(i).jointRound == round && now - ordered.get(i).decideBy < 0) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether an empty batch is still unanswered. Such a batch belongs to a refused round. The cause
   * may be an expired router session, which a later reservation would not detect.
   */
  boolean hasEmptyBatch() {
    for (int i = 0; i < ordered.size(); i++) {
      if (ordered.get(i).count() == 0) {
        return true;
      }
    }
    return false;
  }

  /** Whether a batch that is due to be resent must wait for the lane's decision. */
  boolean holdsBack(long now) {
    for (int i = ordered.inFlight; i < ordered.size(); i++) {
      Batch batch = ordered.get(i);
      if (batch.jointRound != 0 && now - batch.decideBy < 0) {
        return true;
      }
    }
    return false;
  }

  void connectionLost(int node) {
    for (int i = 0; i < ordered.size(); i++) {
      if (ordered.get(i).node == node) {
        ordered.get(i).jointRound = 0;
      }
    }
  }

  /**
   * Called when the lane has dropped the round. Its batches are resent empty, so that the session
   * has no gap, and the sinks of their commands are added to {@code notTried}.
   */
  public void refused(long round, List<ReplySink> notTried) {
    for (int i = 0; i < ordered.size(); i++) {
      Batch batch = ordered.get(i);
      if (batch.jointRound != round) {
        continue;
      }
      batch.jointRound = 0;
      batch.refused(1, ReplyBatch.Status.NOT_LEADER);
      queue.takeBackOrdered(i);
      if (!batch.expired && batch.surelyNotDone()) {
        for (int command = 0; command < batch.count(); command++) {
          notTried.add(batch.sink(command));
        }
        meters.settled().add(batch.count());
        queue.expire(batch);
      }
    }
  }
}
