package io.pontoon.router.request;

import io.pontoon.router.audit.PendingCalls;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySlices;
import io.pontoon.router.cluster.reply.ReplyTimes;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.read.Level;
import io.pontoon.router.request.state.CommandTiming;
import io.pontoon.router.request.state.Stopwatch;
import io.pontoon.router.status.CommandExcerpt;
import io.pontoon.router.status.HotKeys;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A command's entry in its client's {@link ReplyQueue}. Pooled: reused when its reply has been
 * written.
 */
public final class PendingReply implements ReplySink, Timing, ReplyConsumer {
  /** A longer reply in an array of its own is written from there, as the socket takes it. */
  private static final int COPIED_MAX = 128 << 10;

  /** A sink for parts that is told when a write is overdue, instead of getting the error reply. */
  public interface Follower extends ReplySink {}

  public PendingReply next;
  ClientContext owner;

  public byte[] reply;
  public int offset;
  public int length;

  /** The bytes that follow {@link #reply} if the reply is in slices; else null. */
  public ReplySlices rest;

  /** The heap that is taken for a long reply. Whoever keeps the reply takes this over. */
  public long takenHeap;

  boolean answered;

  /** Whether it was answered before an earlier one, and so counts as parked. */
  boolean isParked;

  /** Its command's position among all of the client, from 1. */
  long number;

  /** Whether its command went into the client's {@link CommandQueue}. */
  boolean queued;

  /** No reply is written: {@code CLIENT REPLY OFF} or {@code SKIP}. */
  public boolean silent;

  /** Makes of the reply what the client is to see; null when that is the reply itself. */
  public UnaryOperator<byte[]> rendering;

  /** Is given the action that sends a successful reply, and runs it later; null to send at once. */
  public Consumer<Runnable> delay;

  /** The audit records that wait for this reply; null for most commands. */
  PendingCalls audit;

  /** The command's id, for the counters. */
  public int command;

  /** Empty for a command that was refused. */
  public final CommandExcerpt excerpt = new CommandExcerpt();

  /**
   * A part has that of the whole reply. Null while {@link #onlyTimes} says everything, because a
   * second object for each plain command would cost several percent in cache misses.
   */
  CommandTiming timing;

  /** The times of a group's reply, if the command has had just one; else null. */
  ReplyTimes onlyTimes;

  /** That of its loop; null for a part. */
  Stopwatch stopwatch;

  /** Null unless HOTKEYS counts the command. */
  public HotKeys.Sample sample;

  /** When the command arrived, monotonic nanoseconds. */
  public long since;

  /** Commands of the client without a reply then, this one included. */
  int ahead;

  /** Consistency level of a read that groups serve; null for all else. */
  public Level level;

  /** The group that a write goes to; -1 for all else. */
  public int writes;

  /** The reply that this one is a part of, and who puts that together; null for a whole one. */
  private PendingReply whole;

  private ReplySink parts;

  /** Makes it a part of another reply, to be given to {@code sink}. */
  void partOf(ClientContext client, PendingReply another, ReplySink sink) {
    owner = client;
    command = another.command;
    since = another.since;
    timing = another.keep();
    writes = -1;
    whole = another.whole();
    parts = sink;
  }

  /**
   * Whether a command from this one up to {@code later} is in flight outside the client's queue, as
   * a read at {@code ANY} is. This one must have no reply yet.
   */
  public boolean hasUnqueuedBefore(PendingReply later) {
    long end = later.whole().number;
    for (PendingReply each = whole(); each != null && each.number < end; each = each.next) {
      if (!each.answered && !each.queued) {
        return true;
      }
    }
    return false;
  }

  /** Whether its reply is long, and is in slices or fills an array, which then is its own. */
  public boolean isLong() {
    return rest != null || isLong(reply, length);
  }

  static boolean isLong(byte[] array, int length) {
    return length > COPIED_MAX && length == array.length;
  }

  /** The length of the reply, including its {@link #rest}. */
  public int totalLength() {
    return rest == null ? length : length + rest.remaining();
  }

  long heap() {
    return rest == null ? length : rest.heap();
  }

  /** Who gets a part of another reply; null when this is a whole one. */
  public ReplySink parts() {
    return parts;
  }

  /** The reply in the client's queue. */
  public PendingReply whole() {
    return whole == null ? this : whole;
  }

  @Override
  public Timing timing() {
    return this;
  }

  @Override
  public CommandTiming keep() {
    if (timing == null) {
      timing = filled(new CommandTiming(stopwatch));
    }
    return timing;
  }

  /** Returns {@code into}, with all that is known of a command without a timing of its own. */
  CommandTiming filled(CommandTiming into) {
    into.begin(since);
    if (onlyTimes != null) {
      into.replied(onlyTimes);
    }
    return into;
  }

  @Override
  public void replied(ReplyTimes times) {
    if (timing == null && onlyTimes == null && !times.hasCalls()) {
      onlyTimes = times;
    } else {
      keep().replied(times);
    }
  }

  @Override
  public void waits(Wait reason) {
    keep().waits(reason);
  }

  @Override
  public void restarts(Wait reason) {
    keep().restarts(reason);
  }

  @Override
  public void execute(Runnable work) {
    keep().execute(work);
  }

  @Override
  public void executed(long nanos) {
    keep().executed(nanos);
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
  public ReplyConsumer consumer() {
    return parts == null ? this : parts.consumer();
  }

  @Override
  public int copies(boolean isString) {
    if (owner == null) {
      return 1; // The command has been answered with an error, and its late reply is of no use.
    }
    return rendering != null || owner.transport().rewritesReplies()
        ? LargeLimits.COPIES
        : owner.state().trace ? 2 : 1;
  }

  @Override
  public boolean isReady() {
    return owner == null || owner.isClosed() || owner.replies().isNext(this);
  }

  @Override
  public boolean isBehind() {
    return owner != null && !owner.isClosed() && owner.transport().unsentBytes() > 0;
  }

  /** Its wait for the router's heap says nothing about the load on the groups. */
  @Override
  public void onAnnounced(int bytes) {
    if (owner != null) {
      owner.admission().deferred();
    }
  }

  @Override
  public boolean takesSlices() {
    return delay == null && copies(false) == 1;
  }

  @Override
  public void continueWith(ReplySlices slices) {
    rest = slices;
  }

  @Override
  public boolean isForClient() {
    return parts == null || parts.isForClient();
  }
}
