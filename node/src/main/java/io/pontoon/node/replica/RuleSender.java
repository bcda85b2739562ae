package io.pontoon.node.replica;

import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.migration.RuleReply;
import io.pontoon.node.migration.RuleStep;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Sends one transfer of a rule change to its destination's leader, one piece at a time. */
@NullMarked
final class RuleSender {
  private static final int PIECE_BYTES = 128 << 10;
  private static final long RESEND_NANOS = 100_000_000;

  private final long number;
  private final int source;
  private final long attempt;
  private final byte[] transfer;
  private int index;
  private boolean complete;

  /** The node that is assumed to lead the destination; 0 to try the next replica. */
  private int node;

  private int tried;
  private boolean sendsNow = true;
  private boolean followedHint;
  private boolean replied;
  private long sentAt;

  RuleSender(long number, int source, long attempt, byte[] transfer) {
    this.number = number;
    this.source = source;
    this.attempt = attempt;
    this.transfer = transfer;
  }

  /** Whether the destination's log has the entire transfer. */
  boolean isComplete() {
    return complete;
  }

  /** Sends the current piece if it is new or its reply is overdue. */
  void send(ReplicaHost host, GroupInfo destination, long now) {
    if (complete || (!sendsNow && now - sentAt < RESEND_NANOS)) {
      return;
    }
    if (node == 0 || !replied) {
      node = destination.replicas().get(tried++ % destination.replicas().size()).node();
    }
    followedHint &= sendsNow;
    sendsNow = false;
    replied = false;
    sentAt = now;
    int from = index * PIECE_BYTES;
    int end = Math.min(transfer.length, from + PIECE_BYTES);
    byte[] bytes = Arrays.copyOfRange(transfer, from, end);
    if (node != GroupInfo.ReplicaInfo.NOWHERE) {
      host.sendRulePiece(
          node,
          destination.id(),
          new RuleStep.Piece(number, source, attempt, index, end == transfer.length, bytes));
    }
  }

  void onReply(int from, RuleReply reply) {
    complete |= reply.complete();
    if (reply.attempt() == attempt && reply.next() > index) {
      index = reply.next();
      sendsNow = true;
    }
    if (from == node) {
      // Follow a leader hint immediately, unless the previous reply was a hint too. Two outdated
      // nodes may name each other as the leader, which would cause a busy loop.
      boolean isHint = reply.leader() != from && reply.leader() != 0;
      sendsNow |= isHint && !followedHint;
      followedHint = isHint;
      node = reply.leader();
      replied = true;
    }
  }
}
