package io.pontoon.router.cluster.group;

import io.pontoon.common.protocol.ReadTerms;
import io.pontoon.common.protocol.ReplyBatch.Status;

/** Reads with the same terms, sent to one replica or, if hedged, to two. */
final class ReadBatch {
  final Batch commands = new Batch();

  ReadTerms.Mode mode;
  long atLeast;
  int maxLagMillis;

  /** Bit set of the replicas, by place, that were tried. */
  long passed;

  /** When the batch was sent to the first and to the second replica, monotonic nanoseconds. */
  long firstSentAt;

  long secondSentAt;
  int firstNode;
  int secondNode;

  /** Numbers of these two transmissions. */
  private int firstSent;

  private int secondSent;

  /** Earliest time of the next transmission. */
  long notBefore;

  /** Whether it holds one read that may wait at its replica, and so is never hedged. */
  boolean isAlone;

  /** The node to try first; 0 for none. */
  int preferred;

  /** The last refusal, for the error at the deadline. */
  Status refusal;

  void open(ReadTerms.Mode wanted, long serial, long now, long deadline, long epoch) {
    commands.open(serial, false, now, deadline, epoch);
    mode = wanted;
    atLeast = 0;
    maxLagMillis = ReadTerms.NO_BOUND;
    passed = 0;
    notBefore = Long.MIN_VALUE;
    refusal = null;
    isAlone = false;
    preferred = 0;
    unasked();
  }

  /** Tightens the terms: the batch must meet those of each of its commands. */
  void demand(long index, int lagMillis) {
    atLeast = Math.max(atLeast, index);
    if (lagMillis != ReadTerms.NO_BOUND) {
      maxLagMillis =
          maxLagMillis == ReadTerms.NO_BOUND ? lagMillis : Math.min(maxLagMillis, lagMillis);
    }
  }

  /** No reply is expected from any replica. */
  void unasked() {
    firstNode = 0;
    secondNode = 0;
  }

  boolean isAsked() {
    return firstNode != 0 || secondNode != 0;
  }

  boolean isHedged() {
    return firstNode != 0 && secondNode != 0;
  }

  void asked(int node, long now) {
    if (firstNode == 0) {
      firstNode = node;
      firstSentAt = now;
      firstSent = commands.transmission;
    } else {
      secondNode = node;
      secondSentAt = now;
      secondSent = commands.transmission;
    }
  }

  /**
   * When this transmission was sent to the node, or a moment before. A node that was given up may
   * still reply, and the age of its state counts from the request.
   */
  long sentAt(int node, int transmission) {
    if (node == secondNode && transmission == secondSent) {
      return secondSentAt;
    }
    return node == firstNode && transmission == firstSent ? firstSentAt : commands.opened;
  }

  /** No reply will come from this node. */
  void gone(int node) {
    if (secondNode == node) {
      secondNode = 0;
    } else if (firstNode == node) {
      firstNode = secondNode;
      firstSentAt = secondSentAt;
      firstSent = secondSent;
      secondNode = 0;
    }
  }

  long word() {
    return new ReadTerms(mode, atLeast, maxLagMillis).word();
  }
}
