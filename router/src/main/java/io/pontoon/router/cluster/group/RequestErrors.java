package io.pontoon.router.cluster.group;

import io.pontoon.common.command.Predecessor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.CommandTrace;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ScriptAsRead;
import java.util.function.Supplier;

/**
 * Ends batches that a group has refused for good or not replied to in time: each client gets an
 * error that tells whether its command may have been executed.
 */
final class RequestErrors {
  private final int group;
  private final LeaderCache leaderCache;
  private final GroupQueue groupQueue;
  private final RouteMeters meters;
  private final Supplier<String> outcomeKey;

  RequestErrors(
      int group,
      LeaderCache leaderCache,
      GroupQueue groupQueue,
      RouteMeters meters,
      Supplier<String> outcomeKey) {
    this.outcomeKey = outcomeKey;
    this.group = group;
    this.leaderCache = leaderCache;
    this.groupQueue = groupQueue;
    this.meters = meters;
  }

  /** The deadline has passed and nothing of the batch was done. */
  void late(Batch batch) {
    fail(batch, batch.busy ? Failure.busy(group) : down());
  }

  /**
   * No reply has come to what is in flight. Ends the oldest plain reads when other nodes have not
   * replied to them either.
   */
  void silent() {
    Batch oldest = groupQueue.oldestRead();
    if (oldest != null && ++oldest.silences >= ClientSettings.SILENCES_MAX) {
      groupQueue.leaves(groupQueue.reads, groupQueue.reads.find(oldest.serial));
      late(oldest);
      groupQueue.recycle(oldest);
    }
  }

  /** Ends the plain reads whose deadline has passed. */
  void expireReads(long now) {
    groupQueue.sealLate(now);
    for (int i = 0; i < groupQueue.reads.size(); ) {
      Batch batch = groupQueue.reads.get(i);
      if (now < batch.deadline) {
        i++; // its deadline may be later than those behind it: some of its reads got replies
        continue;
      }
      groupQueue.leaves(groupQueue.reads, i);
      late(batch);
      groupQueue.recycle(batch);
    }
  }

  /** The deadline has passed while a slot was on its way; nothing was done. */
  void late(MovedCommand command) {
    command
        .sink()
        .onError(
            Failure.of(
                "CLUSTERDOWN The cluster is down: a slot of group "
                    + group
                    + " did not finish migrating within the deadline; not executed"));
  }

  /** The batch is too large for the group, which has executed nothing of it. */
  void tooBig(Batch batch, int at) {
    if (batch.ordered) {
      groupQueue.takeBackOrdered(at);
      fail(batch, Failure.of("ERR the command is larger than one entry of the log may be"));
      groupQueue.expire(batch);
    } else {
      groupQueue.leaves(groupQueue.reads, at);
      fail(batch, Failure.LONG_READ);
      groupQueue.recycle(batch);
    }
  }

  /**
   * The disks of the group's leader or of most of its replicas are full. Fails the batch's writes.
   * Its reads are sent again as plain reads, unless a write is in front of them.
   *
   * @return false, and nothing is done, when the batch may have been executed before, or has
   *     expired: CLIENT OUTCOME would take an empty batch with its number for the executed write
   */
  boolean diskFull(Batch batch, int at, long now) {
    if (!batch.ordered || batch.expired || !batch.surelyNotDone()) {
      return false;
    }
    groupQueue.takeBackOrdered(at);
    failWrites(batch, groupQueue.isEmptyBefore(at), now);
    groupQueue.expire(batch);
    return true;
  }

  private void failWrites(Batch batch, boolean first, long now) {
    Failure failure = diskFull();
    meters.settled().add(batch.count());
    Args args = new Args();
    int at = 0;
    boolean isContinuation = false;
    for (int i = 0; i < batch.count(); i++) {
      int id = CommandCodec.id(batch.bytes(), at);
      int flags = CommandCodec.flags(batch.bytes(), at);
      boolean follows = (CommandCodec.runFlags(batch.bytes(), at) & CommandCodec.NO_WAIT) != 0;
      isContinuation = id == Predecessor.ROW.id() || (isContinuation && follows);
      at = CommandCodec.readArgs(batch.bytes(), at, batch.length(), args);
      if (isContinuation) {
        batch.sink(i).onMoved(); // A plain read could pass a predecessor that was refused.
        continue;
      }
      int plain = flags & ~CommandCodec.ORDERED_READ;
      boolean isScript = id == ScriptAsRead.WRITE_ID;
      int readId = isScript ? ScriptAsRead.READ_ID : id;
      ReplySink sink = isScript ? new ScriptAsRead(batch.sink(i), failure) : batch.sink(i);
      if ((plain == flags && !isScript)
          || !first
          || !groupQueue.add(readId, plain, false, null, args, sink, now, batch.deadline)) {
        batch.sink(i).onError(failure);
      }
    }
  }

  void fail(Batch batch, Failure failure) {
    if (batch.expired && !batch.followed) {
      return;
    }
    meters.settled().add(batch.expired ? 0 : batch.count());
    for (int i = 0; i < batch.count(); i++) {
      if (batch.sink(i) != null) {
        batch.sink(i).onError(failure);
      }
    }
  }

  /** An expired batch is dropped: tells those who follow its writes that no reply will come. */
  void lost(Batch batch, long session, long known) {
    for (int i = 0; batch.followed && i < batch.count(); i++) {
      if (batch.sink(i) != null) {
        CommandTrace trace = new CommandTrace(session, batch.seq, i, known, 0, false);
        Failure unknown =
            new OutcomeToken.OfCommand(false, group, trace).error(outcomeKey.get(), unknownText());
        batch.sink(i).onError(batch.surelyNotDone() ? down() : unknown);
      }
    }
  }

  /**
   * The batch's writes may have been executed; its reads only got no reply. Returns whether a
   * client may ask for a write.
   *
   * @param session with the group
   * @param known the index of its log when the session began
   */
  boolean unknown(Batch batch, long session, long known) {
    meters.settled().add(batch.count());
    boolean asked = false;
    Args args = new Args();
    int at = 0;
    for (int i = 0; i < batch.count(); i++) {
      int flags = CommandCodec.flags(batch.bytes(), at);
      boolean read = (flags & CommandCodec.ORDERED_READ) != 0;
      boolean isMarker = CommandCodec.id(batch.bytes(), at) == Predecessor.ROW.id();
      at = CommandCodec.readArgs(batch.bytes(), at, batch.length(), args);
      if (!read && !isMarker) {
        meters.indeterminate().increment();
      }
      asked |= !read && batch.sink(i).isForClient();
      CommandTrace trace = new CommandTrace(session, batch.seq, i, known, 0, false);
      boolean resp3 = (flags & CommandCodec.RESP3) != 0;
      ReplySink sink = batch.sink(i);
      if (read) {
        sink.onError(down());
        batch.follow(i, null);
      } else {
        Failure error =
            new OutcomeToken.OfCommand(resp3, group, trace).error(outcomeKey.get(), unknownText());
        batch.follow(i, sink.onOverdue(error));
      }
    }
    return asked;
  }

  private Failure down() {
    return Failure.of(
        leaderCache.leader() == 0
            ? "CLUSTERDOWN The cluster is down: no leader for group "
                + group
                + " within the deadline; not executed"
            : "CLUSTERDOWN The cluster is down: group "
                + group
                + " did not answer within the deadline; not executed");
  }

  private String unknownText() {
    return "group "
        + group
        + " did not confirm within the deadline; the write may or may not be executed, now or"
        + " later";
  }

  private Failure diskFull() {
    return Failure.of(
        "MISCONF Errors writing to the log of group "
            + group
            + ": No space left on device; not executed");
  }
}
