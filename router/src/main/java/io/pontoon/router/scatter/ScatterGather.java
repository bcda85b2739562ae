package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the parts of one request to groups and collects the replies. Set the options, send the
 * parts, then call {@link #gather} or {@link #gatherAll} once. Owned by one loop.
 */
@NullMarked
public final class ScatterGather {
  /** A longer reply that arrives unasked is refused while other requests crowd the heap. */
  private static final int UNASKED_MAX = 1 << 20;

  private final List<Part> parts = new ArrayList<>();
  private Runnable finish = () -> {};

  /**
   * Counts the parts that have no reply yet. It is one higher until {@link #finish} has been set,
   * so that it cannot reach zero early.
   */
  private final Countdown missing = new Countdown(1, () -> finish.run());

  private Consumer<byte[]> observer = reply -> {};
  private boolean forClient = true;
  private @Nullable Runnable restart;
  private @Nullable Failure failure;
  private boolean moved;
  private boolean wrote;

  /** Counts the replies; null until a part is sent. */
  private @Nullable HeldReplies account;

  private boolean ownsAccount = true;
  private ReplyConsumer consumer = ReplyConsumer.COPYING;

  /** Like {@link #missing}, but without the parts whose replies wait at their nodes. */
  private int unannounced = 1;

  /** Sets the consumer of the reply that is composed of the parts. */
  public ScatterGather composedFor(ReplyConsumer whole) {
    consumer = whole;
    return this;
  }

  /** Counts the replies in an account that the caller releases, because it keeps them. */
  public ScatterGather countedIn(HeldReplies shared) {
    account = shared;
    ownsAccount = false;
    return this;
  }

  /** If a part is not executed because slots have moved, {@code again} runs instead of an error. */
  public ScatterGather restartWhenMoved(Runnable again) {
    restart = again;
    return this;
  }

  /** {@code each} sees every reply when it arrives, and a failure as an error reply. */
  public ScatterGather observe(Consumer<byte[]> each) {
    observer = each;
    return this;
  }

  /**
   * Marks the request as internal: no client asks for the outcome of a part; see {@link
   * ReplySink#isForClient}.
   */
  public ScatterGather internal() {
    forClient = false;
    return this;
  }

  /** Sends the next part, with {@code flags} of {@code CommandCodec}. */
  public void send(Submitter submitter, int group, CommandSpec spec, Args args, int flags) {
    if (account == null) {
      account = HeldReplies.forParts(submitter.large(), consumer);
    }
    account.awaitsParts(true);
    Part part = new Part(submitter, spec.isWrite() ? group : Part.NO_WRITE);
    String refused = submitter.submit(group, spec, args, add(part), flags);
    if (refused != null) {
      part.failed(Failure.of(refused));
    }
  }

  /** The sink of the next part, which the caller sends itself. */
  public ReplySink nextPart() {
    return add(new Part(null, Part.NO_WRITE));
  }

  private Part add(Part part) {
    parts.add(part);
    missing.add();
    unannounced++;
    return part;
  }

  private void countAnnouncement() {
    if (--unannounced == 0 && account != null) {
      account.awaitsParts(false);
    }
  }

  /**
   * When all parts have ended, passes on their replies in the order of sending, or else a failure.
   * INDETERMINATE takes precedence over all other failures, and is also the result when one write
   * was executed and another was not.
   */
  public void gather(Consumer<byte[][]> done, Consumer<Failure> failed) {
    gatherAll(replies -> {
      if (failure != null) {
        failed.accept(wrote && !failure.isIndeterminate() ? inPart(failure) : failure);
      } else if (restart != null && moved) {
        restart.run();
      } else {
        done.accept(replies);
      }
    });
  }

  /**
   * When all parts have ended, passes on their replies in the order of sending, error replies
   * included. The reply is empty for a part without one.
   */
  public void gatherAll(Consumer<byte[][]> done) {
    finish =
        () -> {
          byte[][] replies = new byte[parts.size()][];
          Arrays.setAll(replies, i -> parts.get(i).reply);
          done.accept(replies);
          if (ownsAccount && account != null) {
            account.release();
          }
        };
    countAnnouncement();
    missing.run();
  }

  /**
   * Returns the failure for a write of which only some parts were executed. The error of the failed
   * part cannot be passed on, because it would claim that nothing was executed.
   */
  private static Failure inPart(Failure cause) {
    return new Failure(
        Failure.Kind.INDETERMINATE,
        "INDETERMINATE only a part of the command was executed: " + cause.text());
  }

  private final class Part implements ReplySink, ReplyConsumer {
    static final int NO_WRITE = -1;
    private static final byte[] NO_REPLY = {};

    private final @Nullable Submitter submitter;
    private final int writtenGroup;
    private byte[] reply = NO_REPLY;
    private boolean isAnnounced;

    Part(@Nullable Submitter submitter, int writtenGroup) {
      this.submitter = submitter;
      this.writtenGroup = writtenGroup;
    }

    @Override
    public ReplyConsumer consumer() {
      return this;
    }

    @Override
    public @Nullable HeldReplies account() {
      return account;
    }

    @Override
    public void onHeldByNode() {
      announce();
    }

    private void announce() {
      if (!isAnnounced) {
        isAnnounced = true;
        countAnnouncement();
      }
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (submitter != null) {
        submitter.answered();
      }
      Failure tooLarge = count(length);
      settle();
      if (tooLarge != null) {
        failed(tooLarge);
        return;
      }
      Failure error = length == 0 ? null : Failure.in(from, offset);
      reply = HeldReplies.keep(from, offset, length);
      if (error != null) {
        failed(error);
      } else {
        wrote |= writtenGroup != NO_WRITE;
        observer.accept(reply);
        missing.run();
      }
    }

    /** Each part of a read may fit the heap, although the combined reply does not. */
    private @Nullable Failure count(int length) {
      if (account == null || submitter == null) {
        return null;
      }
      boolean isWrite = writtenGroup != NO_WRITE;
      if (!isWrite && !isAnnounced && length > UNASKED_MAX && account.isCrowdedByOthers()) {
        return submitter.large().failure(length);
      }
      Failure refusal = account.add(length);
      return refusal != null && isWrite ? Failure.replyLost(length) : refusal;
    }

    @Override
    public void onError(Failure cause) {
      settle();
      failed(cause);
    }

    @Override
    public void onMoved() {
      if (restart == null) {
        ReplySink.super.onMoved();
      } else {
        settle();
        moved = true;
        missing.run();
      }
    }

    @Override
    public boolean isForClient() {
      return forClient;
    }

    private void failed(Failure cause) {
      announce();
      // A real error replaces a failure that only asks for the read to be repeated. Otherwise the
      // read would be retried, each time with a new deadline.
      if (failure == null || cause.isIndeterminate() || MarkedParts.mustRepeat(failure)) {
        failure = cause;
      }
      observer.accept(cause.reply());
      missing.run();
    }

    private void settle() {
      announce();
      if (submitter != null && writtenGroup != NO_WRITE) {
        submitter.settled(writtenGroup);
      }
    }
  }
}
