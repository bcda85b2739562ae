package io.pontoon.router.pipeline;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.Request;
import io.pontoon.router.scatter.FanOut;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Pipelined reads, sent to all their leaders at once and checked afterwards. A read whose keys have
 * not changed since before the run was sent takes effect at that moment, ahead of all later reads.
 * Behind one whose keys have changed, only reads of the same batch are known to be as new. The run
 * ends there, and the rest is read again.
 */
@NullMarked
final class ReadRun {
  private final Pipeline pipeline;
  private final Read[] reads;
  private int awaited;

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

  ReadRun(Pipeline pipeline, int count) {
    this.pipeline = pipeline;
    this.reads = new Read[count];
    this.awaited = count;
    this.valid = count;
    for (int i = 0; i < count; i++) {
      reads[i] = new Read(pipeline.steps.get(i), i);
    }
  }

  void send(FanOut fanOut) {
    pipeline.begin(reads.length, 1);
    for (Read read : reads) {
      Request request = read.step.request;
      if (read.step.group == Step.SEVERAL) {
        fanOut.split(request.spec(), request.args(), new Parts(read), read);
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
    read.state = state;
    if (read.place == delivered) {
      deliver(read, from, offset, length);
      while (delivered < valid && reads[delivered].state != State.AWAITED) {
        byte[] reply = reads[delivered].reply;
        deliver(reads[delivered], reply, 0, reply.length);
      }
    } else if (read.place < valid) {
      read.step.request.session().answered();
      read.reply = Arrays.copyOfRange(from, offset, offset + length);
    }
    if (--awaited == 0) {
      int limit = valid < reads.length ? 2 * valid : 2 * pipeline.readLimit;
      pipeline.readLimit = Math.clamp(limit, 2, RunPlan.STEPS_MAX);
      pipeline.landed();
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

    /** For a read of several groups: whether all parts so far were unchanged. */
    boolean partsUnchanged = true;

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
      boolean unchanged = step.group == Step.SEVERAL && partsUnchanged;
      arrived(this, unchanged ? State.UNCHANGED : State.LATE, from, offset, length);
    }

    /** An error shows nothing, so it says nothing about the reads behind it. */
    @Override
    public void onError(Failure failure) {
      byte[] error = failure.reply();
      boolean moved = failure.is(Failure.Kind.SLOTS_MOVED) && step.group == Step.SEVERAL;
      arrived(this, moved ? State.LATE : State.UNCHANGED, error, 0, error.length);
    }
  }

  /** Sends the parts of a read of several groups, and notes whether any has met a change. */
  private static final class Parts implements Submitter {
    private final Read read;
    private final ClientSession session;

    Parts(Read read) {
      this.read = read;
      this.session = read.step.request.session();
    }

    @Override
    public @Nullable String submit(
        int group, CommandSpec spec, Args args, ReplySink sink, int flags) {
      return session.read(group, spec, args, new Part(read, sink));
    }

    @Override
    public boolean resp3() {
      return session.resp3();
    }

    @Override
    public void settled(int group) {
      throw new IllegalStateException("only reads are sent");
    }

    @Override
    public void answered() {
      session.answered();
    }

    @Override
    public ClusterClient clusterClient() {
      return session.clusterClient();
    }
  }

  private record Part(Read read, ReplySink sink) implements ReplySink {
    @Override
    public void onUnchanged(byte[] from, int offset, int length) {
      sink.onReply(from, offset, length);
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      read.partsUnchanged = false;
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      sink.onError(failure);
    }
  }
}
