package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.transaction.NumberedWrite;
import io.pontoon.router.transaction.QueuedTransaction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** One client's {@link Procedure}, through all its attempts. Owned by one loop. */
public final class PlannedTransaction extends QueuedTransaction<PlannedTransaction> {
  /** Counts for so much in the queue, so that at most 32 are planned as one. */
  private static final int BYTES_LEAST = 8 << 10;

  final Procedure procedure;

  /** What the client watches; 0 for nothing. */
  long watch;

  List<byte[]> watched = List.of();

  /** Null when the write has no number. */
  NumberedWrite numbered;

  /** See {@link #handedOver}. */
  boolean isHandedOver;

  /** What the procedure has answered in the current attempt. */
  byte[] reply;

  private final Map<ByteBuffer, Boolean> keys = new LinkedHashMap<>();
  private int bytes;

  /** See {@link #standFor}; empty for a single command. */
  private List<ReplySink> commands = List.of();

  /** The keys with which it has {@linkplain #learn queued again}; they are locked first. */
  Set<ByteBuffer> contended = Set.of();

  /**
   * @param command of the client, by whose keys it queues behind others of this loop
   * @param sink gets the reply when the transaction is committed, and otherwise an error
   */
  public PlannedTransaction(
      Submitter session, CommandSpec spec, Args command, Procedure procedure, ReplySink sink) {
    super(session, sink);
    this.procedure = procedure;

    this.bytes = Math.max(BYTES_LEAST, CommandCodec.sizeBound(command));
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(spec, command); cursor.next(); ) {
      keys.put(ByteBuffer.wrap(command.bytes(cursor.index())), true);
    }
  }

  /** It is answered nil, and nothing is done, when one of these keys has changed. */
  public void watch(long id, List<byte[]> names) {
    watch = id;
    watched = names;
  }

  /**
   * From now on it queues by these keys too; returns false when it did so already, or has learned
   * before.
   */
  boolean learn(Set<ByteBuffer> used) {
    if (!contended.isEmpty() || keys.keySet().containsAll(used)) {
      return false;
    }
    contended = new LinkedHashSet<>(used);
    used.forEach(key -> keys.put(key, true));
    bytes = Math.max(bytes, used.stream().mapToInt(ByteBuffer::remaining).sum());
    return true;
  }

  /** It began as an ordinary transaction, so its flushes must work on groups of any size. */
  public void handedOver() {
    isHandedOver = true;
  }

  /** The client's session keeps its reply. */
  public void number(NumberedWrite write) {
    numbered = write;
  }

  /**
   * Its reply is an array of those to several commands, each of which has an outcome of its own.
   */
  public void standFor(List<ReplySink> sinks) {
    commands = sinks;
  }

  /** The reply to the command at this place of its batch. */
  byte[] replyAt(int place) {
    if (commands.isEmpty()) {
      return reply;
    }
    int at = ReplyScan.afterLine(reply, 0);
    for (int i = 0; i < place; i++) {
      at = ReplyScan.after(reply, at);
    }
    return Arrays.copyOfRange(reply, at, ReplyScan.after(reply, at));
  }

  @Override
  protected void inDoubt(Function<Boolean, Failure> errors) {
    (commands.isEmpty() ? List.of(sink) : commands)
        .forEach(each -> each.onError(errors.apply(false)));
  }

  @Override
  public Map<ByteBuffer, Boolean> keys() {
    return keys;
  }

  @Override
  public int bytes() {
    return bytes;
  }

  @Override
  public boolean mayJoin(PlannedTransaction first) {
    return isUnconditional()
        && first.isUnconditional()
        && commands.isEmpty()
        && first.commands.isEmpty();
  }

  private boolean isUnconditional() {
    return watch == 0 && numbered == null;
  }
}
