package io.pontoon.router.cluster.group;

import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.protocol.BatchTimes;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReplyBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.GroupReply;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.ReplyTimes;
import io.pontoon.router.cluster.reply.Timing;
import java.util.Arrays;

/**
 * Commands that are sent, executed and replied to together. Owned by one {@link GroupLink}, which
 * pools finished batches; a batch keeps its arrays unless they have grown large.
 */
public final class Batch {
  private static final int BYTES_FIRST = 1 << 10;
  private static final int BYTES_KEPT = 64 << 10;
  private static final int COMMANDS_FIRST = 16;
  private static final int COMMANDS_KEPT = 4096;

  /** For more reads than this, a write behind them waits: that is cheaper than the log. */
  private static final int ORDERED_READS_MAX = 64;

  private byte[] bytes = new byte[BYTES_FIRST];
  private int length;
  private ReplySink[] sinks = new ReplySink[COMMANDS_FIRST];
  private int count;

  /** Unique among the batches of a link. */
  long serial;

  /** Whether it has, or gets when sent, a sequence number; otherwise it holds plain reads. */
  boolean ordered;

  long opened;
  long deadline;

  /** Epoch of the cluster map when its first command was added. */
  public long epoch;

  /** For plain reads: the log index after which the leader marks changes; -1 for none. */
  long since;

  /** Sequence number in the session; 0 until first sent. */
  long seq;

  /**
   * Serial of the latest batch of plain reads that must have its replies before this ordered one is
   * sent; 0 for none.
   */
  long afterReads;

  /** The newest plain reads, all of one client: whose they are, and where they begin. */
  private ClientReads newest;

  private int newestFrom;
  private int newestAt;

  /** Serial of the latest batch with an earlier read of that client. */
  private long newestBefore;

  int transmission;

  /**
   * Replies to transmissions up to this one are ignored: some of their commands have been replied
   * to and removed since.
   */
  int outdated;

  /** How often it was sent again because no reply came. */
  int silences;

  /** Which nodes have not replied to it yet, see {@link LeaderCache#bit}. */
  long asked;

  int node;
  long sentAt;

  /** Whether a reply to its last transmission is still expected; set by {@link GroupQueue}. */
  boolean inFlight;

  /**
   * Which of the last 64 transmissions have no reply yet: one bit each, by the lowest six bits of
   * their number.
   */
  private long awaited;

  /** Whether a transmission without a reply may have been executed. */
  boolean maybe;

  /** Whether its clients already got an error; only the session still needs its result. */
  boolean expired;

  /** Whether it has expired and some of its sinks follow their commands; the others are null. */
  boolean followed;

  /** The joint round in which it was sent, until the lane's decision is known; else 0. */
  long jointRound;

  /** Until when the lane's decision on that round is awaited. */
  long decideBy;

  /** The stamp of a standby's run, as it was at the first transmission. */
  private int stamp;

  /** Whether it has a WATCH. */
  boolean hasWatch;

  /** Whether the last refusal was BUSY. */
  boolean busy;

  /** The epoch for the next transmission. {@code present} is the loop's stamp. */
  public long stampedEpoch(int present) {
    stamp = transmission == 0 ? present : stamp;
    return ordered ? epoch | (long) stamp << ClientBatch.STAMP_SHIFT : epoch;
  }

  void open(long serial, boolean ordered, long now, long deadline, long epoch) {
    this.serial = serial;
    this.epoch = epoch;
    this.ordered = ordered;
    this.opened = now;
    this.deadline = deadline;
    length = 0;
    count = 0;
    seq = 0;
    since = -1;
    afterReads = 0;
    newest = null;
    transmission = 0;
    outdated = 0;
    silences = 0;
    asked = 0;
    node = 0;
    awaited = 0;
    inFlight = false;
    maybe = false;
    expired = false;
    followed = false;
    busy = false;
    hasWatch = false;
    jointRound = 0;
  }

  void add(int id, int flags, Args args, int bound, ReplySink sink) {
    makeRoom(bound, 1);
    length = CommandCodec.write(bytes, length, id, flags, args);
    sinks[count++] = sink;
    hasWatch |= id == ConfirmedWatches.ROW;
  }

  private void makeRoom(int more, int commands) {
    if (bytes.length - length < more) {
      bytes =
          Arrays.copyOf(
              bytes,
              (int)
                  Math.min(
                      Math.max(2L * bytes.length, (long) length + more), Integer.MAX_VALUE - 16));
    }
    if (sinks.length - count < commands) {
      sinks = Arrays.copyOf(sinks, Math.max(sinks.length * 2, count + commands));
    }
  }

  /** The next command is a plain read of this client; null if it is not known whose. */
  void readFollows(ClientReads client) {
    if (client == null) {
      newest = null;
    } else if (newest != client) {
      newest = client;
      newestFrom = length;
      newestAt = count;
      newestBefore = client.batch;
      client.batch = serial;
    }
  }

  /**
   * An ordered command of this client follows: whether its plain reads can go before it in the same
   * batch, see {@link #takeNewest}. If not, that command waits for them and they stay here.
   */
  boolean mayOrder(ClientReads client) {
    if (newest == client && (!client.areShort || count - newestAt > ORDERED_READS_MAX)) {
      newest = null;
    }
    return newest == client;
  }

  int newestBytes() {
    return length - newestFrom;
  }

  /** Moves the newest plain reads of another batch to the end of this ordered one. */
  void takeNewest(Batch from) {
    int taken = from.count - from.newestAt;
    int end = length + from.newestBytes();
    makeRoom(end - length, taken);
    System.arraycopy(from.bytes, from.newestFrom, bytes, length, end - length);
    System.arraycopy(from.sinks, from.newestAt, sinks, count, taken);
    Arrays.fill(from.sinks, from.newestAt, from.count, null);
    Args args = new Args();
    for (int at = length; at < end; at = CommandCodec.readArgs(bytes, at, end, args)) {
      CommandCodec.addFlags(bytes, at, CommandCodec.ORDERED_READ);
    }
    length = end;
    count += taken;
    deadline = Math.min(deadline, from.deadline);
    from.length = from.newestFrom;
    from.count = from.newestAt;
    from.newest.batch = from.newestBefore;
    from.newest = null;
  }

  /** Removes its commands; it keeps its sequence number. */
  void empty() {
    Arrays.fill(sinks, 0, count, null);
    count = 0;
    length = 0;
    followed = false;
  }

  /** Removes its first commands, which have been replied to. */
  void dropFirst(int answered) {
    Args args = new Args();
    int at = 0;
    for (int i = 0; i < answered; i++) {
      at = CommandCodec.readArgs(bytes, at, length, args);
    }
    System.arraycopy(bytes, at, bytes, 0, length - at);
    length -= at;
    System.arraycopy(sinks, answered, sinks, 0, count - answered);
    Arrays.fill(sinks, count - answered, count, null);
    count -= answered;
    outdated = transmission;
  }

  /**
   * Whether this node may get these plain reads. Perhaps they keep those busy that have not replied
   * yet: they do not go to a third one, too.
   */
  boolean mayGoTo(long bit) {
    return Long.bitCount(asked | bit) <= 2;
  }

  /** It was sent to a node, perhaps not for the first time. */
  void sent(int to, long now) {
    node = to;
    sentAt = now;
    transmission++;
    maybe |= isAwaited(transmission); // 64 transmissions later the bit is used again
    awaited |= 1L << transmission;
  }

  /** Whether it has been sent once, and its clients still wait for that transmission's reply. */
  boolean isInFirstFlight() {
    return inFlight && transmission == 1 && !expired;
  }

  /** Whether no reply to this transmission has come yet. */
  boolean isAwaited(long number) {
    return (awaited & 1L << number) != 0;
  }

  /** Whether no later transmission than this one was sent; request ids carry its low 16 bits. */
  boolean isLast(long number) {
    return (number & 0xffff) == (transmission & 0xffff);
  }

  /** A transmission was refused; after UNSETTLED it may still be executed. */
  void refused(long number, Status status) {
    awaited &= ~(1L << number);
    maybe |= status == Status.UNSETTLED;
    if (isLast(number)) {
      busy = status == Status.BUSY;
    }
  }

  /** The connection to a node is lost: what it has not replied to may have been executed. */
  void connectionLost(int to) {
    maybe |= unanswered() > (node == to ? 0 : 1);
  }

  /** The group has forgotten the session: what it has not replied to may have been executed. */
  void sessionLost() {
    maybe |= awaited != 0;
  }

  /** Number of transmissions without a reply. */
  int unanswered() {
    return Long.bitCount(awaited);
  }

  /** Prepares the batch for the pool. */
  void recycle() {
    empty();
    if (bytes.length > BYTES_KEPT) {
      bytes = new byte[BYTES_FIRST];
    }
    if (sinks.length > COMMANDS_KEPT) {
      sinks = new ReplySink[COMMANDS_FIRST];
    }
  }

  /** Whether no transmission so far has been or can still be executed. */
  boolean surelyNotDone() {
    return !maybe && awaited == 0;
  }

  public byte[] bytes() {
    return bytes;
  }

  public int length() {
    return length;
  }

  public int count() {
    return count;
  }

  ReplySink sink(int i) {
    return sinks[i];
  }

  /** Returns the sink that the command has had so far. */
  ReplySink replaceSink(int i, ReplySink sink) {
    ReplySink before = sinks[i];
    sinks[i] = sink;
    return before;
  }

  /** Replaces a command's sink by the result of its {@link ReplySink#onOverdue}. */
  void follow(int i, ReplySink follower) {
    sinks[i] = follower;
    followed |= follower != null;
  }

  /** Receives each command that was not carried out. */
  interface NotDone {
    /** Its slot has moved; {@code place}: its own in the batch. */
    void moved(int place, MovedCommand command);

    /** It waits for a transaction, and its reply will come late, under this id. */
    void waits(long id, MovedCommand command);

    /** A read has met a transaction: it must have its place in the log. */
    void needsOrder(MovedCommand command);

    /** It was executed, and its reply must be fetched. */
    void isLong(Signal.InPieces reply, ReplySink sink);
  }

  /** Passes on the fetched reply to a read whose changes are marked. */
  private record Marked(ReplySink sink, boolean changed, long moment) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (changed) {
        sink.onChanged(from, offset, length, moment);
      } else {
        sink.onUnchanged(from, offset, length, moment);
      }
    }

    @Override
    public void onError(Failure failure) {
      sink.onError(failure);
    }

    @Override
    public ReplyConsumer consumer() {
      return sink.consumer();
    }
  }

  /**
   * Hides the marks of the batch that a read joins when it is sent again. That batch's index may
   * have been learned after the read began, so "unchanged" would prove nothing.
   */
  private record Resent(ReplySink sink) implements ReplySink {
    @Override
    public Timing timing() {
      return sink.timing();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      sink.onError(failure);
    }

    @Override
    public void onMoved() {
      sink.onMoved();
    }

    @Override
    public ReplyConsumer consumer() {
      return sink.consumer();
    }

    @Override
    public boolean isForClient() {
      return sink.isForClient();
    }
  }

  /** Copies commands out of the batch, in ascending order of their places. */
  private final class Copier {
    private final Args args = new Args();
    private int next;
    private int end;

    MovedCommand copy(int place) {
      int from = end;
      for (; next <= place; next++) {
        from = end;
        end = CommandCodec.readArgs(bytes, from, length, args);
      }
      ReplySink sink = sinks[place];
      if (since >= 0 && !(sink instanceof Resent)) {
        sink = new Resent(sink);
      }
      return new MovedCommand(Arrays.copyOfRange(bytes, from, end), ordered, deadline, sink, null);
    }
  }

  /** Passes all its commands to {@code to}; none was ever sent. */
  void giveBack(java.util.function.Consumer<MovedCommand> to) {
    Copier copier = new Copier();
    for (int i = 0; i < count; i++) {
      to.accept(copier.copy(i));
    }
  }

  /**
   * Passes replies to the sinks of its first commands, and the node's times to their timings.
   *
   * @param known what the router itself knows of the reply's times
   * @throws IllegalArgumentException when a length is wrong
   */
  void deliver(GroupReply reply, ReplyTimes known, NotDone notDone) {
    byte[] replies = reply.bytes();
    int offset = reply.offset();
    int end = offset + reply.length();
    BatchTimes report = new BatchTimes(replies, offset, reply.length(), reply.count());
    ReplyTimes times = known;
    Copier copier = null;
    boolean marked =
        since >= 0
            && (reply.leaderHint() == ReplyBatch.CHANGES_MARKED
                || reply.leaderHint() == ReplyBatch.MARKED_AND_CURRENT);
    for (int i = 0; i < reply.count(); i++) {
      int size = Varint.readLength(replies, offset, end);
      int at = offset + Varint.size(size);
      offset = at + size;
      report.next();
      if (sinks[i] == null) {
        continue; // expired, and nobody follows it
      }
      times = times.with(report, ordered);
      sinks[i].timing().replied(times);
      Signal signal = Signal.of(replies, at, size);
      boolean changed = marked && signal instanceof Signal.Changed;
      if (changed) {
        at += Signal.Changed.BYTES;
        size -= Signal.Changed.BYTES;
        signal = Signal.of(replies, at, size);
      }
      if (signal instanceof Signal.InPieces held) {
        notDone.isLong(held, marked ? new Marked(sinks[i], changed, reply.moment()) : sinks[i]);
      } else if (changed) {
        sinks[i].onChanged(replies, at, size, reply.moment());
      } else if (signal instanceof Signal.Moved
          || signal instanceof Signal.LockWait
          || signal instanceof Signal.NeedsOrder) {
        copier = copier == null ? new Copier() : copier;
        handBack(i, signal, copier, notDone);
      } else if (marked) {
        sinks[i].onUnchanged(replies, at, size, reply.moment());
      } else {
        sinks[i].onReply(replies, at, size);
      }
    }
  }

  /** Passes on a command that the group has not executed yet. */
  private void handBack(int place, Signal signal, Copier copier, NotDone notDone) {
    ReplySink sink = sinks[place];
    sink.timing().waits(signal instanceof Signal.Moved ? Timing.Wait.RETRY : Timing.Wait.LOCK);
    switch (signal) {
      case Signal.Moved _ when expired -> sink.onMoved();
      case Signal.Moved _ -> notDone.moved(place, copier.copy(place));
      case Signal.LockWait(long id) -> notDone.waits(id, copier.copy(place));
      default -> notDone.needsOrder(copier.copy(place));
    }
  }
}
