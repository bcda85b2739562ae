package io.pontoon.node.transaction;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.ForeignKeys;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.node.run.RecentChanges;
import io.pontoon.node.store.Pages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One group's parts of transactions over several groups. A part that was granted holds its keys
 * until the transaction ends. It is committed exactly when all its groups have granted their parts;
 * no other record says so. So whoever wants to know asks them all, and one that has not granted its
 * part then never will: it remembers the transaction as aborted.
 *
 * <p>Part of a group's replicated state. Not thread-safe: owned by the lane of its group.
 */
public final class Transactions {
  private static final int PARTS_MAX = 10_000;
  private static final int BYTES_MAX = 64 << 20;
  private static final int OUTCOMES_MAX = 100_000;
  private static final int STAGED_BITS = Pages.SPARED_BITS;

  /** A part that {@linkplain #lock locks} more keys than these gets the whole group instead. */
  private static final int LOCKED_KEYS_MAX = 2_000_000;

  /**
   * How long an abort is remembered: longer than any attempt takes that began before it. And for so
   * long a client may ask how a transaction ended of which its router did not know it.
   */
  private static final long ABORTED_MILLIS = 10 * 60_000;

  /** All replies together that are kept for those. */
  private static final int REPLIES_MAX = 16 << 20;

  /**
   * So old a commit is when the other groups are asked whether they have heard of it, should its
   * router be gone.
   */
  private static final long UNSETTLED_MILLIS = 60_000;

  /** For so long a slot that wants to leave keeps transactions out; its leader soon tries again. */
  private static final long LEAVES_MILLIS = 1_000;

  /** A copy counts as stalled after such a pause between its rounds. */
  private static final long COPY_PAUSE_MILLIS = 3_000;

  /** One attempt of a transaction: the router loop that leads it, and its number there. */
  public record Id(long loop, long number) implements Comparable<Id> {
    /** The first of the 65,536 ids of pages under which values are staged for this attempt. */
    public long firstStaged() {
      return (loop + number) << STAGED_BITS;
    }

    /** The first ID of a further block. Blocks differ in their highest bits. */
    public long firstStaged(int block) {
      return firstStaged() ^ ((long) block << (Long.SIZE - ForeignKeys.BLOCK_BITS));
    }

    @Override
    public int compareTo(Id other) {
      int byLoop = Long.compare(loop, other.loop);
      return byLoop != 0 ? byLoop : Long.compare(number, other.number);
    }
  }

  /** A transaction whose changes are in the keyspace already, and may still be undone. */
  public interface Open {
    Id id();
  }

  /** What has become of a transaction as far as one group knows. */
  public enum State {
    GRANTED,
    COMMITTED,
    ABORTED
  }

  /**
   * A part that holds its keys.
   *
   * @param command as {@code CommandCodec} writes it; empty while it only holds them
   * @param stamp the log's time when it was granted, by which it is carried out for good
   * @param seed chance, likewise
   * @param room for its reply, likewise
   * @param holding see {@link LockTable#hold}
   */
  public record Part(
      Id id,
      List<Integer> groups,
      LockRequest keys,
      byte[] command,
      long stamp,
      long seed,
      long unixAhead,
      int room,
      long holding) {
    public boolean isGranted() {
      return command.length > 0;
    }

    private int bytes() {
      return 300 + command.length + keys.bytes();
    }
  }

  /**
   * How a transaction has ended.
   *
   * @param settles whether it need not be remembered once its router says that all groups know
   * @param index of the entry that brought it
   * @param groups all that had a part; none after an abort
   * @param asked whether a client may ask for it: then it is kept for some time whatever all know
   * @param reply of its commands here, for that client; empty when it is not kept
   */
  private record Outcome(
      boolean committed,
      boolean settles,
      long stamp,
      long index,
      List<Integer> groups,
      boolean asked,
      byte[] reply) {
    private static Outcome commit(
        long stamp, long index, List<Integer> groups, boolean asked, byte[] reply) {
      return new Outcome(true, true, stamp, index, groups, asked, reply);
    }

    private static Outcome abort(boolean refused, long stamp, long index) {
      return new Outcome(false, refused, stamp, index, List.of(), false, NO_REPLY);
    }

    private int kind() {
      return committed ? asked ? COMMIT_ASKED : COMMIT : settles ? REFUSED : ABORT;
    }
  }

  private static final byte[] NO_REPLY = {};

  /** Kinds of outcomes in snapshots. */
  private static final int ABORT = 0;

  private static final int COMMIT = 1;
  private static final int REFUSED = 2;
  private static final int COMMIT_ASKED = 3;

  private final RecentChanges recentChanges = new RecentChanges();
  private boolean isStrict;
  private final RecentExpiries recentExpiries = new RecentExpiries();
  private LockTable locks = new LockTable();
  private final LinkedHashMap<Id, Part> parts = new LinkedHashMap<>();

  /** Parts that wait for their keys, and by which id. */
  private final LinkedHashMap<Id, Long> waiting = new LinkedHashMap<>();

  private final TreeMap<Id, Outcome> outcomes = new TreeMap<>();

  /**
   * Granted parts whose router does not know how they end. No part of the state: it says so again
   * until they have ended.
   */
  private final TreeSet<Id> unresolved = new TreeSet<>();

  /** Slots that are to leave once their keys are free, and since when. */
  private final TreeMap<Integer, Long> closing = new TreeMap<>();

  private @Nullable Open open;

  /** The last transaction that has copied values. No write depends on it, so no snapshot has it. */
  private @Nullable Id copier;

  private long copiedAt;
  private long copyRounds;

  private int bytes;
  private long allowed = Long.MAX_VALUE;

  /** Every abort that has been forgotten stood in an entry up to this one. */
  private long forgotten;

  /**
   * Every commit for which a client might have asked, and can no more, stood in an entry up to this
   * one.
   */
  private long forgottenCommit;

  /** Bytes of replies that are kept with outcomes. */
  private int replies;

  private long index;
  private long expireAt = Long.MAX_VALUE;

  private final Supplier<PrefixRules> rules;

  /** For keys that no prefix rule places. */
  public Transactions() {
    this(() -> PrefixRules.NONE);
  }

  /** {@code rules}: those of the group's keyspace. */
  public Transactions(Supplier<PrefixRules> rules) {
    this.rules = rules;
  }

  /** Which keys have changed lately at this replica; in no snapshot and no digest. */
  public RecentChanges recentChanges() {
    return recentChanges;
  }

  public RecentExpiries recentExpiries() {
    return recentExpiries;
  }

  /** Fails the reads over several groups that have named an earlier log index and this key. */
  public void keyChanged(byte[] key, int offset, int length) {
    recentChanges.changed(key, offset, length);
  }

  public void allKeysChanged() {
    recentChanges.allChanged();
  }

  public LockTable locks() {
    return locks;
  }

  /** Whether there is nothing to remember. */
  public boolean isEmpty() {
    return locks.isIdle()
        && outcomes.isEmpty()
        && forgotten == 0
        && forgottenCommit == 0
        && closing.isEmpty();
  }

  /** Bytes on the heap, about. */
  public int bytes() {
    return bytes + locks.bytes() + 200 * outcomes.size() + replies;
  }

  /** An entry with this index is about to be applied. */
  public void at(long entry) {
    index = entry;
  }

  /** Lowers the bound on parts and their locks to this many bytes, until the next call. */
  public void allow(long bytes) {
    allowed = bytes;
  }

  /** Whether one more part of a transaction fits. */
  public boolean hasRoom() {
    return parts.size() < PARTS_MAX
        && bytes + locks.bytes() < Math.min(BYTES_MAX, allowed)
        && outcomes.size() < OUTCOMES_MAX;
  }

  /** Null when no part of this transaction holds keys here. */
  public Part part(Id id) {
    return parts.get(id);
  }

  /** Notes a round in which this transaction copies values between groups. */
  public void copies(Id id, long now) {
    copier = id;
    copiedAt = now;
    copyRounds++;
  }

  /** How many rounds of copies this replica has applied since it was loaded. */
  public long copyRounds() {
    return copyRounds;
  }

  /** Whether a holder's copy is making progress. It may differ between replicas. */
  public boolean isCopying(long now) {
    return copier != null && parts.containsKey(copier) && now - copiedAt < COPY_PAUSE_MILLIS;
  }

  /** Whether pages of this id are staged for a part that has not ended. */
  public boolean hasStaged(long pages) {
    for (Id id : parts.keySet()) {
      if (((id.firstStaged() ^ pages) << ForeignKeys.BLOCK_BITS)
              >>> (STAGED_BITS + ForeignKeys.BLOCK_BITS)
          == 0) {
        return true;
      }
    }
    return false;
  }

  /** The router of this part asks the groups to find out how it ends. */
  public void leaveToGroups(Part part) {
    unresolved.add(part.id());
  }

  /** Whether {@link #leaveToGroups} was said of this part. */
  public boolean isLeftToGroups(Part part) {
    return unresolved.contains(part.id());
  }

  /** The transactions whose parts wait for keys. */
  public Collection<Id> waiting() {
    return waiting.keySet();
  }

  /** All parts that hold keys, the oldest first. */
  public Collection<Part> parts() {
    return parts.values();
  }

  /**
   * Whether the transaction has been given up here, or may have been: an abort is forgotten some
   * time, and an attempt that began before it may be late.
   *
   * @param known see {@code PartHeader}
   */
  public boolean isGivenUp(Id id, long known) {
    return outcomes.containsKey(id) || known < forgotten;
  }

  /** A part gets its keys, which are free. */
  public long hold(LockRequest keys) {
    return locks.hold(keys);
  }

  /**
   * Gives further keys to a part that holds its own exclusively. Returns the part as it is then;
   * null when it would have to wait for one, which could close a circle.
   */
  public Part extend(Part part, LockRequest wanted, long now) {
    if (part.keys().isEverything()) {
      return part;
    }
    LockRequest all = new LockRequest();
    all.addAll(part.keys());
    LockRequest more = all.addAll(wanted);
    if (locks.mustWait(more) || isLeaving(more, now)) {
      return null;
    }
    locks.holdAgain(part.holding(), more);
    Part extended =
        new Part(
            part.id(),
            part.groups(),
            all,
            part.command(),
            part.stamp(),
            part.seed(),
            part.unixAhead(),
            part.room(),
            part.holding());
    put(extended);
    return extended;
  }

  /**
   * Gives one more key to the {@linkplain #open() open} part, ahead of those that wait for it.
   * Returns false when another part is in the way.
   */
  public boolean lock(Part part, byte[] key, int offset, int length) {
    LockRequest keys = part.keys();
    if (!keys.isEverything() && locks.heldToo() >= LOCKED_KEYS_MAX && locks.holdEverythingToo()) {
      keys.addEverything();
    }
    return keys.isEverything()
        || locks.heldToo() < LOCKED_KEYS_MAX
            && locks.holdToo(keys, LockName.ofKey(key, offset, length));
  }

  /**
   * The part that {@linkplain LockRequest#hasJournal holds the journal}, once it has begun to use
   * it.
   */
  public @Nullable Open open() {
    return open;
  }

  public boolean isOpen(Id id) {
    return open != null && open.id().equals(id);
  }

  public void open(@Nullable Open transaction) {
    open = transaction;
  }

  /** Remembers a part that holds its keys, in the place of what was known of it. */
  public void put(Part part) {
    Part before = parts.put(part.id(), part);
    bytes += part.bytes() - (before == null ? 0 : before.bytes());
  }

  /** The command waits for its keys under this id; {@code part}: null when it is none. */
  public void await(long id, LockRequest keys, Id part) {
    locks.await(id, keys);
    if (part != null) {
      waiting.put(part, id);
    }
  }

  /** What waits under this id does so no longer. */
  public void remove(long id) {
    locks.remove(id);
    waiting.values().remove(id);
  }

  /**
   * Ends a part: its keys are free again. What was committed is remembered until all groups know,
   * an abort need not be.
   */
  public void end(Part part, boolean committed) {
    parts.remove(part.id());
    unresolved.remove(part.id());
    bytes -= part.bytes();
    locks.release(part.holding(), part.keys());
    if (committed) {
      outcomes.put(part.id(), Outcome.commit(part.stamp(), index, part.groups(), false, NO_REPLY));
    }
  }

  /**
   * A transaction was committed of which its client was told that nobody knows how it ends: it may
   * ask later.
   *
   * @param reply of its commands in this group
   * @param since the log time from which its retention counts
   */
  public void keepReply(Id id, byte[] reply, long since) {
    Outcome outcome = outcomes.get(id);
    boolean fits = replies + reply.length <= REPLIES_MAX;
    put(id, outcome, fits ? reply : NO_REPLY, since);
  }

  /** As {@link #keepReply}, whatever is kept of it already. */
  public void keep(Id id) {
    Outcome outcome = outcomes.get(id);
    if (outcome != null && outcome.committed() && !outcome.asked()) {
      put(id, outcome, outcome.reply(), outcome.stamp());
    }
  }

  private void put(Id id, Outcome outcome, byte[] reply, long since) {
    replies += reply.length - outcome.reply().length;
    outcomes.put(id, Outcome.commit(since, outcome.index(), outcome.groups(), true, reply));
    expireAt = Math.min(expireAt, since + ABORTED_MILLIS);
  }

  /** What {@link #keepReply} has kept; empty when there is nothing. */
  public byte[] reply(Id id) {
    return outcomes.get(id).reply();
  }

  /**
   * Whether a transaction for which a client asks may have been committed here and forgotten since;
   * its part came after this entry, if at all.
   */
  public boolean mayHaveForgotten(long known) {
    return known < forgottenCommit;
  }

  /** A commit that is so old that all groups should know of it. */
  public record Unsettled(Id id, List<Integer> groups) {}

  /** Up to so many of these, whose router loops are gone. */
  public List<Unsettled> unsettled(long now, int most, LongPredicate isGone) {
    List<Unsettled> old = new ArrayList<>();
    for (Map.Entry<Id, Outcome> each : outcomes.entrySet()) {
      Outcome outcome = each.getValue();
      if (old.size() < most
          && outcome.committed()
          && !outcome.asked()
          && outcome.stamp() + UNSETTLED_MILLIS <= now
          && isGone.test(each.getKey().loop())) {
        old.add(new Unsettled(each.getKey(), outcome.groups()));
      }
    }
    return old;
  }

  /** No other group holds a part of this transaction any more. */
  public void forget(Id id) {
    Outcome outcome = outcomes.get(id);
    if (outcome != null && isDone(outcome)) {
      outcomes.remove(id);
    }
  }

  /** Whether a commit is remembered for the other groups alone. */
  private static boolean isDone(Outcome outcome) {
    return outcome.committed() && !outcome.asked();
  }

  /**
   * The transaction will not be carried out. Returns by which id its part waits here, if it does;
   * else 0.
   *
   * @param refused whether a group has refused its part. Then that one never grants it, and however
   *     late a part comes to another group, it is given up
   */
  public long giveUp(Id id, boolean refused, long now) {
    Part part = parts.get(id);
    if (part != null) {
      end(part, false);
    }
    outcomes.putIfAbsent(id, Outcome.abort(refused, now, index));
    expireAt = Math.min(expireAt, now + ABORTED_MILLIS);
    Long waits = waiting.remove(id);
    return waits == null ? 0 : waits;
  }

  /**
   * A slot is about to leave this group. Returns false when a transaction holds one of its keys:
   * then it has to stay, and no other transaction gets any for a while.
   */
  public boolean mayLeave(int slot, long now) {
    if (!locks.isIdle() && locks.holdsAny(slot, rules.get())) {
      closing.put(slot, now);
      return false;
    }
    closing.remove(slot);
    return true;
  }

  public boolean isAnySlotLeaving() {
    return !closing.isEmpty();
  }

  /** Whether one of these keys is in a slot that is about to leave. */
  public boolean isLeaving(LockRequest keys, long now) {
    if (closing.isEmpty()) {
      return false;
    }
    if (!keys.isEverything() && keys.hasJournal()) { // its transaction keeps all slots from leaving
      return closing.values().stream().anyMatch(since -> now - since < LEAVES_MILLIS);
    }
    for (byte[] name : keys.names()) {
      Long since = closing.get(rules.get().slot(name));
      if (since != null && now - since < LEAVES_MILLIS) {
        return true;
      }
    }
    return false;
  }

  /** What this group knows of a transaction; null when nothing. */
  public State state(Id id) {
    Part part = parts.get(id);
    if (part != null) {
      return part.isGranted() ? State.GRANTED : null;
    }
    Outcome outcome = outcomes.get(id);
    return outcome == null ? null : outcome.committed() ? State.COMMITTED : State.ABORTED;
  }

  /** All groups know what became of this loop's transactions with a smaller number. */
  public void settled(long loop, long below) {
    settled(loop, Long.MIN_VALUE, below);
  }

  /** As {@link #settled(long, long)}, for the numbers from {@code from} on. */
  public void settled(long loop, long from, long below) {
    if (!outcomes.isEmpty()) {
      outcomes
          .subMap(new Id(loop, from), new Id(loop, below))
          .values()
          .removeIf(outcome -> outcome.settles() && !outcome.asked());
    }
  }

  /** Delays the expiry of every outcome by so many ms of log time. */
  public void postpone(long millis) {
    outcomes.replaceAll((id, old) ->
        new Outcome(
            old.committed(),
            old.settles(),
            old.stamp() + millis,
            old.index(),
            old.groups(),
            old.asked(),
            old.reply()));
  }

  /**
   * The transactions that hold all keys, and so may flush or swap what arrives before they commit.
   */
  public List<Id> holdersOfAllKeys() {
    return !locks.isEverythingHeld()
        ? List.of()
        : parts.entrySet().stream()
            .filter(part -> part.getValue().keys().isEverything())
            .map(Map.Entry::getKey)
            .toList();
  }

  /** Forgets old aborts, and what clients might have asked for, as of the log's time. */
  public void expire(long now) {
    if (now < expireAt) {
      return;
    }
    expireAt = Long.MAX_VALUE;
    Iterator<Map.Entry<Id, Outcome>> each = outcomes.entrySet().iterator();
    while (each.hasNext()) {
      Map.Entry<Id, Outcome> entry = each.next();
      Outcome outcome = entry.getValue();
      if (isDone(outcome)) {
        continue;
      }
      if (outcome.committed() && outcome.stamp() + ABORTED_MILLIS <= now) {
        replies -= outcome.reply().length;
        forgottenCommit = Math.max(forgottenCommit, outcome.index());
        entry.setValue(
            Outcome.commit(outcome.stamp(), outcome.index(), outcome.groups(), false, NO_REPLY));
      } else if (outcome.stamp() + ABORTED_MILLIS <= now) {
        forgotten = Math.max(forgotten, outcome.index());
        each.remove();
      } else {
        expireAt = Math.min(expireAt, outcome.stamp() + ABORTED_MILLIS);
      }
    }
  }

  /** Encodes everything for snapshots and digests. */
  public byte[] write() {
    ByteWriter to = new ByteWriter(256);
    to.putVarint(forgotten);
    to.putVarint(forgottenCommit);
    to.putVarint(parts.size());
    for (Part part : parts.values()) {
      write(part.id(), to);
      to.putVarint(part.groups().size());
      part.groups().forEach(to::putVarint);
      part.keys().write(to);
      to.putSized(part.command(), 0, part.command().length);
      to.putVarint(part.stamp());
      to.putVarint(part.seed());
      to.putVarint(part.unixAhead());
      to.putVarint(part.room());
      to.putVarint(part.holding());
    }
    to.putVarint(outcomes.size());
    outcomes.forEach((id, outcome) -> {
      write(id, to);
      to.putByte(outcome.kind());
      to.putVarint(outcome.stamp());
      to.putVarint(outcome.index());
      to.putVarint(outcome.groups().size());
      outcome.groups().forEach(to::putVarint);
      to.putSized(outcome.reply(), 0, outcome.reply().length);
    });
    to.putVarint(waiting.size());
    waiting.forEach((id, by) -> {
      write(id, to);
      to.putVarint(by);
    });
    to.putVarint(closing.size());
    closing.forEach((slot, since) -> {
      to.putVarint(slot);
      to.putVarint(since);
    });
    locks.write(to);
    return to.toBytes();
  }

  private static void write(Id id, ByteWriter to) {
    to.putVarint(id.loop());
    to.putVarint(id.number());
  }

  private static Id readId(ByteReader from) {
    long loop = from.nextVarint();
    return new Id(loop, from.nextVarint());
  }

  /** Forgets everything. */
  public void clear() {
    locks = new LockTable();
    open = null;
    parts.clear();
    unresolved.clear();
    waiting.clear();
    outcomes.clear();
    closing.clear();
    bytes = 0;
    replies = 0;
    forgotten = 0;
    forgottenCommit = 0;
    expireAt = Long.MAX_VALUE;
  }

  /** Replaces everything by what {@link #write} encoded. */
  public void read(byte[] encoded) {
    clear();
    ByteReader from = new ByteReader(encoded, 0, encoded.length);
    forgotten = from.nextVarint();
    forgottenCommit = from.nextVarint();
    for (int left = from.nextLength(); left > 0; left--) {
      Part part = readPart(encoded, from);
      put(part);
      locks.holdAgain(part.holding(), part.keys());
    }
    for (int left = from.nextLength(); left > 0; left--) {
      Id id = readId(from);
      int kind = from.nextByte();
      long stamp = from.nextVarint();
      long entry = from.nextVarint();
      List<Integer> groups = readGroups(from);
      byte[] reply = from.nextSized();
      replies += reply.length;
      outcomes.put(
          id,
          kind == COMMIT || kind == COMMIT_ASKED
              ? Outcome.commit(stamp, entry, groups, kind == COMMIT_ASKED, reply)
              : Outcome.abort(kind == REFUSED, stamp, entry));
      expireAt = Long.MIN_VALUE;
    }
    for (int left = from.nextLength(); left > 0; left--) {
      Id id = readId(from);
      waiting.put(id, from.nextVarint());
    }
    for (int left = from.nextLength(); left > 0; left--) {
      int slot = (int) from.nextVarint();
      closing.put(slot, from.nextVarint());
    }
    locks.read(encoded, from);
  }

  private static List<Integer> readGroups(ByteReader from) {
    List<Integer> groups = new ArrayList<>();
    for (int left = from.nextLength(); left > 0; left--) {
      groups.add((int) from.nextVarint());
    }
    return groups;
  }

  private static Part readPart(byte[] encoded, ByteReader from) {
    Id id = readId(from);
    List<Integer> groups = readGroups(from);
    LockRequest keys = LockRequest.read(encoded, from);
    byte[] command = from.nextSized();
    return new Part(
        id,
        groups,
        keys,
        command,
        from.nextVarint(),
        from.nextVarint(),
        from.nextVarint(),
        (int) from.nextVarint(),
        from.nextVarint());
  }

  /** Whether the current entry has the rules of {@code ClusterVersion.STABLE_WAITS}. */
  public boolean isStrict() {
    return isStrict;
  }

  public void strict(boolean ofEntry) {
    isStrict = ofEntry;
  }
}
