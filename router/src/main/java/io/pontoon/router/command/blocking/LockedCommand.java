package io.pontoon.router.command.blocking;

import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.request.RouterLoop;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Gives a command that waits for a transaction's locks the result of its {@link GroupWait}. */
@NullMarked
final class LockedCommand implements GroupWait.Owner {
  private final RouterLoop loop;
  private final ClusterClient cluster;
  private final int group;
  private final MovedCommand command;
  private final boolean resp3;
  private final GroupWait wait;

  /**
   * The command's original sink, or the sink that takes over the result once the deadline has
   * passed.
   */
  private ReplySink sink;

  private boolean isOverdue;

  /** Whether the command's deadline has passed, and no sink waits for its result any more. */
  private boolean isDropped;

  /** Whether the command is a transaction's part, whose other parts may hold keys meanwhile. */
  private final boolean isPart;

  private long deadline;

  /** Whether the part has been withdrawn, so that its transaction begins again. */
  private boolean yields;

  LockedCommand(RouterLoop loop, LateCommands late, int group, long id, MovedCommand command) {
    this.isPart = late.isPart(command);
    this.deadline = command.deadline();
    this.cluster = loop.clusterClient();
    this.loop = loop;
    this.group = group;
    this.command = command;
    this.resp3 = (command.flags() & CommandCodec.RESP3) != 0;
    this.sink = command.sink();
    this.wait = new GroupWait(loop, late, id, resp3, GroupWait.Effect.LASTING, null, this);
    wait.blockedAt(group);
  }

  long id() {
    return wait.id();
  }

  long deadline() {
    return deadline;
  }

  int group() {
    return group;
  }

  /**
   * A part does not wait on: the clients that wait for its transaction's keys in other groups would
   * not learn of the copy.
   */
  @Override
  public void waitsForCopy() {
    cluster.copies().note(loop.now());
    deadline = cluster.copies().extend(deadline);
    if (isPart && !yields) {
      yields = true;
      wait.end();
    }
  }

  /** Called when the deadline has passed. */
  void giveUp() {
    wait.end();
  }

  @Override
  public void finished(byte[] from, int offset, int length) {
    Signal signal = Signal.of(from, offset, length);
    if (signal instanceof Signal.Resend) {
      forgotten();
      return;
    }
    leaveLink();
    sink.timing().replied(cluster.replySource().lateTimes(loop.clockNow()));
    if (!(signal instanceof Signal.Moved)) {
      sink.onReply(from, offset, length);
    } else if (!isOverdue) {
      cluster.reroute(command, loop.now());
    } else {
      sink.onMoved();
    }
  }

  @Override
  public ReplyConsumer consumer() {
    return sink.consumer();
  }

  @Override
  public void ended() {
    leaveLink();
    if (yields && !isOverdue) {
      byte[] refusal = Refusal.LOCKED.reply();
      sink.onReply(refusal, 0, refusal.length);
      return;
    }
    sink.onError(
        Failure.of(
            "BUSY a transaction holds keys of group "
                + group
                + " for longer than the deadline; not executed"));
  }

  @Override
  public void forgotten() {
    leaveLink();
    Failure error =
        unknown(
            null,
            "group "
                + group
                + " no longer has a record of the command, which waited for a transaction; it"
                + " may or may not be executed");
    ReplySink follower = sink.onOverdue(error);
    if (follower != null) {
      follower.onError(error);
    }
  }

  @Override
  public void failed(Failure cause) {
    String text =
        "the command has waited for a transaction in group "
            + group
            + ", which does not answer; it may or may not be executed, now or later";
    isOverdue = true;
    ReplySink follower = sink.onOverdue(unknown(cause.token(), text));
    if (follower == null) {
      isDropped = true;
      wait.close();
      leaveLink();
    } else {
      sink = follower;
    }
  }

  @Override
  public boolean follows() {
    return true;
  }

  @Override
  public boolean isForClient() {
    return !isDropped && sink.isForClient();
  }

  private Failure unknown(@Nullable OutcomeToken sent, String text) {
    return OutcomeToken.ofWaiting(sent, group, resp3, id(), true).error(cluster.outcomeKey(), text);
  }

  private void leaveLink() {
    if (!isOverdue) { // Another part's reply may have reset the timing's wait reason.
      sink.timing().waits(Timing.Wait.LOCK);
    }
    GroupLink link = cluster.link(group);
    if (link != null) {
      link.waitEnded();
    }
  }
}
