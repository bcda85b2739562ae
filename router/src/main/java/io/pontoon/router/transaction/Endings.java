package io.pontoon.router.transaction;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.message.EventOrder;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;

/**
 * Numbers the attempts of one loop, and tells the groups how each has ended until all have heard
 * it. With each end they learn below which number all are settled, and may forget those.
 */
public final class Endings {
  private static final long AGAIN_NANOS = 500_000_000;

  /** For so long a commit waits for something that leaves with it. */
  private static final long COMMIT_NANOS = 1_000_000;

  /** See {@link #holdCommits}. Clients of other routers may wait so long for the keys. */
  private static final long HELD_NANOS = 5_000_000;

  /** An unsettled attempt is a straggler once so many later ones have begun. */
  private static final int STRAGGLER_LAG = 256;

  private static final int STRAGGLERS_MAX = 128;

  /** One ending in so many lists the stragglers. It is a prime, so that all groups get some. */
  private static final int LISTING_PERIOD = 17;

  /** Gets the replies of parts that are carried out only when they are committed. */
  interface Listener {
    void carriedOut(int group, byte[] replies);

    /** See {@link ReplySink#consumer}. */
    default ReplyConsumer commitConsumer(int group) {
      return ReplyConsumer.COPYING;
    }

    /** The group does not tell what it has answered. */
    void isSilent(int group);

    /** Is told of the times of these replies. */
    default Timing commitTiming() {
      return Timing.NONE;
    }
  }

  private final TransactionContext context;
  private final CommandSpec commit;
  private final CommandSpec abort;
  private final CommandSpec resolve;
  private final long self;
  private final Args args = new Args();
  private long numbers;
  private long committed;

  /** Those of which not all groups are known to have heard the end. */
  private final TreeSet<Long> unsettled = new TreeSet<>();

  /** Commits that the groups have not been sent yet. */
  private final List<Ending> commits = new ArrayList<>();

  private boolean commitsPlanned;
  private long heldUntil;

  Endings(CommandTable table, TransactionContext context) {
    this.context = context;
    this.commit = table.internal("commit");
    this.abort = table.internal("abort");
    this.resolve = table.internal("resolve");
    this.self = context.randomness.nextLong();
  }

  TransactionContext context() {
    return context;
  }

  /** By this the groups know the loop. */
  public long self() {
    return self;
  }

  /** How many transactions with parts the loop has committed. */
  long committed() {
    return committed;
  }

  /** Begins an attempt, which must be ended here; returns its number. */
  long open() {
    unsettled.add(++numbers);
    return numbers;
  }

  /** A group has not granted its part and never will: these are told to do nothing. */
  void abort(long number, List<Integer> groups) {
    new Ending(abort, number, groups, null).send();
  }

  /**
   * Sends the group a request that only its leader answers, and that waits for no lock: the abort
   * of a number that no attempt has. Returns false if the group's queue is full.
   */
  boolean probe(int group, ReplySink sink) {
    GroupLink link = context.link(group);
    long number = open();
    Args name = name(number);
    unsettled.remove(number);
    return link != null && context.send(link, abort, false, name, sink);
  }

  /** It is not known whether all groups have granted their parts: they are told to find out. */
  void resolve(long number, List<Integer> groups) {
    new Ending(resolve, number, groups, null).send();
  }

  /** All groups have granted their parts, and the replies are yet to come. */
  void commit(long number, List<Integer> groups, EventOrder order, Listener listener) {
    committed++;
    Ending ending = new Ending(commit, number, groups, listener);
    ending.order = order == null ? null : order.encode();
    ending.send();
  }

  /**
   * All groups have granted their parts; {@code answer} replies to the clients. While keyspace
   * events are on, that waits for the commits, or the events of a client's next command could come
   * first.
   *
   * @param order null while they are off
   */
  void commitSoon(long number, List<Integer> groups, EventOrder order, Runnable answer) {
    committed++;
    if (order == null) {
      answer.run();
      commitSoon(number, groups);
    } else {
      Ending ending = new Ending(commit, number, groups, null);
      ending.order = order.encode();
      ending.answer = answer;
      ending.send();
    }
  }

  /**
   * All groups have granted their parts. Nobody waits for this: it leaves with the next command.
   */
  void commitSoon(long number, List<Integer> groups) {
    commits.add(new Ending(commit, number, groups, null));
    if (!commitsPlanned) {
      commitsPlanned = true;
      context.loop.later(COMMIT_NANOS, this::onTimer);
    }
  }

  private void onTimer() {
    commitsPlanned = areCommitsHeld() && !commits.isEmpty();
    if (commitsPlanned) {
      context.loop.later(COMMIT_NANOS, this::onTimer);
    } else {
      sendCommits();
    }
  }

  /** A pipeline is about to send its next run, whose log entries can take the commits too. */
  public void holdCommits() {
    heldUntil = context.loop.now() + HELD_NANOS;
  }

  boolean areCommitsHeld() {
    long left = heldUntil - context.loop.now();
    return left > 0 && left <= HELD_NANOS;
  }

  /**
   * Sends the commits that wait. Called before a client's next command is sent: so the groups write
   * both to disk at once, and that command finds no key held by what was answered before it.
   */
  public void sendCommits() {
    for (int i = 0; i < commits.size(); i++) {
      commits.get(i).send();
    }
    commits.clear();
  }

  /** The arguments of rows that end a part. */
  public Args name(long number) {
    int listed = 1 + (number % LISTING_PERIOD == 0 ? stragglers() : 0);
    ByteBuffer id = ByteBuffer.allocate((2 + listed) * Long.BYTES).putLong(self).putLong(number);
    Iterator<Long> oldest = unsettled.iterator();
    while (id.hasRemaining()) {
      id.putLong(oldest.hasNext() ? oldest.next() : numbers + 1);
    }
    args.reset(id.array());
    args.add(0, 2 * Long.BYTES);
    args.add(2 * Long.BYTES, listed * Long.BYTES);
    return args;
  }

  /**
   * How many of the oldest unsettled attempts to list. Groups would otherwise remember all that end
   * during one long transaction, until they have no room for more.
   */
  private int stragglers() {
    return context.routes().map().version() < ClusterVersion.SETTLED_GAPS
        ? 0
        : (int) unsettled.headSet(numbers - STRAGGLER_LAG).stream().limit(STRAGGLERS_MAX).count();
  }

  /** Tells the groups how a transaction has ended, until all have heard it. */
  private final class Ending {
    private final CommandSpec how;
    private final long number;
    private final List<Integer> groups;

    /** Who is told what the groups answer; null when nobody is. */
    private final Listener listener;

    /** An encoded {@link EventOrder}; null for none. */
    private byte[] order;

    /** Runs once, when all groups have heard it or one does not answer; may be null. */
    private Runnable answer;

    Ending(CommandSpec how, long number, List<Integer> groups, Listener listener) {
      this.listener = listener;
      this.how = how;
      this.number = number;
      this.groups = new ArrayList<>(groups);
    }

    void send() {
      List.copyOf(groups).forEach(this::send);
      settle();
    }

    private void send(int group) {
      GroupLink link = context.link(group);
      if (link == null || context.routes().map().group(group) == null) {
        if (listener != null) {
          listener.isSilent(group); // it was deleted after it had granted its part
        }
        heard(group);
        return;
      }
      Heard heard = new Heard(this, group);
      Args name = name(number);
      Args all = order == null ? name : Args.of(List.of(name.bytes(0), name.bytes(1), order));
      if (!context.send(link, how, false, all, heard)) {
        sendLater(group);
      }
    }

    private void answer() {
      Runnable once = answer;
      answer = null;
      if (once != null) {
        once.run();
      }
    }

    private void sendLater(int group) {
      answer();
      context.loop.later(AGAIN_NANOS, () -> send(group));
    }

    private void heard(int group) {
      groups.remove((Integer) group);
      settle();
    }

    private void settle() {
      if (groups.isEmpty()) {
        unsettled.remove(number);
        answer();
      }
    }
  }

  /** A group has heard how a transaction has ended, or perhaps not. */
  private record Heard(Ending ending, int group) implements ReplySink {
    @Override
    public Timing timing() {
      return ending.listener == null ? Timing.NONE : ending.listener.commitTiming();
    }

    @Override
    public ReplyConsumer consumer() {
      return ending.listener == null
          ? ReplyConsumer.IN_PLACE
          : ending.listener.commitConsumer(group);
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (ending.listener != null) {
        if (from[offset] == '*') {
          ending.listener.carriedOut(group, HeldReplies.keep(from, offset, length));
        } else {
          ending.listener.isSilent(group);
        }
      }
      if (from[offset] != ':') {
        ending.heard(group);
      } else {
        ending.sendLater(group); // its part has not ended yet
      }
    }

    @Override
    public void onError(Failure failure) {
      if (ending.listener != null) {
        ending.listener.isSilent(group);
      }
      ending.sendLater(group);
    }

    @Override
    public boolean isForClient() {
      return false;
    }

    @Override
    public void onMoved() {
      ending.send(group); // the group has taken back all that was not sent to it yet
    }
  }
}
