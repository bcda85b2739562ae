package io.pontoon.router.pipeline;

import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.Request;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.scatter.MarkedParts;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Pipelined reads, sent to all their leaders at once and checked afterwards. A read whose keys have
 * not changed since before the run was sent takes effect at that moment, ahead of all later reads.
 * Behind one whose keys have changed, only reads of the same batch are known to be as new. The run
 * ends there, and the rest is read again.
 */
@NullMarked
final class ReadRun {
  /** A longer reply is not held, because copying it costs more than a socket write. */
  private static final int HELD_BYTES_MAX = 1024;

  private final Pipeline pipeline;
  private final HeldReads held;
  private final Run run;
  private final Read[] reads;
  private int awaited;
  private boolean isHolding = true;

  /** How many reads have been answered to the client, and how many may be. */
  private int delivered;

  private int valid;

  /** The group of a delivered read whose keys had changed; 0 while there is none. */
  private int changedGroup;

  private enum State {
    AWAITED,
    UNCHANGED,
    /** Read together with the other reads of its batch. */
    CHANGED,
    /** Sent again by itself, after a lock, a reservation or a slot move. */
    LATE
  }

  ReadRun(Pipeline pipeline, int count, HeldReads held) {
    this.pipeline = pipeline;
    this.held = held;
    this.run = pipeline.begin(count, 1);
    this.reads = new Read[count];
    this.awaited = count;
    this.valid = count;
    for (int i = 0; i < count; i++) {
      reads[i] = new Read(pipeline.steps.get(i), i);
    }
  }

  void send(FanOut fanOut) {
    for (Read read : reads) {
      Request request = read.step.request;
      if (read.step.group == Step.SEVERAL) {
        MarkedParts parts = new MarkedParts(request.session(), request.session()::read);
        fanOut.split(request.spec(), request.args(), parts, read);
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
    if (isHolding && (awaited == 1 || length > HELD_BYTES_MAX)) {
      release();
    } else if (isHolding && awaited == reads.length) {
      held.add(this);
    }
    read.state = state;
    if (!isHolding && read.place == delivered) {
      deliver(read, from, offset, length);
      release();
    } else if (read.place < valid) {
      read.step.request.session().answered();
      read.reply = Arrays.copyOfRange(from, offset, offset + length);
    }
    if (--awaited == 0) {
      int limit = valid < reads.length ? 2 * valid : 2 * pipeline.readLimit;
      pipeline.readLimit = Math.clamp(limit, 2, RunPlan.STEPS_MAX);
      run.landed();
    }
  }

  boolean isHolding() {
    return isHolding;
  }

  /** Delivers the replies that are next in order, and holds no further ones. */
  void release() {
    isHolding = false;
    while (delivered < valid && reads[delivered].state != State.AWAITED) {
      byte[] reply = reads[delivered].reply;
      deliver(reads[delivered], reply, 0, reply.length);
    }
  }

  private void deliver(Read read, byte[] from, int offset, int length) {
    if (delivered == valid) {
      return;
    }
    Step step = read.step;
    if (step.group == Step.SEVERAL && read.state != State.UNCHANGED) {
      step.goesAlone = true; // its parts may be of different moments
      valid = delivered;
      return;
    }
    if (read.state == State.CHANGED) {
      changedGroup = step.group;
    }
    delivered++;
    if (read.state == State.LATE
        || (changedGroup != 0
            && delivered < valid
            && reads[delivered].step.group != changedGroup)) {
      valid = delivered;
    }
    step.done = true;
    pipeline.failing(step);
    step.request.reply().onReply(from, offset, length);
  }

  private static final byte[] NONE = {};

  private final class Read implements ReplySink {
    final Step step;
    final int place;
    State state = State.AWAITED;
    byte[] reply = NONE;

    Read(Step step, int place) {
      this.step = step;
      this.place = place;
    }

    @Override
    public void onUnchanged(byte[] from, int offset, int length) {
      arrived(this, State.UNCHANGED, from, offset, length);
    }

    @Override
    public void onChanged(byte[] from, int offset, int length) {
      arrived(this, State.CHANGED, from, offset, length);
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      boolean unchanged = step.group == Step.SEVERAL; // else MarkedParts would have failed it
      arrived(this, unchanged ? State.UNCHANGED : State.LATE, from, offset, length);
    }

    /** An error shows nothing, so it says nothing about the reads behind it. */
    @Override
    public void onError(Failure failure) {
      byte[] error = failure.reply();
      boolean again = step.group == Step.SEVERAL && MarkedParts.mustRepeat(failure);
      arrived(this, again ? State.LATE : State.UNCHANGED, error, 0, error.length);
    }
  }
}
