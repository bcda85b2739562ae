package io.pontoon.router.cluster.group;

import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The batches that one group's link has sent in joint rounds. A joint round is one message with
 * both key reservations and commands, which the receiving lane accepts or refuses as a whole. No
 * batch is resent until the lane's decision is known. A batch that was resent alone could be
 * executed without the earlier commands of its run.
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
   * Whether an empty batch is still unanswered. A batch is emptied when its joint round is refused.
   * The refusal may mean that the router's session has expired, and a later reservation would not
   * detect that.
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
   * Called when the lane has refused a joint round. The round's batches are resent without their
   * commands, so that the session's sequence numbers have no gap. The sinks of the removed commands
   * are added to {@code notTried}.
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
