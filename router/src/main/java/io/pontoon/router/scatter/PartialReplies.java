package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.Submitter;
import java.util.Arrays;

/**
 * Collects the replies to the parts of one command. When all have come, passes on an error if a
 * part had one, or else what {@link Finish} makes of the replies. INDETERMINATE comes before all
 * other errors, and is also the result when one write was executed and another was not.
 */
public final class PartialReplies {
  /** Combines the replies to the parts, which are in the order of sending. */
  @FunctionalInterface
  public interface Finish {
    void done(byte[][] replies);
  }

  private final Submitter submitter;
  private final ReplySink sink;
  private final Finish finish;
  private final byte[][] replies;
  private final Runnable again;
  private int missing;
  private Failure error;

  /** A group did not execute its part because slots have moved: the whole command starts again. */
  private boolean moved;

  /** A part that writes was executed. */
  private boolean wrote;

  public PartialReplies(Submitter submitter, ReplySink sink, int parts, Finish finish) {
    this(submitter, sink, parts, finish, null);
  }

  /** {@code again} starts the whole command again. */
  public PartialReplies(
      Submitter submitter, ReplySink sink, int parts, Finish finish, Runnable again) {
    this.again = again;
    this.submitter = submitter;
    this.sink = sink;
    this.finish = finish;
    this.replies = new byte[parts][];
    this.missing = parts;
  }

  public void send(int part, int group, CommandSpec spec, Args args) {
    send(part, group, spec, args, 0);
  }

  public void send(int part, int group, CommandSpec spec, Args args, int flags) {
    String refused =
        submitter.submit(group, spec, args, new Part(part, spec.isWrite() ? group : -1), flags);
    if (refused != null) {
      failed(Failure.of(refused));
    }
  }

  /** Sets the reply to a part that need not be sent. */
  void known(int part, byte[] reply) {
    replies[part] = reply;
    came();
  }

  private void failed(Failure failure) {
    if (error == null || failure.isIndeterminate()) {
      error = failure;
    }
    came();
  }

  private void came() {
    if (--missing > 0) {
      return;
    }
    if (error != null) {
      // Not the plain error, which would promise that nothing was executed.
      boolean partly = wrote && !error.isIndeterminate();
      sink.onError(
          partly
              ? Failure.of(
                  "INDETERMINATE a part of the command was executed and a part was not: "
                      + error.text())
              : error);
    } else if (moved) {
      again.run();
    } else {
      finish.done(replies);
    }
  }

  private final class Part implements ReplySink {
    private final int index;
    private final int writes;

    Part(int index, int writes) {
      this.index = index;
      this.writes = writes;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      submitter.answered();
      settle();
      if (length > 0 && ReplyScan.isError(from, offset)) {
        failed(Failure.ofReply(from, offset));
      } else {
        replies[index] = Arrays.copyOfRange(from, offset, offset + length);
        wrote |= writes >= 0;
        came();
      }
    }

    @Override
    public void onError(Failure failure) {
      settle();
      failed(failure);
    }

    @Override
    public void onMoved() {
      if (again == null) {
        ReplySink.super.onMoved();
      } else {
        settle();
        moved = true;
        came();
      }
    }

    private void settle() {
      if (writes >= 0) {
        submitter.settled(writes);
      }
    }
  }
}
