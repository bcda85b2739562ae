package io.pontoon.router.pipeline;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ParkedBytes;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplySlices;
import io.pontoon.router.cluster.reply.ReplySource;
import io.pontoon.router.cluster.reply.Timing;
import io.pontoon.router.request.Request;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.scatter.MarkedParts;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Pipelined reads that are sent to all their leaders in parallel. The router checks afterwards that
 * the replies respect the order of the reads.
 *
 * <p>If a read's keys have not changed since before the run was sent, the read takes effect at the
 * moment of sending. That moment precedes all later reads. If a read's keys have changed, each
 * later read must be shown to be at least as recent. That holds if both reads were in the same
 * batch, or in the same cycle of the same lane. The run ends at the first read for which this
 * cannot be shown, and the remaining reads are repeated.
 *
 * <p>A run that is continued has one such object for each part. A part delivers its replies after
 * the part before it. Behind a change, it must have read the same group at no earlier log index, or
 * the same lane in no earlier cycle.
 */
@NullMarked
final class ReadRun {
  /**
   * The size of the largest reply that is held back to share a socket write. Copying a larger reply
   * costs more than a separate write.
   */
  private static final int HELD_BYTES_MAX = 1024;

  /** A run ends once the nodes hold so many bytes for it, since its client may never read them. */
  private static final int ANNOUNCED_BYTES_MAX = 512 << 10;

  /** While parts keep being repeated, up to so many runs in a row are not continued. */
  private static final int PAUSED_RUNS_MAX = 32;

  private final Pipeline pipeline;
  private final HeldReads held;
  private final Run run;
  private final Read[] reads;
  private int awaited;

  /** The part before this one, until that has delivered all that it can. */
  private @Nullable ReadRun previous;

  private @Nullable ReadRun next;

  /** The log index that earlier parts have seen since a change; -1 if they have seen none. */
  private long earlierIndex = -1;

  /** The same, including the reads of this part. */
  private long latestIndex = -1;

  private boolean isHolding = true;
  private long announcedBytes;

  /**
   * Executes the reads that need linked keys. Null unless some read may need such keys, and can get
   * them without a plan.
   */
  private @Nullable LinkedReads linked;

  /**
   * Whether the pipeline keeps its limit on the reads in one run. The limit normally shrinks when a
   * run ends early, but not if the cause will not recur.
   */
  private boolean keepsLimit;

  /**
   * The number of replies that have been delivered to the client, and the number that may be
   * delivered.
   */
  private int delivered;

  private int valid;

  /** Whether the run ends within this part or at its end, so that later parts are repeated. */
  private boolean isCut;

  /** Whether the keys of an already delivered read may have changed after the run was sent. */
  private boolean isBehindChange;

  /**
   * The group that has served all reads since the first read with changed keys; 0 if several groups
   * have.
   */
  private int changedGroup;

  /**
   * The moment (see {@code GroupReply.moment}) that all reads since the first read with changed
   * keys have in common; 0 if there is none.
   */
  private long changedMoment;

  /** The latest moment of any read since the first read with changed keys. */
  private long latestMoment;

  /** The lane that has served all those reads from its current state; 0 if there is none. */
  private long changedLane;

  private enum State {
    AWAITED,
    UNCHANGED,
    /**
     * The read's keys may have changed since the run was sent. It was executed together with the
     * other reads of its batch.
     */
    CHANGED,
    /** The read has failed. An error shows no data, so it does not constrain the later reads. */
    FAILED,
    /** The read was resent by itself, because of a lock, a reservation or a slot move. */
    LATE,
    /** The read needs linked keys, which could not be read as one snapshot. */
    UNRESOLVED
  }

  ReadRun(Run run, HeldReads held) {
    this(run, run.steps(), held);
  }

  private ReadRun(Run run, List<Step> steps, HeldReads held) {
    int count = steps.size();
    this.pipeline = run.pipeline;
    this.held = held;
    this.run = run;
    this.reads = new Read[count];
    this.awaited = count;
    this.valid = count;
    for (int i = 0; i < count; i++) {
      reads[i] = new Read(steps.get(i), i);
    }
  }

  /** Creates the part after this one, which must still await a reply. */
  ReadRun next(Step[] steps) {
    ReadRun later = new ReadRun(run, List.of(steps), held);
    later.previous = this;
    next = later;
    return later;
  }

  void send(FanOut fanOut) {
    for (Read read : reads) {
      Request request = read.step.request;
      // Not for a client with CLIENT TRACKING, which would get invalidations for linked keys that
      // it has never named.
      if (linked == null
          && read.step.is(StepTrait.REACHES_LINKS)
          && pipeline.client.tracking() == null) {
        linked = new LinkedReads(pipeline.client.clusterClient());
      }
      if (read.step.group == Step.SEVERAL) {
        read.parts = new MarkedParts(request.session(), request.session()::read);
        fanOut.split(request.spec(), request.args(), read.parts, read);
        continue;
      }
      String refused =
          request.session().read(read.step.group, request.spec(), request.args(), read);
      if (refused != null) {
        read.onError(Failure.of(refused));
      }
    }
  }

  private void arrived(Read read, State state, byte[] from, int offset, int length) {
    ReplySource source = pipeline.client.clusterClient().replySource();
    read.index = source.isNow() && source.group() == read.step.group ? source.index() : -1;
    boolean isCurrent = read.index >= 0 && read.moment != 0;
    read.lane =
        isCurrent
            ? pipeline.client.clusterClient().nodes().laneOf(source.node(), source.group())
            : 0;
    if (!read.step.is(StepTrait.REACHES_LINKS)
        || !(Signal.of(from, offset, length) instanceof Signal.NeedsOtherKeys refusal)) {
      completed(read, state, from, offset, length);
    } else if (linked == null || read.place >= valid) {
      completed(read, State.UNRESOLVED, NONE, 0, 0);
    } else {
      read.isLinked = true;
      read.moment = 0;
      byte[] links = state == State.UNCHANGED ? refusal.links() : null;
      linked.run(read.step.request, links, new Resolved(read));
    }
  }

  private void completed(Read read, State state, byte[] from, int offset, int length) {
    if (isHolding && (awaited == 1 || length > HELD_BYTES_MAX)) {
      release();
    } else if (isHolding && awaited == reads.length) {
      held.add(this);
    }
    read.state = state;
    if (!isHolding && isNext(read)) {
      deliver(read, from, offset, length);
      release();
    } else if (read.place < valid) {
      keep(read, from, offset, length);
    }
    awaited--;
    ReadRun part = this;
    while (part != null && part.awaited == 0 && part.previous == null) {
      part = part.end();
    }
  }

  private boolean isNext(Read read) {
    return previous == null && read.place == delivered;
  }

  /** Ends this part, and lets the next one deliver. Returns that one, if there is one. */
  private @Nullable ReadRun end() {
    int limit = valid < reads.length ? 2 * valid : 2 * pipeline.readLimit;
    pipeline.readLimit = keepsLimit ? pipeline.readLimit : Math.clamp(limit, 2, RunPlan.STEPS_MAX);
    if (!isCut && run.part > Continuations.PARTS_MAX) {
      pipeline.readPause = 0;
    }
    ReadRun later = next;
    if (later == null || isCut) {
      run.close();
    }
    if (later != null) {
      later.follow(this);
    }
    run.landed();
    return later;
  }

  private void follow(ReadRun before) {
    previous = null;
    if (before.isCut) {
      keepsLimit = true;
      endAt(0);
    }
    isBehindChange = before.isBehindChange;
    changedGroup = before.changedGroup;
    changedLane = before.changedLane;
    latestMoment = before.latestMoment;
    earlierIndex = before.latestIndex;
    latestIndex = earlierIndex;
    if (!isHolding) {
      release();
    }
  }

  /** Keeps a reply until it is next. If the router has no room, the run ends before this read. */
  private void keep(Read read, byte[] from, int offset, int length) {
    long heap = read.rest == null ? length : read.rest.heap();
    if (length == from.length || isNext(read)) {
      parked().add(heap); // It was admitted when it was fetched, or it waits only for a moment.
    } else if (!parked().tryAdd(heap)) {
      endAt(read.place);
      return;
    }
    read.step.request.session().answered();
    read.parkedBytes = heap;
    read.reply = HeldReplies.keep(from, offset, length);
  }

  private ParkedBytes parked() {
    return pipeline.client.replies().parked();
  }

  private void forget(Read read) {
    parked().add(-read.parkedBytes);
    read.parkedBytes = 0;
    read.reply = NONE;
    read.rest = null;
  }

  /** Ends the run before this place. The reads from there on will be repeated. */
  private void endAt(int place) {
    isCut = true;
    run.close();
    for (; valid > place; valid--) {
      forget(reads[valid - 1]);
    }
  }

  boolean isHolding() {
    return isHolding;
  }

  /** Delivers the replies that are next in order, and holds no further ones. */
  void release() {
    isHolding = false;
    while (previous == null && delivered < valid && reads[delivered].state != State.AWAITED) {
      byte[] reply = reads[delivered].reply;
      deliver(reads[delivered], reply, 0, reply.length);
    }
  }

  private void deliver(Read read, byte[] from, int offset, int length) {
    if (delivered == valid) {
      return;
    }
    Step step = read.step;
    if (step.group == Step.SEVERAL && read.state == State.LATE) {
      step.goesAlone = true; // its groups may have answered at different moments
      endAt(delivered);
      return;
    }
    if (read.state == State.UNRESOLVED) {
      // Plan the read only after its second failure. The first failure may only mean that the
      // router's log indexes were outdated. It does not show that a key changes often.
      if (step.hasMissedLinks || linked == null) {
        step.fallBack();
      }
      step.hasMissedLinks = true;
      keepsLimit = !step.needsPlan();
      endAt(delivered);
      return;
    }
    if (!isInOrder(read)) {
      endAt(delivered);
      return;
    }
    delivered++;
    if (read.state == State.LATE) {
      endAt(delivered);
    }
    step.done = true;
    pipeline.failing(step);
    if (read.rest != null) {
      step.request.reply().consumer().continueWith(read.rest);
    }
    step.request.reply().onReply(from, offset, length);
    forget(read);
  }

  /**
   * Whether the data of this read is at least as recent as that of the earlier reads. If so, the
   * read is recorded for comparison with later reads.
   */
  private boolean isInOrder(Read read) {
    int group = read.isLinked ? 0 : Math.max(0, read.step.group);
    if (read.state == State.FAILED || (!isBehindChange && read.state != State.CHANGED)) {
      return true;
    }
    boolean isSameGroup = group != 0 && group == changedGroup;
    boolean isSameLane = read.lane != 0 && read.lane == changedLane;
    if (!isBehindChange) {
      isBehindChange = true;
      changedGroup = group;
      changedMoment = read.moment;
      changedLane = read.lane;
    } else if ((isSameLane && read.moment >= latestMoment) || isAsRecent(read, isSameGroup)) {
      changedGroup = isSameGroup ? group : 0;
      changedMoment = read.moment == changedMoment ? changedMoment : 0;
      changedLane = isSameLane ? changedLane : 0;
    } else {
      pauseContinuing();
      return false;
    }
    latestIndex = Math.max(latestIndex, read.index < 0 ? Long.MAX_VALUE : read.index);
    latestMoment = Math.max(latestMoment, read.moment);
    return true;
  }

  /** Whether a read behind a change is in order by its group's log or by a common moment. */
  private boolean isAsRecent(Read read, boolean isSameGroup) {
    if (!isSameGroup) {
      return earlierIndex < 0 && read.moment != 0 && read.moment == changedMoment;
    }
    boolean hasOvertaken = read.moment != 0 && read.moment < latestMoment;
    return !hasOvertaken && (earlierIndex < 0 || read.index >= earlierIndex);
  }

  /** A repeated part costs a round trip, so runs stop being continued if that recurs. */
  private void pauseContinuing() {
    if (earlierIndex >= 0) {
      pipeline.unorderedReads = pipeline.readPause;
      pipeline.readPause = Math.clamp(2L * pipeline.readPause, 2, PAUSED_RUNS_MAX);
      keepsLimit = true;
    }
  }

  private static final byte[] NONE = {};

  /** Receives the result of a read that needed linked keys. */
  private final class Resolved implements ReplySink {
    private final Read read;

    Resolved(Read read) {
      this.read = read;
    }

    @Override
    public Timing timing() {
      return read.timing();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      completed(read, State.UNCHANGED, from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      byte[] error = failure.reply();
      State state = failure.is(Failure.Kind.SLOTS_MOVED) ? State.UNRESOLVED : State.FAILED;
      completed(read, state, error, 0, error.length);
    }
  }

  private final class Read implements ReplySink, ReplyConsumer {
    final Step step;
    final int place;
    State state = State.AWAITED;
    byte[] reply = NONE;
    @Nullable ReplySlices rest;
    long parkedBytes;
    long moment;

    /** The log index at which its group has read it; -1 if that is not known. */
    long index = -1;

    /** The lane that has read it from its current state; 0 if that is not known. */
    long lane;

    /** Whether this read has also read linked keys, which may be in any group. */
    boolean isLinked;

    /** The parts of the read; null unless its keys are in several groups. */
    @Nullable MarkedParts parts;

    Read(Step step, int place) {
      this.step = step;
      this.place = place;
    }

    @Override
    public Timing timing() {
      return step.timing();
    }

    @Override
    public ReplyConsumer consumer() {
      return this;
    }

    @Override
    public int copies(boolean isString) {
      return isDiscarded() ? 1 : step.consumer().copies(isString);
    }

    @Override
    public boolean isReady() {
      return isDiscarded() || (isNext(this) && step.consumer().isReady());
    }

    @Override
    public boolean isBehind() {
      return step.consumer().isBehind();
    }

    @Override
    public void onAnnounced(int bytes) {
      if (!isDiscarded()) {
        step.consumer().onAnnounced(bytes);
        announcedBytes += bytes;
        if (announcedBytes > ANNOUNCED_BYTES_MAX && place + 1 < valid) {
          endAt(place + 1);
        }
      }
    }

    @Override
    public boolean isDiscarded() {
      return place >= valid;
    }

    @Override
    public boolean takesSlices() {
      return isDiscarded() || step.consumer().takesSlices();
    }

    @Override
    public void continueWith(ReplySlices slices) {
      rest = slices;
    }

    @Override
    public void onUnchanged(byte[] from, int offset, int length, long moment) {
      this.moment = moment;
      arrived(this, State.UNCHANGED, from, offset, length);
    }

    @Override
    public void onChanged(byte[] from, int offset, int length, long moment) {
      this.moment = moment;
      arrived(this, State.CHANGED, from, offset, length);
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (parts == null) {
        arrived(this, State.LATE, from, offset, length);
      } else if (parts.isChanged()) {
        onChanged(from, offset, length, parts.moment());
      } else {
        onUnchanged(from, offset, length, parts.moment());
      }
    }

    @Override
    public void onError(Failure failure) {
      byte[] error = failure.reply();
      boolean again =
          step.group == Step.SEVERAL && (MarkedParts.mustRepeat(failure) || failure.isOutOfRoom());
      arrived(this, again ? State.LATE : State.FAILED, error, 0, error.length);
    }
  }
}
