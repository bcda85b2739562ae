package io.pontoon.node.blocked;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.StoredPop;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.transaction.LockTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Commands that found nothing to do and wait for their keys to change (BLPOP), and the replies that
 * came of it later, until the router has them. Part of a group's replicated state: it changes only
 * when entries of the log are applied, so that an element goes to one client whoever leads.
 *
 * <p>A router loop that its leader cannot reach is <em>held</em>: nothing is given to its clients,
 * which may be gone, until it is heard again. After {@link #HELD_MILLIS} its commands are
 * forgotten; should it return, it sends them anew. Its late replies are kept longer, because they
 * hold popped elements; then the leader {@linkplain #drop drops} them too.
 *
 * <p>Commands that wait for a transaction's keys are here, too, until their routers have the
 * replies. They name no keys: it is {@code LockTable} that knows when their turn comes, and they
 * are carried out whoever listens.
 *
 * <p>Not thread-safe: owned by the lane of its group.
 */
public final class BlockedCommands {
  private static final int COMMANDS_MAX = 100_000;
  private static final int BYTES_MAX = 64 << 20;

  /** What a command takes beside its bytes. */
  private static final int OVERHEAD = 300;

  private static final long HELD_MILLIS = 10_000;

  /** How long the late replies of a held router loop are kept. */
  private static final long LOST_MILLIS = 60_000;

  /** With more bytes of replies than this, they are kept only for {@link #HELD_MILLIS}. */
  private static final int LOST_BYTES_MAX = BYTES_MAX / 8;

  /** While a router loop has not confirmed so many bytes of replies, its commands are not woken. */
  private static final int UNCONFIRMED_BYTES_MAX = 4 << 20;

  /** Older replies do not count for that: some are kept for minutes, for CLIENT OUTCOME. */
  private static final long UNCONFIRMED_MILLIS = 1_000;

  private static final long EXPECTED_MILLIS = 500;
  private static final long REPLY_MILLIS = 10 * 60_000;
  private static final long NOT_HELD = -1;

  /** What becomes of a command, as encoded. */
  private static final int WAITS = 0;

  private static final int REPLIED = 1;
  private static final int TURN = 2;

  /** Stands before one of these, with the ticket behind it. */
  private static final int TICKET = 3;

  /** Precedes all of these for a command that was sent at cluster version 6 or later. */
  private static final int REVISED = 4;

  /** Stands between the ticket and the state, with the stored pop behind it. */
  private static final int POP = 5;

  private static final int TICKETS_PER_MILLI = 1_000;

  /** One event loop of a router, whose clients wait. */
  public static final class RouterLoop {
    private final long id;
    private final LinkedHashMap<Long, Command> commands = new LinkedHashMap<>();
    private long heldSince = NOT_HELD;

    /** Whether it is held only since a new leader has yet to hear it: nobody passes its clients. */
    private boolean expected;

    /** What its late replies count for. */
    private int replyBytes;

    /** The same by the time of the replies. */
    private final TreeMap<Long, Integer> replyBytesByTime = new TreeMap<>();

    /** How many of its commands are {@link Command#revised} and {@link Command#isDroppable}. */
    private int revised;

    RouterLoop(long id) {
      this.id = id;
    }

    public long id() {
      return id;
    }

    public boolean isHeld() {
      return heldSince != NOT_HELD;
    }

    private void count(Command command, int sign) {
      if (command.charge > 0) {
        replyBytes += sign * command.charge;
        replyBytesByTime.merge(
            command.repliedAt, sign * command.charge, (a, b) -> a + b == 0 ? null : a + b);
      }
    }

    /** Whether so many of its recent replies are unconfirmed that it is sent no more. */
    private boolean isBehind(long now) {
      return replyBytes > UNCONFIRMED_BYTES_MAX
          && replyBytesByTime.tailMap(now - UNCONFIRMED_MILLIS).values().stream()
                  .mapToInt(Integer::intValue)
                  .sum()
              > UNCONFIRMED_BYTES_MAX;
    }

    boolean isExpected() {
      return expected;
    }

    /** Whether it has been unreachable for so long that the leader is to {@link #drop} it. */
    public boolean isLost(long now) {
      long kept = replyBytes > LOST_BYTES_MAX ? HELD_MILLIS : LOST_MILLIS;
      return revised > 0 && isHeld() && !expected && now - heldSince >= kept;
    }

    /** Whether it has been expected in vain. */
    public boolean isOverdue(long now) {
      return expected && now - heldSince > EXPECTED_MILLIS;
    }

    /**
     * Whether it may be {@linkplain #expect expected}: replicas that know of tickets know of that.
     */
    public boolean hasTickets() {
      return commands.values().stream().anyMatch(command -> command.ticket != 0);
    }
  }

  /** A command that waits, or that has a late reply. */
  public static final class Command {
    private final long id;
    private final RouterLoop from;
    private final List<ByteBuffer> keys;
    private final byte[] encoded;
    private byte[] reply;
    private long repliedAt;

    /** Its place in the queues, which it keeps when it is sent to another group; 0 for none. */
    private long ticket;

    /**
     * Orders those with the same ticket. The numbers may differ between replicas, their order does
     * not.
     */
    private long arrival;

    /** What its router was told when its turn came; null when it was not. */
    private byte[] turn;

    /** What the reply counts for. */
    private int charge;

    /**
     * Whether it was sent at cluster version 6 or later. Before that version a push to a move's
     * destination woke it too, and such log entries must replay as they did.
     */
    private final boolean revised;

    /** Whether its keys are counted in {@link BlockedCommands#linked}. */
    private boolean isLinking;

    /** Whether its keys are counted in {@link BlockedCommands#awaitedAcross}. */
    private boolean isAcross;

    private final WaitKind kind;
    private final boolean waitsForFirstKeyOnly;
    private final ByteBuffer consumerGroup;

    Command(long id, RouterLoop from, List<ByteBuffer> keys, byte[] encoded, boolean revised) {
      this.id = id;
      this.from = from;
      this.keys = keys;
      this.encoded = encoded;
      this.revised = revised;
      this.kind = keys.isEmpty() ? WaitKind.NONE : WaitKind.of(encoded);
      this.waitsForFirstKeyOnly = revised && WaitKind.isMove(encoded);
      this.consumerGroup = kind == WaitKind.STREAM ? WaitKind.consumerGroup(encoded) : null;
    }

    /** What in this key wakes it. */
    public WaitKind kindAt(ByteBuffer key) {
      return waitsForFirstKeyOnly && !key.equals(keys.getFirst()) ? WaitKind.NONE : kind;
    }

    /** Null unless it reads streams for a consumer group. */
    public ByteBuffer consumerGroup() {
      return consumerGroup;
    }

    long ticket() {
      return ticket;
    }

    long arrival() {
      return arrival;
    }

    public boolean hasTurn() {
      return turn != null;
    }

    public long id() {
      return id;
    }

    public RouterLoop from() {
      return from;
    }

    /** Those that it waits for; none when it waits for a transaction. */
    List<ByteBuffer> keys() {
      return keys;
    }

    /** As {@code CommandCodec} writes it. */
    public byte[] encoded() {
      return encoded;
    }

    /** Null as long as it waits. */
    public byte[] reply() {
      return reply;
    }

    /** What its reply counts for, the same on all replicas. */
    public int charge() {
      return charge;
    }

    /** What its router is to be told; null for nothing. */
    public byte[] told() {
      return reply == null ? turn : reply;
    }

    private boolean waitsForLock() {
      return keys.isEmpty();
    }

    /** One that waits for a lock stays until it has been executed. */
    private boolean isDroppable() {
      return reply != null || !waitsForLock();
    }

    private int bytes() {
      int bytes = OVERHEAD + encoded.length + charge;
      for (ByteBuffer key : keys) {
        bytes += key.limit() + OVERHEAD / 3;
      }
      return bytes;
    }
  }

  private final LinkedHashMap<Long, RouterLoop> loops = new LinkedHashMap<>();
  private final LinkedHashMap<Long, Command> commands = new LinkedHashMap<>();

  /** Those that wait, in the order in which they came. */
  private final LinkedHashMap<ByteBuffer, WaitQueue> waiting = new LinkedHashMap<>();

  private final LinkedKeys linked = new LinkedKeys();
  private final LinkedKeys awaitedAcross = new LinkedKeys();
  private final ConsumerTurns consumerTurns = new ConsumerTurns();
  private final StoredPops pops = new StoredPops();
  private int bytes;
  private long allowed = Long.MAX_VALUE;
  private long arrivals;

  /** Whether the current entry has the rules of {@link ClusterVersion#STABLE_WAITS}. */
  private boolean stable;

  /** No time-out of {@link #expire} is before this time. */
  private long expireAt = Long.MAX_VALUE;

  /** Keys with waiting commands that have changed since those were last tried. */
  private final LinkedHashSet<ByteBuffer> changed = new LinkedHashSet<>();

  /** Keys whose commands are tried again when a router loop has confirmed replies. */
  private final LinkedHashSet<ByteBuffer> deferred = new LinkedHashSet<>();

  /** Held router loops from which the current entry has brought a new blocked command. */
  private final LinkedHashSet<RouterLoop> unheard = new LinkedHashSet<>();

  /** What has got its reply since {@link #takeReplied}. */
  private List<Command> replied = new ArrayList<>();

  /** The router loops of which the last commands spoke. */
  private List<Long> heard = List.of();

  public boolean isEmpty() {
    return loops.isEmpty();
  }

  public LinkedKeys linked() {
    return linked;
  }

  /** The lists and sorted sets on which clients are blocked whose routers pop for them. */
  public LinkedKeys awaitedAcross() {
    return awaitedAcross;
  }

  public StoredPops pops() {
    return pops;
  }

  /** Stores a pop with the waiting command that has this ID. */
  public void storePop(long id, StoredPop pop) {
    bytes += pops.add(id, pop);
  }

  /** Drops the pop that is stored with a command, if it has one. */
  public void dropPop(long id) {
    bytes -= pops.remove(id);
  }

  /** Bytes on the heap, about. */
  public int bytes() {
    return bytes;
  }

  /** Lowers the bound on blocked commands to this many bytes, until the next call. */
  public void allow(long bytes) {
    allowed = bytes;
  }

  /** Selects the rules for the next entry. */
  public void stable(boolean ofEntry) {
    if (ofEntry && !stable) {
      expireAt = Long.MIN_VALUE; // earlier entries may have left it too late
    }
    stable = ofEntry;
  }

  /** How long a late reply may be. */
  public int room() {
    return Math.max(0, BYTES_MAX - bytes);
  }

  public Collection<RouterLoop> loops() {
    return loops.values();
  }

  /** Whether any command of this router loop waits or has a late reply. */
  public boolean knows(long loop) {
    return loops.containsKey(loop);
  }

  /** Notes which router loop a command comes from. */
  public void hear(long loop) {
    if (heard.isEmpty()) {
      heard = new ArrayList<>();
    }
    if (!heard.contains(loop)) {
      heard.add(loop);
    }
  }

  /** The router loops that were heard since the last call. */
  public List<Long> takeHeard() {
    List<Long> last = heard;
    heard = List.of();
    return last;
  }

  /**
   * A ticket behind all that wait for these keys. It is made of the log's time, so those of
   * different groups compare.
   */
  public long nextTicket(List<ByteBuffer> keys, long now) {
    long ticket = now * TICKETS_PER_MILLI;
    for (ByteBuffer key : keys) {
      WaitQueue of = waiting.get(key);
      ticket = of == null ? ticket : Math.max(ticket, of.all().last().ticket + 1);
    }
    return ticket;
  }

  /** Has a command wait for its keys; returns false when too many do. */
  public boolean add(
      long id, long loop, List<ByteBuffer> keys, byte[] encoded, long ticket, boolean revised) {
    if (commands.size() >= COMMANDS_MAX
        || bytes >= Math.min(BYTES_MAX, allowed)
        || commands.containsKey(id)) {
      return false;
    }
    RouterLoop from = loops.computeIfAbsent(loop, RouterLoop::new);
    Command command = new Command(id, from, keys, encoded, revised);
    command.ticket = ticket;
    put(command);
    if (stable && from.isHeld() && !command.waitsForLock()) {
      unheard.add(from);
    }
    return true;
  }

  private void put(Command command) {
    command.arrival = ++arrivals;
    commands.put(command.id, command);
    command.from.commands.put(command.id, command);
    command.from.count(command, 1);
    command.from.revised += command.revised && command.isDroppable() ? 1 : 0;
    bytes += command.bytes();
    if (command.reply == null) {
      for (ByteBuffer key : command.keys) {
        waiting.computeIfAbsent(key, WaitQueue::new).add(command);
      }
      command.isLinking = command.keys.size() > 1;
      if (command.isLinking) {
        linked.count(command.keys, 1);
      }
      command.isAcross = !command.keys.isEmpty() && WaitKind.isAwait(command.encoded);
      if (command.isAcross) {
        awaitedAcross.count(command.keys, 1);
      }
    }
  }

  /** Null when it is not known. */
  public Command find(long id) {
    return commands.get(id);
  }

  /** Forgets a command. */
  public void remove(Command command) {
    stopWaiting(command);
    passOn(command);
    resumeDeferred();
    bytes -= command.bytes();
    command.from.count(command, -1);
    command.from.revised -= command.revised && command.isDroppable() ? 1 : 0;
    commands.remove(command.id);
    command.from.commands.remove(command.id);
    if (command.from.commands.isEmpty()) {
      loops.remove(command.from.id);
    }
  }

  /**
   * Whether a command that a change of this key would wake must wait until its router has confirmed
   * earlier replies. The key then counts as changed again.
   */
  public boolean defers(Command command, ByteBuffer key, long now) {
    boolean defers = command.revised && command.from.isBehind(now);
    if (defers) {
      deferred.add(key);
    }
    return defers;
  }

  /** Whether deferred commands need nothing but a log entry to be tried again. */
  public boolean isDeferralOver(long now) {
    return !deferred.isEmpty() && loops.values().stream().noneMatch(loop -> loop.isBehind(now));
  }

  /** Whether any commands need nothing but a log entry to be tried again. */
  public boolean needsEntry(long now) {
    return isDeferralOver(now) || consumerTurns.isAnyDue(now);
  }

  private void resumeDeferred() {
    while (!deferred.isEmpty()) {
      ByteBuffer key = deferred.removeFirst();
      changed(key.array(), 0, key.limit());
    }
  }

  /** Has the router send a command again whose reply is too large to be kept here. */
  public boolean sendAgain(Command command, long now) {
    if (command.revised) {
      reply(command, new Signal.Resend(command.ticket).reply(), now);
    }
    return command.revised;
  }

  /** The command has had its turn at its keys; whoever waits behind it may get what is there. */
  private void passOn(Command command) {
    if (command.turn != null) {
      command.turn = null;
      consumerTurns.remove(command);
      reindex(command);
      command.keys.forEach(key -> changed(key.array(), 0, key.limit()));
    }
  }

  private void reindex(Command command) {
    for (ByteBuffer key : command.keys) {
      WaitQueue of = waiting.get(key);
      if (of != null) {
        of.update(command);
      }
    }
  }

  /**
   * It is the command's turn at a key; its router is told so, and takes what is there. Until then
   * the command keeps its place, and one thing of those that the key holds is left to it.
   */
  public void turn(Command command, byte[] told) {
    command.turn = told;
    reindex(command);
    replied.add(command);
  }

  /** As {@link #turn} for a stream consumer, for which the later ones of its group wait. */
  public void consumerTurn(Command command, byte[] told, long now) {
    turn(command, told);
    consumerTurns.add(command, now + ConsumerTurns.TURN_MILLIS);
  }

  /** Whether a stream consumer has had its turn for so long that nobody waits for it. */
  public boolean hasExpiredTurn(Command command) {
    return command.hasTurn() && consumerTurns.deadline(command) == ConsumerTurns.EXPIRED;
  }

  /** Somebody else has taken what the command was told of: it waits on, in its place. */
  public void waitOn(Command command) {
    passOn(command);
  }

  private void stopWaiting(Command command) {
    dropPop(command.id);
    if (command.isLinking) {
      command.isLinking = false;
      linked.count(command.keys, -1);
    }
    if (command.isAcross) {
      command.isAcross = false;
      awaitedAcross.count(command.keys, -1);
    }
    for (ByteBuffer key : command.keys) {
      WaitQueue of = waiting.get(key);
      if (of != null) {
        of.remove(command);
        if (of.isEmpty()) {
          waiting.remove(key);
        }
      }
    }
    if (command.revised && command.from.expected && command.reply == null) {
      // It has kept those behind it from being woken.
      command.keys.forEach(key -> changed(key.array(), 0, key.limit()));
    }
  }

  /** A command has its reply, which is kept until the router has it. */
  public void reply(Command command, byte[] reply, long now) {
    reply(command, reply, reply.length, now);
  }

  /** {@code charge}: what the reply counts for, the same on all replicas even if it is not. */
  public void reply(Command command, byte[] reply, int charge, long now) {
    stopWaiting(command);
    bytes += charge;
    command.from.count(command, -1);
    command.from.revised += command.revised && !command.isDroppable() ? 1 : 0;
    command.charge = charge;
    command.reply = reply;
    passOn(command);
    command.repliedAt = now;
    command.from.count(command, 1);
    replied.add(command);
    expireAt = Math.min(expireAt, now + REPLY_MILLIS);
  }

  /** The commands that {@link #takeReplied} will return. */
  List<Command> replied() {
    return replied;
  }

  /** What has got its reply since the last call. */
  public List<Command> takeReplied() {
    if (replied.isEmpty()) {
      return List.of();
    }
    List<Command> taken = replied;
    replied = new ArrayList<>();
    return taken;
  }

  /** Commands of a router loop that have something to tell it. */
  public List<Command> repliedTo(long loop) {
    RouterLoop from = loops.get(loop);
    return from == null
        ? List.of()
        : from.commands.values().stream().filter(command -> command.told() != null).toList();
  }

  /** A key has changed: commands may find something now. */
  public void changed(byte[] key, int offset, int length) {
    ByteBuffer name = ByteBuffer.wrap(key, offset, length);
    if (waiting.containsKey(name) && !changed.contains(name)) {
      byte[] own = new byte[length];
      System.arraycopy(key, offset, own, 0, length);
      changed.add(ByteBuffer.wrap(own));
    }
  }

  /** Whether {@link #nextChanged} has any. */
  public boolean hasChanged() {
    return !changed.isEmpty();
  }

  /** The next key that has changed; null when there is none. */
  public ByteBuffer nextChanged() {
    return changed.isEmpty() ? null : changed.removeFirst();
  }

  /** Null if no command waits for the key. */
  WaitQueue queue(ByteBuffer key) {
    return waiting.get(key);
  }

  /** See {@link WaitQueue#next}. */
  public Command next(ByteBuffer key, WaitKind kind, long elements, LockTable locks) {
    WaitQueue of = waiting.get(key);
    return of == null ? null : of.next(kind, elements, locks);
  }

  /** How many commands wait for a key whose turn it is. */
  public int turns(ByteBuffer key) {
    WaitQueue of = waiting.get(key);
    return of == null ? 0 : of.turns();
  }

  public boolean awaits(ByteBuffer key) {
    return waiting.containsKey(key);
  }

  public boolean awaitsAnyKey() {
    return !waiting.isEmpty();
  }

  /**
   * A copy of the keys for which commands wait. It is sorted, because a snapshot does not preserve
   * the order of the keys, and the order decides which of two commands gets an element.
   */
  public List<ByteBuffer> awaited() {
    return stable ? waiting.keySet().stream().sorted().toList() : List.copyOf(waiting.keySet());
  }

  /** See {@link WaitQueue#visitReaders}. */
  public void visitReaders(ByteBuffer key, Predicate<Command> visitor) {
    WaitQueue of = waiting.get(key);
    if (of != null) {
      of.visitReaders(visitor);
    }
  }

  /** A new leader has not heard a router loop yet: it is held, and the queues wait for it. */
  public void expect(long loop, long now) {
    RouterLoop from = loops.get(loop);
    if (from != null && !from.isHeld()) {
      hold(from, true, true, now);
    }
  }

  /** Its leader cannot reach a router loop any more, or can again. */
  public void hold(long loop, boolean hold, long now) {
    RouterLoop from = loops.get(loop);
    if (from != null && (from.isHeld() != hold || from.expected)) {
      hold(from, hold, false, now);
    }
  }

  private void hold(RouterLoop from, boolean hold, boolean expected, long now) {
    boolean queuesGoOn = !hold || from.expected;
    boolean wasInLine = !from.isHeld() || from.expected;
    resumeDeferred();
    from.expected = expected;
    from.heldSince = hold ? now : NOT_HELD;
    if (hold) {
      expireAt = Math.min(expireAt, now + HELD_MILLIS);
      from.commands.values().forEach(this::passOn);
    }
    for (Command command : from.commands.values()) {
      // An expected router's pops keep their places, so a leader change moves none of them.
      if (wasInLine != (!hold || expected) || command.kind == WaitKind.STREAM) {
        reindex(command);
      }
      if (queuesGoOn && command.reply == null) {
        command.keys.forEach(key -> changed(key.array(), 0, key.limit()));
      }
    }
  }

  /** A router loop is gone: forgets its waits for keys and its late replies. */
  public void drop(long loop, long now) {
    RouterLoop from = loops.get(loop);
    if (stable && from != null && !from.isLost(now)) {
      return; // the leader has counted an outage that an earlier section has taken back
    }
    for (Command command :
        from == null ? List.<Command>of() : List.copyOf(from.commands.values())) {
      if (command.isDroppable()) {
        remove(command);
      }
    }
  }

  /** Forgets all commands, with their replies. */
  public void clear() {
    List.copyOf(commands.values()).forEach(this::remove);
    changed.clear();
  }

  /** These keys leave the group: the router sends the commands blocked on them again. */
  public void keysLeft(Predicate<byte[]> leaving, long now) {
    for (ByteBuffer key : awaited()) {
      // Who has waited for this key may have left with an earlier one.
      if (leaving.test(Arrays.copyOf(key.array(), key.limit())) && waiting.containsKey(key)) {
        for (Command command : List.copyOf(waiting.get(key).all())) {
          reply(command, new Signal.Resend(command.ticket).reply(), now);
        }
      }
    }
  }

  /** Delays every timeout by so many ms of log time. */
  public void postpone(long millis) {
    for (RouterLoop loop : loops.values()) {
      loop.heldSince += loop.isHeld() ? millis : 0;
    }
    for (Command command : commands.values()) {
      if (command.reply != null) {
        command.from.count(command, -1);
        command.repliedAt += millis;
        command.from.count(command, 1);
      }
    }
  }

  /** Forgets what has been held for too long, and replies that nobody has taken. */
  public void expire(long now) {
    // A new command proves that its router is alive, so the router's time begins again.
    while (!unheard.isEmpty()) {
      RouterLoop from = unheard.removeFirst();
      if (from.isHeld()) {
        from.heldSince = now;
        expireAt = Math.min(expireAt, now + HELD_MILLIS);
      }
    }
    if (isDeferralOver(now)) {
      resumeDeferred();
    }
    for (Command slow; (slow = consumerTurns.expireNext(now)) != null; ) {
      slow.keys.forEach(key -> changed(key.array(), 0, key.limit()));
    }
    if (now < expireAt) {
      return;
    }
    expireAt = Long.MAX_VALUE;
    for (Command command : List.copyOf(commands.values())) {
      long end =
          command.reply != null
              ? command.repliedAt + REPLY_MILLIS
              : command.from.isHeld() && !command.waitsForLock()
                  ? command.from.heldSince + HELD_MILLIS
                  : Long.MAX_VALUE;
      if (end <= now) {
        remove(command);
      } else {
        expireAt = Math.min(expireAt, end);
      }
    }
  }

  /**
   * A transaction holds this key no longer: whoever waits for it may have been passed over because
   * of that, when another of its keys changed.
   */
  public void unlocked(byte[] key) {
    WaitQueue of = waiting.get(ByteBuffer.wrap(key));
    if (of != null) {
      of.namedKeys().forEach(each -> changed(each.array(), 0, each.limit()));
    }
  }

  /**
   * Encodes everything for snapshots and digests.
   *
   * @param replies whether those that may differ between replicas are included
   */
  public byte[] write(boolean replies) {
    ByteWriter to = new ByteWriter(64);
    to.putVarint(loops.size());
    for (RouterLoop loop : loops.values()) {
      to.putVarint(loop.id);
      to.putVarint(loop.expected ? -loop.heldSince : loop.heldSince);
    }
    to.putVarint(commands.size());
    for (Map.Entry<Long, Command> each : commands.entrySet()) {
      Command command = each.getValue();
      to.putVarint(command.id);
      to.putVarint(command.from.id);
      to.putVarint(command.keys.size());
      for (ByteBuffer key : command.keys) {
        to.putSized(key.array(), 0, key.limit());
      }
      to.putSized(command.encoded, 0, command.encoded.length);
      if (command.revised) {
        to.putByte(REVISED);
      }
      if (command.ticket != 0) {
        to.putByte(TICKET);
        to.putVarint(command.ticket);
      }
      if (pops.find(command.id) instanceof StoredPops.Pop pop) {
        to.putByte(POP);
        to.putSized(pop.stored.command(), 0, pop.stored.command().length);
      }
      to.putByte(command.reply != null ? REPLIED : command.turn != null ? TURN : WAITS);
      if (command.reply == null && command.turn != null) {
        to.putSized(command.turn, 0, command.turn.length);
        if (command.kind == WaitKind.STREAM) {
          to.putVarint(consumerTurns.deadline(command));
        }
      }
      if (command.reply != null) {
        int length = replies || !command.waitsForLock() ? command.reply.length : 0;
        to.putSized(command.reply, 0, length);
        if (command.waitsForLock()) {
          to.putVarint(command.charge);
        }
        to.putVarint(command.repliedAt);
      }
    }
    deferred.forEach(key -> to.putSized(key.array(), 0, key.limit()));
    return to.toBytes();
  }

  /** Replaces everything by what {@link #write} encoded. */
  public void read(byte[] encoded) {
    clear();
    expireAt = Long.MIN_VALUE;
    ByteReader from = new ByteReader(encoded, 0, encoded.length);
    for (int i = from.nextLength(); i > 0; i--) {
      RouterLoop loop = new RouterLoop(from.nextVarint());
      long since = from.nextVarint();
      loop.expected = since < NOT_HELD;
      loop.heldSince = loop.expected ? -since : since;
      loops.put(loop.id, loop);
    }
    for (int i = from.nextLength(); i > 0; i--) {
      long id = from.nextVarint();
      RouterLoop loop = loops.get(from.nextVarint());
      List<ByteBuffer> keys = new ArrayList<>();
      for (int j = from.nextLength(); j > 0; j--) {
        keys.add(ByteBuffer.wrap(from.nextSized()));
      }
      byte[] waits = from.nextSized();
      int state = from.nextByte();
      Command command = new Command(id, loop, List.copyOf(keys), waits, state == REVISED);
      if (command.revised) {
        state = from.nextByte();
      }
      if (state == TICKET) {
        command.ticket = from.nextVarint();
        state = from.nextByte();
      }
      if (state == POP) {
        storePop(id, new StoredPop(0, 0, from.nextSized()));
        state = from.nextByte();
      }
      if (state == TURN) {
        command.turn = from.nextSized();
        if (command.kind == WaitKind.STREAM) {
          consumerTurns.add(command, from.nextVarint());
        }
      } else if (state == REPLIED) {
        command.reply = from.nextSized();
        command.charge = command.waitsForLock() ? (int) from.nextVarint() : command.reply.length;
        command.repliedAt = from.nextVarint();
      }
      put(command);
    }
    while (from.hasMore()) {
      deferred.add(ByteBuffer.wrap(from.nextSized()));
    }
  }
}
