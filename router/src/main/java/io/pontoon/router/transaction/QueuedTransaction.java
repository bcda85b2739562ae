package io.pontoon.router.transaction;

import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** One client's transaction, through all its attempts. Owned by one loop. */
@NullMarked
public abstract class QueuedTransaction<T> implements TransactionQueue.Member<T> {
  public final Submitter session;
  public final ReplySink sink;

  /** After this it is not attempted again, monotonic nanoseconds. */
  long deadline;

  protected QueuedTransaction(Submitter session, ReplySink sink) {
    this.session = session;
    this.sink = sink;
  }

  /** Time in which it has done work of its own does not count against its deadline. */
  public final void extendDeadline(long nanos) {
    deadline += nanos;
  }

  /** Replies to the client with this failure. */
  protected void fail(Failure failure) {
    sink.onError(failure);
  }

  /** A watched key has changed, and nothing was done. */
  void conditionFailed() {
    byte[] nil = nilArray();
    sink.onReply(nil, 0, nil.length);
  }

  final byte[] nilArray() {
    return (session.resp3() ? "_\r\n" : "*-1\r\n").getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Its outcome is not known.
   *
   * @param errors gives the error of each of its commands in turn, by whether that is a MULTI block
   */
  protected void inDoubt(Function<Boolean, Failure> errors) {
    sink.onError(errors.apply(false));
  }
}
