package io.pontoon.node.raft;

import io.pontoon.node.raft.config.GroupConfig;
import java.util.Arrays;
import java.util.List;

/**
 * The end of the log, in memory, and how far it is handed to the disk, durable, committed and
 * applied.
 *
 * <pre>
 * floor &lt;= snapshot &lt;= applied &lt;= commit &lt;= last        floor: the index just before the first entry in memory; its term is known
 * durable &lt;= handed &lt;= last                             what is durable, what was handed to the disk
 * </pre>
 *
 * The commit index may be ahead of this replica's own disk, when a majority of others has the
 * entries. Entries are in a ring buffer, so that finding one by index is one array read and neither
 * end needs copying.
 */
final class RaftLog {
  private static final int RING_KEPT = 1024;

  private final long bytesMax;
  private final ConfigHistory configHistory;
  private Entry[] ring = new Entry[64];

  private long floor;
  private long floorTerm;
  private long last;
  private long bytes;

  private long snapshot;
  private long unsnapshottedBytes;
  private long uncommittedBytes;

  /** The host can read the entries after this index from disk. */
  private long storedAfter = Long.MAX_VALUE;

  private long storedAfterTerm;

  private long handed;
  private long durable;
  private long commit;
  private long applied;

  /**
   * The latest slice, cached: the same entries go to the disk, to each follower and, later, to the
   * state machine.
   */
  private long sliceFrom;

  private long sliceTo;
  private List<Entry> slice = List.of();

  /**
   * @throws IllegalArgumentException when the entries do not follow the snapshot, or when one is a
   *     configuration that cannot be read
   */
  RaftLog(
      long bytesMax, ConfigHistory configHistory, Ready.Snapshot snapshot, List<Entry> entries) {
    this.bytesMax = bytesMax;
    this.configHistory = configHistory;
    startAt(snapshot);
    for (Entry entry : entries) {
      if (entry.index() != last + 1 || entry.term() < term(last)) {
        throw new IllegalArgumentException(
            "entry " + entry + " cannot follow " + term(last) + "/" + last);
      }
      append(entry);
    }
    handed = last;
    durable = last;
  }

  /**
   * Raft thesis 5.3: an installed snapshot replaces the entries that it covers and any that
   * conflict with it; here it replaces the whole log.
   */
  void restartAt(Ready.Snapshot at) {
    assert at.index() > commit : "a snapshot never takes back what is committed";
    startAt(at);
    durable = 0;
  }

  /** Marks entries up to this index as committed and applied. */
  void alreadyApplied(long index) {
    if (commitTo(index)) {
      applied = index;
      snapshotTaken(index, term(index));
    }
  }

  private void startAt(Ready.Snapshot at) {
    long index = at.index();
    long term = at.term();
    configHistory.startAt(index, at.config());
    Arrays.fill(ring, null);
    floor = index;
    floorTerm = term;
    snapshot = index;
    last = index;
    handed = index;
    durable = index;
    commit = index;
    applied = index;
    bytes = 0;
    unsnapshottedBytes = 0;
    uncommittedBytes = 0;
    forgetSlice();
  }

  void append(Entry entry) {
    assert entry.index() == last + 1 : "entries are appended without a gap";
    assert entry.term() >= term(last) : "terms never fall along the log";
    if (entry.kind() == Entry.Kind.CONFIG) {
      configHistory.append(entry.index(), GroupConfig.decode(entry.payload()));
    }
    if (last - floor == ring.length) {
      resize(ring.length * 2);
    }
    last++;
    ring[at(last)] = entry;
    bytes += entry.cost();
    unsnapshottedBytes += entry.cost();
    uncommittedBytes += entry.cost();
    trim();
  }

  /** Drops the entries from this index on: they conflict with a new leader's log (thesis 3.5). */
  void truncateFrom(long index) {
    assert index > commit
        : "a committed entry is never dropped (leader completeness, thesis 3.6.3)";
    while (last >= index) {
      Entry entry = ring[at(last)];
      ring[at(last)] = null;
      bytes -= entry.cost();
      unsnapshottedBytes -= entry.cost();
      uncommittedBytes -= entry.cost();
      last--;
    }
    handed = Math.min(handed, last);
    durable = Math.min(durable, last);
    configHistory.truncateFrom(index);
    if (sliceTo > last) {
      forgetSlice();
    }
  }

  /** A snapshot of the state at {@code index} is durable; entries up to it may be dropped. */
  void snapshotTaken(long index, long term) {
    if (index <= snapshot) {
      return;
    }
    assert index <= applied && term(index) == term : "a snapshot is taken of applied state";
    for (long i = snapshot + 1; i <= index; i++) {
      unsnapshottedBytes -= ring[at(i)].cost();
    }
    snapshot = index;
    configHistory.forgetBefore(index);
    trim();
  }

  /**
   * Keeps the newest of the entries that a snapshot covers for slow followers: up to half of the
   * bound, and one entry more if that would keep none. Otherwise a single large entry would be
   * dropped as soon as it is applied, and read again for each follower that is slightly behind. An
   * entry that followers may get from disk stays until it is there.
   */
  private void trim() {
    while (floor < snapshot
        && floor < (storedAfter == Long.MAX_VALUE ? handed : durable)
        && bytes - ring[at(floor + 1)].cost() >= bytesMax / 2) {
      dropFirst();
    }
  }

  /**
   * Drops the oldest applied entries, at most up to {@code index}, until the rest costs no more
   * than {@code keptBytes}. Only durable ones are dropped, because followers get them from disk.
   */
  void shrink(long keptBytes, long index) {
    long most = Math.min(index, Math.min(snapshot, durable));
    while (floor < most && bytes > keptBytes) {
      dropFirst();
    }
    if (sliceFrom <= floor) {
      forgetSlice();
    }
    if (ring.length > RING_KEPT && last - floor < ring.length / 8) {
      resize(ring.length / 2);
    }
  }

  private void dropFirst() {
    floor++;
    Entry dropped = ring[at(floor)];
    ring[at(floor)] = null;
    floorTerm = dropped.term();
    bytes -= dropped.cost();
  }

  void storedAfter(long index, long term) {
    storedAfter = index;
    storedAfterTerm = term;
  }

  long storedAfter() {
    return storedAfter;
  }

  long storedAfterTerm() {
    return storedAfterTerm;
  }

  /** The term at an index, -1 where it is not known: before the floor and after the end. */
  long term(long index) {
    if (index == floor) {
      return floorTerm;
    }
    return index > floor && index <= last ? ring[at(index)].term() : -1;
  }

  /** Null up to the floor and after the end. */
  Entry entry(long index) {
    return index > floor && index <= last ? ring[at(index)] : null;
  }

  boolean matches(long index, long term) {
    return term(index) == term;
  }

  /**
   * Thesis 3.6.1: the log with the later last term is more up to date; with equal terms, the longer
   * one.
   */
  boolean isUpToDate(long otherLast, long otherLastTerm) {
    long lastTerm = lastTerm();
    return otherLastTerm > lastTerm || (otherLastTerm == lastTerm && otherLast >= last);
  }

  /**
   * The highest index not above {@code index} whose term is not above {@code term}: the last index
   * where two logs that differ at {@code index} can match, given that the other one has {@code
   * term} there. Just below the floor when all entries known here are of newer terms.
   */
  long lastNotAbove(long index, long term) {
    long i = Math.min(index, last);
    while (i >= floor && term(i) > term) {
      i--;
    }
    return i;
  }

  /** Entries {@code from} to {@code to}, both included. */
  List<Entry> slice(long from, long to) {
    if (from > to) {
      return List.of();
    }
    assert from > floor && to <= last : "only what is in memory can be read";
    if (from == to) {
      return from == sliceFrom && to == sliceTo
          ? slice
          : remember(from, to, List.of(ring[at(from)]));
    }
    if (from == sliceFrom && to == sliceTo) {
      return slice;
    }
    Entry[] entries = new Entry[(int) (to - from + 1)];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = ring[at(from + i)];
    }
    return remember(from, to, List.of(entries));
  }

  /**
   * The last index of the entries from {@code from} on that together cost at most {@code bytesMax};
   * always at least one entry.
   */
  long lastWithin(long from, long bytesMax) {
    long to = from;
    long sum = ring[at(from)].cost();
    while (to < last && sum + ring[at(to + 1)].cost() <= bytesMax) {
      to++;
      sum += ring[at(to)].cost();
    }
    return to;
  }

  long cost(long from, long to) {
    long sum = 0;
    for (long i = from; i <= to; i++) {
      sum += ring[at(i)].cost();
    }
    return sum;
  }

  /** The entries not yet handed to the disk; marks them as handed. */
  List<Entry> takeUnwritten() {
    List<Entry> fresh = slice(handed + 1, last);
    handed = last;
    return fresh;
  }

  /** Hands the uncommitted entries to the disk once more, unless a write is under way. */
  void rewriteUncommitted() {
    if (durable == last) {
      handed = commit;
      durable = commit;
    }
  }

  /** The committed entries not yet returned by this method; marks them as applied. */
  List<Entry> takeCommitted() {
    List<Entry> fresh = slice(applied + 1, commit);
    applied = commit;
    return fresh;
  }

  void durableTo(long index) {
    assert index <= handed : "only what was handed over can be durable";
    durable = Math.max(durable, index);
  }

  boolean commitTo(long index) {
    assert index <= last : "only what is there can be committed";
    if (index <= commit) {
      return false;
    }
    while (commit < index) {
      commit++;
      uncommittedBytes -= ring[at(commit)].cost();
    }
    return true;
  }

  /**
   * Whether a leader may append. It refuses proposals at the bound until a snapshot covers more.
   * One entry may exceed the bound, else a larger one could never be appended.
   */
  boolean hasRoom() {
    return unsnapshottedBytes < bytesMax;
  }

  /**
   * Whether a follower may append. It waits for its own next snapshot when the entries applied
   * since the last one exceed the bound. Uncommitted entries never count: the leader bounds them,
   * and refusing them could prevent every commit, after which nothing could ever be freed.
   */
  boolean followerHasRoom() {
    return unsnapshottedBytes - uncommittedBytes <= bytesMax;
  }

  private List<Entry> remember(long from, long to, List<Entry> entries) {
    sliceFrom = from;
    sliceTo = to;
    slice = entries;
    return entries;
  }

  private void forgetSlice() {
    sliceFrom = 0;
    sliceTo = 0;
    slice = List.of();
  }

  private int at(long index) {
    return (int) index & ring.length - 1;
  }

  private void resize(int length) {
    Entry[] resized = new Entry[length];
    for (long i = floor + 1; i <= last; i++) {
      resized[(int) i & length - 1] = ring[at(i)];
    }
    ring = resized;
  }

  ConfigHistory configHistory() {
    return configHistory;
  }

  long floor() {
    return floor;
  }

  long last() {
    return last;
  }

  long lastTerm() {
    return term(last);
  }

  long durable() {
    return durable;
  }

  long handed() {
    return handed;
  }

  long commit() {
    return commit;
  }

  long applied() {
    return applied;
  }

  long snapshot() {
    return snapshot;
  }

  long bytes() {
    return bytes;
  }

  long unsnapshottedBytes() {
    return unsnapshottedBytes;
  }
}
