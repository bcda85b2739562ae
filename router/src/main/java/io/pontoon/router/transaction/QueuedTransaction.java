package io.pontoon.router.transaction;

import io.pontoon.common.protocol.SlowCall;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** One client's transaction, through all its attempts. Owned by one loop. */
@NullMarked
public abstract class QueuedTransaction<T> implements TransactionQueue.Member<T> {
  /** After so many attempts that have copied values, no copy extends the deadline any more. */
  private static final int COPYING_ATTEMPTS_MAX = 4;

  public final Submitter session;
  public final ReplySink sink;
  private final Timing timing;

  /** The time after which the transaction is not attempted again, in monotonic nanoseconds. */
  long deadline;

  /** The number of its attempts that have copied values in pieces. */
  int copyingAttempts;

  protected QueuedTransaction(Submitter session, ReplySink sink) {
    this.session = session;
    this.sink = sink;
    this.timing = timingOf(session, sink);
  }

  /** The timing of the client's command. */
  public final Timing timing() {
    return timing;
  }

  /**
   * Returns the timing of a client's command. The sink's timing is used if it has one, and
   * otherwise the session's timing. A sink has a timing if the command was first sent to one group,
   * and its slots then moved to different groups.
   */
  static Timing timingOf(Submitter session, ReplySink sink) {
    return (sink.timing().equals(Timing.NONE) ? session.timing() : sink.timing()).keep();
  }

  /** Adds the timing of each of its commands. */
  void addTimings(List<JointTiming.Member> to) {
    to.add(new JointTiming.Member(timing(), this::namesKeyOf));
  }

  final boolean namesKeyOf(SlowCall call) {
    return !call.shown().isEmpty()
        && keys().containsKey(ByteBuffer.wrap(call.shown().getFirst().start()));
  }

  /** Whether the deadline has passed, and the transaction is not being kept waiting by a copy. */
  final boolean isLate(TransactionLoop loop) {
    return loop.now()
        >= (copyingAttempts > COPYING_ATTEMPTS_MAX
            ? deadline
            : loop.clusterClient().copies().extend(deadline));
  }

  /** Extends the deadline by time in which the transaction has done its own work. */
  public final void extendDeadline(long nanos) {
    deadline += nanos;
  }

  /** Replies to the client with this failure. */
  protected void fail(Failure failure) {
    sink.onError(failure);
  }

  /** Called when a watched key has changed. Nothing was executed. */
  void conditionFailed() {
    byte[] nil = nilArray();
    sink.onReply(nil, 0, nil.length);
  }

  final byte[] nilArray() {
    return (session.resp3() ? "_\r\n" : "*-1\r\n").getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Called when the transaction's outcome is unknown.
   *
   * @param errors returns the error for one command; call it for each of the transaction's commands
   *     in order. Its argument is whether that command is a MULTI block
   */
  protected void inDoubt(Function<Boolean, Failure> errors) {
    sink.onError(errors.apply(false));
  }
}
