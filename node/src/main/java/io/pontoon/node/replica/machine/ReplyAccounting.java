package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.LongReply;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.ReplyBuilder;
import io.pontoon.node.replica.batch.LongReplies;
import io.pontoon.node.replica.batch.Replies;
import io.pontoon.node.replica.batch.Sessions;
import io.pontoon.node.store.memory.NativeBytes;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether each reply is sent with its batch or fetched separately, and how many bytes it is
 * charged in its session. The charge is replicated state. A reply that may differ between replicas
 * therefore has a fixed charge, and each replica limits the real size of such replies locally.
 * Owned by the replica's lane.
 */
@NullMarked
final class ReplyAccounting {
  /**
   * The limit on the reply bytes that are sent with one logged batch. It leaves room in a frame for
   * one more reply. Routers fetch further replies separately. Replies to writes are limited by the
   * space in sessions instead.
   */
  private static final int ORDERED_REPLIES_MAX = 32 << 20;

  /** A reply shorter than this is sent with its batch even if the limits are exceeded. */
  private static final int FETCHED_MIN = 1 << 10;

  /**
   * Once a batch has this many reply bytes, read replies above {@link #FETCHED_EARLY} are fetched
   * separately.
   */
  private static final int CARRIED_ENOUGH = 4 << 20;

  private static final int FETCHED_EARLY = 64 << 10;

  static final String TOO_MUCH =
      "BUSY the replies to this pipeline exceed 32 MiB at once; not executed";

  private final Replies replies;
  private final LongReplies longReplies;
  private final KeyspaceState state;
  private final ReplyBuilder.LongStrings longStrings = this::addLongString;

  @SuppressWarnings("NullAway.Init") // The executor calls use() in its constructor.
  private Execution execution;

  /** Whether a router waits for the current batch at this replica. */
  private boolean awaited;

  /** The total charge that the current batch's stored replies may have. */
  private int room;

  /** Whether the replies of the current batch must be the same on every replica. */
  private boolean alike;

  /** The length above which the current reply is fetched separately. */
  private int longFrom;

  ReplyAccounting(Replies replies, LongReplies longReplies, KeyspaceState state) {
    this.replies = replies;
    this.longReplies = longReplies;
    this.state = state;
  }

  /** Sets the execution whose replies are accounted. */
  void use(Execution current) {
    execution = current;
  }

  void beginBatch(boolean isAwaited, int keptRoom) {
    replies.clear();
    alike = true;
    awaited = isAwaited;
    room = keptRoom;
  }

  boolean isAwaited() {
    return awaited;
  }

  /** Notes a command of the batch. Replies to reads may differ, as the order of a scan does. */
  void note(CommandSpec spec) {
    alike &= spec.isWrite();
  }

  /** Whether the batch can take the reply of this command. */
  boolean hasRoom(CommandSpec spec) {
    return spec.isWrite() || replies.length() <= ORDERED_REPLIES_MAX || fetches();
  }

  /**
   * Whether routers can fetch long replies separately. That is the case once size limits have been
   * written to the log.
   */
  private boolean fetches() {
    return !state.uploads.limits().isNone();
  }

  /** Sets the limits for the reply of the command that has begun. */
  void beforeCommand() {
    boolean isWrite = execution.spec().isWrite();
    int left = isWrite ? room - replies.charge() : readRoom();
    longFrom = fetches() ? Math.max(left, FETCHED_MIN) : left;
    if (fetches()) {
      execution.result.longStrings(longFrom, longStrings);
    } else if (isWrite) {
      execution.result.limit(longFrom);
    }
  }

  /** The longest reply to a read that still travels with the current batch. */
  private int readRoom() {
    if (replies.length() > ORDERED_REPLIES_MAX) {
      return 0;
    }
    return replies.length() > CARRIED_ENOUGH ? FETCHED_EARLY : LongReply.FROM;
  }

  /** Replaces the reply of the command that has run by a reference, if it is too long. */
  void afterCommand() {
    boolean isLong =
        hasConstantCharge()
            ? execution.reply.length() > (execution.spec().isWrite() ? localRoom() : longFrom)
            : execution.result.charge() > longFrom;
    if (isLong && fetches()) {
      addLong();
    }
  }

  private boolean hasConstantCharge() {
    return !execution.result.isAlike() && execution.hasConstantCharges();
  }

  /**
   * The remaining room for reply bytes that are not charged to the session. Such bytes may differ
   * between replicas, so each replica limits them locally.
   */
  private long localRoom() {
    long uncharged = (long) replies.length() - replies.charge();
    return Math.max(FETCHED_MIN, state.sessions.longReadsRoom() - uncharged);
  }

  private boolean addLongString(long string, int from, int count) {
    byte[] head = ("$" + count + "\r\n").getBytes(StandardCharsets.US_ASCII);
    if (awaited) {
      NativeBytes value = state.keyspace.lendValue(string, from, count);
      longReplies.put(execution.seed, new LongReplies.Held(head, value));
    }
    replyLong(head.length + count + 2, true);
    return true;
  }

  /**
   * Moves the current reply off the heap, for the router to fetch. The reply to a read becomes an
   * error if too many reply bytes are held already.
   */
  private void addLong() {
    int length = execution.reply.length();
    if (!execution.spec().isWrite() && !LongReplies.hasRoom(length)) {
      execution.result.fail(LongReply.NO_ROOM);
      return;
    }
    if (awaited) {
      NativeBytes bytes = new NativeBytes(length);
      bytes.write(0, execution.reply.array(), 0, length);
      longReplies.put(execution.seed, new LongReplies.Held(new byte[0], bytes));
    }
    replyLong(length, execution.reply.array()[0] == '$');
  }

  /** Makes the router fetch the reply separately. Sessions do not store it. */
  private void replyLong(int length, boolean isString) {
    execution.result.discard();
    execution.result.repliedInAnyOrder();
    execution.reply.raw(
        new Signal.InPieces(execution.seed, length, execution.spec().isWrite(), isString).reply());
  }

  /** Adds the current reply. {@code changed} is true if a plain read has seen a recent write. */
  void add(CommandSpec spec, boolean changed) {
    if (changed) {
      replies.addChanged(execution.reply);
    } else if (spec.isWrite()) {
      alike &= execution.result.isAlike();
      replies.add(
          execution.reply,
          hasConstantCharge() ? ReplyBuilder.REPLICA_SPECIFIC_CHARGE : execution.result.charge());
    } else {
      boolean keep = replies.charge() < room - Sessions.REPLY_BYTES_MAX / 2;
      replies.addRead(execution.reply, keep, state.sessions.longReadsRoom());
    }
  }

  /** The replies of the current batch as its session keeps them. */
  Sessions.Recorded recorded(long seq) {
    return new Sessions.Recorded(seq, replies.count(), alike, replies.charge(), replies.kept());
  }
}
