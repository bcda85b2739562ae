package io.pontoon.router.client;

import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.command.CommandExcerpt;
import io.pontoon.router.read.Level;
import java.util.function.UnaryOperator;

/**
 * A command's entry in its client's {@link ReplyQueue}. Pooled: reused when its reply has been
 * written.
 */
final class PendingReply implements ReplySink {
  /** A sink for parts that is told when a write is overdue, instead of getting the error reply. */
  interface Follower extends ReplySink {}

  PendingReply next;
  ClientContext owner;

  byte[] reply;
  int offset;
  int length;
  boolean answered;

  /** No reply is written: {@code CLIENT REPLY OFF} or {@code SKIP}. */
  boolean silent;

  /** Makes of the reply what the client is to see; null when that is the reply itself. */
  UnaryOperator<byte[]> rendering;

  /** The command's id, for the counters. */
  int command;

  /** Empty for a command that was refused. */
  final CommandExcerpt excerpt = new CommandExcerpt();

  /** When the command arrived, monotonic nanoseconds. */
  long since;

  /** Commands of the client without a reply then, this one included. */
  int ahead;

  /** Consistency level of a read that groups serve; null for all else. */
  Level level;

  /** The group that a write goes to; -1 for all else. */
  int writes;

  /** The reply that this one is a part of, and who puts that together; null for a whole one. */
  private PendingReply whole;

  private ReplySink parts;

  /** Makes it a part of another reply, to be given to {@code sink}. */
  void partOf(ClientContext client, PendingReply another, ReplySink sink) {
    owner = client;
    command = another.command;
    since = another.since;
    writes = -1;
    whole = another;
    parts = sink;
  }

  /** Who gets a part of another reply; null when this is a whole one. */
  ReplySink parts() {
    return parts;
  }

  /** The reply in the client's queue. */
  PendingReply whole() {
    return whole == null ? this : whole;
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    owner.answer(this, from, offset, length);
  }

  @Override
  public void onError(Failure failure) {
    owner.answerError(this, failure.text());
  }

  @Override
  public ReplySink onOverdue(Failure failure) {
    if (!(parts instanceof Follower follower)) {
      return ReplySink.super.onOverdue(failure);
    }
    owner.settle(this);
    return follower.onOverdue(failure);
  }

  @Override
  public boolean isForClient() {
    return parts == null || parts.isForClient();
  }
}
