package io.pontoon.router.command.blocking;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandTrace;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LateReplies;
import io.pontoon.router.cluster.reply.MovedCommand;
import io.pontoon.router.cluster.reply.OutcomeToken;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.RouterLoop;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Commands that wait at their groups, which send the replies when there are any. Whenever a group
 * has another leader, or that is reached anew, and now and then, it is asked for replies that were
 * lost on their way, and for commands that it has forgotten. Replies that have come it may forget.
 * One for each loop.
 */
public final class LateCommands implements LateReplies {
  private static final long ASK_NANOS = 20_000_000_000L;
  private static final long ASK_SOON_NANOS = 2_000_000_000L;
  private static final long RETRY_NANOS = 50_000_000;
  private static final int EXTRA_DEADLINES = 2;

  /** So many bytes of received replies are acknowledged without waiting for another write. */
  private static final int RECEIVED_BYTES_MAX = 16 << 10;

  /** Gets the reply of one command. */
  interface Receiver {
    /** The reply, or a {@link Signal} in its place. Returns whether the group may forget it. */
    boolean onLate(byte[] from, int offset, int length);

    ReplyConsumer consumer();
  }

  /** What is between this loop and one group. */
  private static final class Group {
    /** By id. */
    private final LinkedHashMap<Long, Receiver> waiting = new LinkedHashMap<>();

    /** Commands that the group may forget. */
    private final LinkedHashSet<Long> ended = new LinkedHashSet<>();

    /**
     * Whether those need a log entry of their own. An acknowledgement alone waits for the next
     * write or the timer, because its entry would delay the woken client's next command.
     */
    private boolean isDue;

    private int receivedBytes;

    /** Batches, by session, whose replies the group must not forget. */
    private final TreeMap<Long, TreeSet<Long>> asked = new TreeMap<>();

    /** By which connection it was asked; see {@link ClusterClient#connectionToLeader}. */
    private long askedBy;

    private long askedAt;

    /** Whether it has sent a reply that no command expects, and may still keep it. */
    private boolean mayKeepOrphan;

    Group(long now) {
      askedAt = now;
    }
  }

  private final RouterLoop loop;
  private final CommandSpec unblock;
  private final CommandSpec late;
  private final CommandSpec keepReplies;
  private final CommandSpec waitOn;
  private final CommandSpec outcome;
  private final CommandSpec prepare;
  private final KeptOutcomes keptOutcomes;

  /** By this the groups know the loop. */
  private final long self;

  private final Args args = new Args();
  private final ClientReads own = new ClientReads();

  /** Those without a reply, by id. */
  private final Map<Long, Receiver> expected = new LinkedHashMap<>();

  /** Those of them that wait for a transaction, until their deadline. */
  private final Map<Long, LockedCommand> locked = new LinkedHashMap<>();

  private final Map<Integer, Group> groups = new LinkedHashMap<>();

  /** Monotonic nanoseconds; see {@link #deadlineExtension}. */
  private long extendedUntil = Long.MIN_VALUE;

  LateCommands(CommandTable table, RouterLoop loop, Randomness randomness) {
    this.loop = loop;
    this.unblock = table.internal("unblock");
    this.late = table.internal("late");
    this.keepReplies = table.internal("keep_replies");
    this.waitOn = table.internal("wait_on");
    this.outcome = table.internal("outcome");
    this.prepare = table.internal("prepare");
    this.keptOutcomes = new KeptOutcomes(loop, this);
    this.self = randomness.nextLong();
  }

  /** The number by which groups know this loop. */
  long self() {
    return self;
  }

  boolean isPart(MovedCommand command) {
    return command.id() == prepare.id();
  }

  /** A command with this id may wait at its group. */
  void expect(long id, Receiver receiver) {
    expected.put(id, receiver);
  }

  boolean isExpected(long id, Receiver receiver) {
    return expected.get(id) == receiver;
  }

  /** An expected command does wait, at this group. */
  void waits(int group, long id) {
    of(group).waiting.put(id, expected.get(id));
  }

  /** A command is expected no longer; {@code group}: where it waited, 0 if it did not. */
  void over(int group, long id) {
    expected.remove(id);
    locked.remove(id);
    if (group != 0) {
      of(group).waiting.remove(id);
    }
  }

  private Group of(int group) {
    return groups.computeIfAbsent(group, none -> new Group(loop.now()));
  }

  /** The group may forget the command, or its reply. */
  void mayForget(int group, long id) {
    of(group).ended.add(id);
    of(group).isDue = true;
    loop.wake();
  }

  /**
   * Asks the group to forget a command that waits; it answers what became of it. False when it
   * cannot be asked now.
   */
  boolean end(int group, long id, ReplySink sink) {
    GroupLink link = loop.clusterClient().link(group);
    return link != null && add(link, unblock, true, ids(id), sink);
  }

  /** Ends a wait whose client may ask for the outcome later. */
  void endKeepingOutcome(int group, long id) {
    keptOutcomes.cancel(group, id);
  }

  /** Asks for the outcome of a wait, which ends it. False when the group cannot be asked now. */
  boolean askOutcome(int group, long id, ReplySink sink) {
    GroupLink link = loop.clusterClient().link(group);
    Args trace = Args.of(List.of(new CommandTrace(0, 0, 0, 0, id, true).encode()));
    return link != null && add(link, outcome, true, trace, sink);
  }

  /** Whether the group has been removed from the cluster, and all its waits with it. */
  boolean isRemoved(int group) {
    return loop.clusterClient().table().map().group(group) == null;
  }

  /** The error for a client whose blocking command is cancelled because its group is silent. */
  Failure cancelledError(int group, boolean resp3) {
    return OutcomeToken.ofCancelled(group, resp3, self)
        .error(
            loop.clusterClient().outcomeKey(),
            "group "
                + group
                + " did not confirm within the deadline; the command is cancelled and any element"
                + " that it pops is put back, so it is safe to send it again");
  }

  /**
   * Tells the group that somebody else has taken what it had for a command, which waits on. False
   * when it cannot be told now.
   */
  boolean waitOn(int group, long id, ReplySink sink) {
    GroupLink link = loop.clusterClient().link(group);
    return link != null && add(link, waitOn, true, ids(id), sink);
  }

  /** Sends a write about a waiting command to its group. False when it cannot be sent now. */
  boolean write(int group, CommandSpec spec, Args what, ReplySink sink) {
    GroupLink link = loop.clusterClient().link(group);
    loop.wake();
    return link != null && add(link, spec, true, what, sink);
  }

  private Args ids(long... ids) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * ids.length);
    args.reset(bytes.array());
    for (long each : ids) {
      args.add(bytes.position(), Long.BYTES);
      bytes.putLong(each);
    }
    return args;
  }

  private boolean add(GroupLink link, CommandSpec spec, boolean write, Args what, ReplySink sink) {
    return link.add(spec.id(), 0, write, own, what, sink, loop.now());
  }

  @Override
  public void onLate(int group, long id, byte[] from, int offset, int length) {
    Receiver receiver = expected.get(id);
    // One that is not expected may be so soon: the batch that says it waits was lost on its way.
    if (receiver != null && receiver.onLate(from, offset, length)) {
      acknowledge(of(group), id, length);
    } else if (receiver == null && !keptOutcomes.isCancelling(id)) {
      of(group).mayKeepOrphan = true;
    }
  }

  @Override
  public ReplyConsumer consumer(long id) {
    Receiver receiver = expected.get(id);
    return receiver == null ? ReplyConsumer.IN_PLACE : receiver.consumer();
  }

  @Override
  public void askAgain(int group) {
    of(group).askedBy = 0;
  }

  private void acknowledge(Group group, long id, int bytes) {
    group.ended.add(id);
    group.receivedBytes += bytes;
    group.isDue |= group.receivedBytes > RECEIVED_BYTES_MAX;
    loop.wake();
  }

  @Override
  public void waits(int group, long id, MovedCommand command, boolean again) {
    locked.put(id, new LockedCommand(loop, this, group, id, command));
    if (again) {
      of(group).askedBy = 0;
    }
  }

  /** At the end of each tick: tells the groups what they may forget. */
  public void flush() {
    for (Map.Entry<Integer, Group> each : groups.entrySet()) {
      LinkedHashSet<Long> ended = each.getValue().ended;
      if (!ended.isEmpty() && isRemoved(each.getKey())) {
        ended.clear();
      }
      GroupLink link = ended.isEmpty() ? null : loop.clusterClient().link(each.getKey());
      Group group = each.getValue();
      if (link != null && (group.isDue || link.hasOpenBatch() || loop.isStopping())) {
        long[] all = ended.stream().mapToLong(Long::longValue).toArray();
        if (add(link, unblock, true, ids(all), new Forgetting(this, each.getKey(), all))) {
          ended.clear();
          group.isDue = false;
          group.receivedBytes = 0;
        }
      }
      if (!each.getValue().asked.isEmpty()) {
        keepReplies(each.getKey(), each.getValue());
      }
    }
  }

  @Override
  public void keepReplies(int group, long session, long batch) {
    of(group).asked.computeIfAbsent(session, none -> new TreeSet<>()).add(batch);
    loop.wake();
  }

  private void keepReplies(int number, Group group) {
    GroupLink link = loop.clusterClient().link(number);
    Map.Entry<Long, TreeSet<Long>> asked = group.asked.firstEntry();
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * (1 + asked.getValue().size()));
    bytes.putLong(asked.getKey());
    asked.getValue().forEach(bytes::putLong);
    args.reset(bytes.array());
    args.add(0, Long.BYTES);
    args.add(Long.BYTES, bytes.capacity() - Long.BYTES);
    Keeping sink = new Keeping(number, asked.getKey(), List.copyOf(asked.getValue()));
    if (link == null || add(link, keepReplies, true, args, sink)) {
      group.asked.remove(asked.getKey());
    }
  }

  /** Tells again whose replies must be kept when it could not be told. */
  private final class Keeping implements ReplySink {
    private final int group;
    private final long session;
    private final List<Long> batches;

    Keeping(int group, long session, List<Long> batches) {
      this.group = group;
      this.session = session;
      this.batches = batches;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      loop.clusterClient().kept(group, session, batches);
    }

    @Override
    public void onError(Failure failure) {
      batches.forEach(batch -> keepReplies(group, session, batch));
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }

  /** Tells again what may be forgotten when it could not be told. */
  private record Forgetting(LateCommands late, int group, long[] ids) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      // the group has forgotten them
    }

    @Override
    public void onError(Failure failure) {
      late.loop.later(
          RETRY_NANOS, () -> Arrays.stream(ids).forEach(id -> late.mayForget(group, id)));
    }

    @Override
    public boolean isForClient() {
      return false;
    }
  }

  /** Every 100 ms. */
  public void onTimer(long now) {
    if (groups.isEmpty()) {
      return;
    }
    long extension = locked.isEmpty() ? 0 : deadlineExtension(now);
    List<LockedCommand> overdue =
        locked.values().stream().filter(each -> now - extension >= each.deadline()).toList();
    for (LockedCommand each : overdue) {
      locked.remove(each.id());
      each.giveUp();
    }
    ClusterClient cluster = loop.clusterClient();
    Set<Integer> withLongWaits = groupsWithLongWaits(now);
    for (Map.Entry<Integer, Group> each : groups.entrySet()) {
      Group group = each.getValue();
      if (!group.ended.isEmpty()) {
        group.isDue = true;
        loop.wake();
      }
      long connection = cluster.connectionToLeader(each.getKey());
      // Only a request finds a leader again that was silent, since no election announces it.
      long interval = group.mayKeepOrphan || connection == 0 ? ASK_SOON_NANOS : ASK_NANOS;
      if (withLongWaits.contains(each.getKey())) {
        interval = Math.min(interval, cluster.deadline() / 8);
      }
      group.mayKeepOrphan &= !isRemoved(each.getKey());
      if ((connection != 0 && connection != group.askedBy) || now - group.askedAt > interval) {
        ask(each.getKey(), group, connection, now);
      }
    }
    groups.keySet().stream().filter(this::isRemoved).toList().forEach(this::resendWaits);
    groups
        .values()
        .removeIf(group ->
            !group.mayKeepOrphan
                && group.waiting.isEmpty()
                && group.ended.isEmpty()
                && group.asked.isEmpty());
  }

  /**
   * The groups at which a command has waited for a lock for a quarter of its time. They are asked
   * whether a copy is the reason; see {@link Signal.Copying}.
   */
  private Set<Integer> groupsWithLongWaits(long now) {
    long soon = now + loop.clusterClient().deadline() / 4 * 3;
    return locked.values().stream()
        .filter(each -> each.deadline() < soon)
        .map(LockedCommand::group)
        .collect(Collectors.toSet());
  }

  /**
   * A group is removed only when it keeps no reply, or would have dropped it. A locked command is
   * left to its deadline.
   */
  private void resendWaits(int removed) {
    for (long id : List.copyOf(of(removed).waiting.keySet())) {
      if (!locked.containsKey(id)) {
        byte[] resend = new Signal.Resend().reply();
        onLate(removed, id, resend, 0, resend.length);
      }
    }
  }

  /**
   * A long script of this router may be what holds the locks. It can take several times as long as
   * on Redis, so commands wait longer for it, and for its commit.
   */
  private long deadlineExtension(long now) {
    long deadline = loop.clusterClient().deadline();
    if (loop.clients().scripts().hasLong()) {
      extendedUntil = now + deadline / 2;
    }
    return now < extendedUntil ? EXTRA_DEADLINES * deadline : 0;
  }

  private void ask(int number, Group group, long connection, long now) {
    GroupLink link = loop.clusterClient().link(number);
    if (link == null || isRemoved(number) || (group.waiting.isEmpty() && !group.mayKeepOrphan)) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * (1 + group.waiting.size())).putLong(self);
    group.waiting.keySet().forEach(bytes::putLong);
    args.reset(bytes.array());
    args.add(0, Long.BYTES);
    args.add(Long.BYTES, bytes.position() - Long.BYTES);
    if (add(link, late, false, args, new Told(number, group))) {
      group.askedBy = connection;
      group.askedAt = now;
      group.mayKeepOrphan &= connection == 0; // Without a leader the request may well fail.
    }
  }

  /** Late replies that were asked for. */
  private final class Told implements ReplySink {
    private final int number;
    private final Group group;

    /** The ids in the request. A client may since have got a token for the outcome of one. */
    private final Set<Long> named;

    Told(int number, Group group) {
      this.named = new LinkedHashSet<>(group.waiting.keySet());
      this.number = number;
      this.group = group;
    }

    @Override
    public ReplyConsumer consumer() {
      return ReplyConsumer.IN_PLACE;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (from[offset] != '*') {
        return;
      }
      int at = ReplyScan.afterLine(from, offset);
      for (long i = ReplyScan.number(from, offset); i > 0; i--) {
        int size = (int) ReplyScan.number(from, at);
        int content = ReplyScan.afterLine(from, at);
        long id = ByteBuffer.wrap(from).getLong(content);
        if (isOrphan(id)) {
          mayForget(number, id);
        } else {
          onLate(number, id, from, content + Long.BYTES, size - Long.BYTES);
        }
        at = content + size + 2;
      }
    }

    /**
     * Whether nobody here expects the reply, and no batch is left that could bring its id. The id
     * may have been lost with a session.
     */
    private boolean isOrphan(long id) {
      GroupLink link = loop.clusterClient().link(number);
      return !expected.containsKey(id)
          && !named.contains(id)
          && !keptOutcomes.isCancelling(id)
          && link != null
          && link.idle();
    }

    @Override
    public void onError(Failure failure) {
      group.askedBy = 0; // it is asked again soon
    }
  }
}
