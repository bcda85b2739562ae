package io.pontoon.node.replica.search;

import io.pontoon.common.ring.Slots;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.transaction.Transactions;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One replica's part of a search index: its documents, and the changed keys that the index has yet
 * to read.
 */
@NullMarked
final class Feed {
  /** The fixed cost of reading a key, in bytes. */
  static final int KEY_BYTES = 32;

  /** Caps a document's weight, because an index usually reads only a few fields of a large one. */
  private static final int WEIGHT_MAX = 1 << 20;

  private static final int SAMPLED_PAGES = 4;

  /** The index of a text can be about this many times as large as the text. */
  private static final int EXPANSION = 4;

  /** The size of a backfill is extrapolated once this many slots are scanned. */
  private static final int SAMPLED_SLOTS = 64;

  private final GroupIndexes owner;
  private final GroupState group;
  private final LiveIndex index;
  private final DirtyKeys dirty = new DirtyKeys();
  private final boolean isNew;
  private int source;

  /**
   * The database number in the prefix of the keys of database 0, as of when this feed was opened.
   * SWAPDB can change it.
   */
  private final int storedDatabase;

  private IndexEntry entry;

  /** The feed of the definition before {@code FT.ALTER}, which answers until this one is built. */
  @Nullable Feed predecessor;

  /** Whether the group's catalog has the index. */
  boolean isListed;

  /**
   * The {@link Backfill} position at which this feed will have scanned all slots; 0 once it has.
   */
  long scanEnd;

  /** The lane's {@link LaneIndexes#backfilledBytes} when this feed was opened. */
  final long backfilledBefore;

  /**
   * A position in the queue of changed keys. No query may begin before the keys up to it are
   * indexed.
   */
  private long floor;

  /** The open transaction that holds some of the dirty keys. */
  private Transactions.@Nullable Id holder;

  /**
   * Whether {@link #holder} is older than this feed, so that the feed has missed some of its
   * changes.
   */
  private boolean missedChanges;

  private boolean isRetired;
  private long bytes;
  private long transientBytes;

  private Feed(GroupIndexes owner, LiveIndex index, IndexEntry entry, boolean isNew) {
    this.owner = owner;
    this.group = owner.state();
    this.index = index;
    this.entry = entry;
    this.isNew = isNew;
    this.storedDatabase = group.keyspace().databases().stored(0);
    this.holder = group.open();
    this.missedChanges = holder != null;
    this.backfilledBefore = owner.lane().backfilledBytes();
  }

  /** {@code isNew} is true if the index is being created rather than rebuilt. */
  static Feed open(GroupIndexes owner, IndexEntry entry, boolean isNew) {
    Feed feed = new Feed(owner, owner.lane().open(entry), entry, isNew);
    feed.source = feed.index.attach(feed);
    return feed;
  }

  GroupIndexes owner() {
    return owner;
  }

  LiveIndex index() {
    return index;
  }

  int source() {
    return source;
  }

  DirtyKeys dirty() {
    return dirty;
  }

  IndexEntry entry() {
    return entry;
  }

  /** Replaces the catalog entry with a newer one that has the same ID. */
  void entry(IndexEntry newer) {
    entry = newer;
  }

  /** The number of this feed's documents. */
  int size() {
    return index.index().documents().sources().size(source);
  }

  boolean isScanning() {
    return scanEnd != 0;
  }

  /** Whether the feed can answer queries at the usual speed. */
  boolean isReady() {
    return !isScanning() && index.wasBuilt();
  }

  /**
   * Whether the index has never been complete, so that queries may see only some of the documents.
   */
  boolean isFirstBuild() {
    return isNew && entry.partialUntil() != 0;
  }

  /**
   * Whether the backfill is paused for lack of memory. The backfill of a new or altered index
   * pauses at the memory limit. A rebuild never pauses, because the index is known to fit. After a
   * restart it may be unknown whether the index was ever complete. Its backfill then pauses only
   * far above the limit.
   */
  boolean isPaused() {
    LaneIndexes lane = owner.lane();
    return isScanning()
        && lane.isFull()
        && (isFirstBuild()
            || predecessor != null
            || (entry.partialUntil() != 0 && lane.isFarOver()));
  }

  /** Whether the feed indexes the keys that are stored with the prefix of this database. */
  boolean follows(int database) {
    return database == storedDatabase;
  }

  boolean contains(String key) {
    return index.index().contains(LiveIndex.bytes(key), source);
  }

  void mark(String key) {
    if (!index.hasFailed()) {
      dirty.mark(key);
      owner.activate(this);
    }
  }

  /**
   * Marks a document for reindexing if it belongs to this feed, and no slot move or transaction
   * holds it.
   */
  void markIfItHas(int document) {
    DocumentTable documents = index.index().documents();
    if (documents.source(document) == source
        && !group.keyspace().hidden().contains(documents.slot(document))) {
      String key = ByteStrings.of(documents.key(document));
      if (!group.isHeld(index.name(key))) {
        mark(key);
      }
    }
  }

  /** Requeues the keys of a transaction that has ended. Called after entries were applied. */
  void review() {
    if (holder != null && !group.transactions().isOpen(holder)) {
      holder = null;
      missedChanges = false;
      dirty.release(true);
      floor = dirty.marked();
    }
    dirty.weigh(this::cost);
    owner.lane().activate(index);
  }

  private DirtyKeys.Cost cost(String key) {
    byte[] name = index.name(key);
    long found = find(name, group.keyspace().rules().slot(name), Long.MIN_VALUE);
    int indexed = !index.hasFailed() && contains(key) ? 1 : 0;
    if (found != Keyspace.ABSENT && accepts(found)) {
      return new DirtyKeys.Cost(weight(found), 1 - indexed);
    }
    long removed = Math.min(WEIGHT_MAX, indexed * bytesOfDocument() / EXPANSION);
    return new DirtyKeys.Cost(KEY_BYTES + (int) removed, -indexed);
  }

  /** Whether an entry has the type that this index covers. */
  boolean accepts(long found) {
    return group.keyspace().type(found)
        == (index.definition().json() ? ValueType.JSON : ValueType.HASH);
  }

  /** The work of indexing an entry, in bytes. */
  int weight(long found) {
    return KEY_BYTES
        + (int) Math.min(WEIGHT_MAX, group.keyspace().memory().usedBytes(found, SAMPLED_PAGES));
  }

  /** Whether an open transaction keeps the index from showing all committed values. */
  boolean awaitsTransaction() {
    return missedChanges || dirty.hasHeld() || dirty.hasUncommitted();
  }

  boolean isSettled() {
    return holder == null && dirty.size() == 0;
  }

  /**
   * Indexes changed keys in the background until the time slice ends. Does nothing unless the index
   * is free for background work.
   */
  void work(Slice slice) {
    if (index.isFree()) {
      readUpTo(dirty.marked(), slice, false);
    }
  }

  /**
   * Reads the changed keys up to a position, and returns whether it got there.
   *
   * @param readsHeld whether the query comes from the open transaction, and so sees its uncommitted
   *     values
   */
  boolean readUpTo(long position, Slice slice, boolean readsHeld) {
    while (!dirty.isTakenUpTo(Math.max(position, floor))) {
      if (index.isInUse() || !index.finishUpdate(slice) || !slice.take(Slice.KEY)) {
        return false;
      }
      read(dirty.take(), readsHeld);
    }
    return true;
  }

  /** Begins to index a key. No query and no other update may be in progress. */
  void read(String key, boolean readsHeld) {
    byte[] name = index.name(key);
    if (group.isHeld(name)) {
      holder = group.open();
      owner.activate(this);
      if (!readsHeld) {
        dirty.hold(key);
        return;
      }
      dirty.indexedUncommitted(key);
    }
    Keyspace keyspace = group.keyspace();
    long now = group.useLogTime();
    int slot = keyspace.rules().slot(name);
    long found = find(name, slot, now);
    int place = DocumentTable.place(source, slot);
    index.update(() ->
        index
            .index()
            .beginUpdate(
                LiveIndex.bytes(key), place, keyspace, found, now, new Budget(Budget.SLICE)));
  }

  private long find(byte[] name, int slot, long now) {
    return owner.backfill().isReadable(slot)
        ? group.keyspace().find(name, 0, name.length, now)
        : Keyspace.ABSENT;
  }

  private long bytesOfDocument() {
    return index.figures().indexBytes() / Math.max(1, index.index().size());
  }

  /**
   * Updates the index memory that is charged to the group. The charge includes an estimate for the
   * keys that are not indexed yet. So a write or an eviction changes the charge immediately.
   */
  void measure() {
    double share = (double) size() / Math.max(1, index.index().size());
    long backlog = Math.min(dirty.documents() * bytesOfDocument(), EXPANSION * dirty.workBytes());
    long expected = Math.max(0, Math.round(share * index.figures().indexBytes()) + backlog);
    long replacing = predecessor == null ? 0 : predecessor.bytes;
    charge(expected, Math.min(expected, Math.round(share * index.deletedBytes()) + replacing));
  }

  private void charge(long all, long temporary) {
    owner.count(all - bytes, temporary - transientBytes);
    bytes = all;
    transientBytes = temporary;
  }

  /**
   * The feed's use of its keyspace's memory quota. The memory for the unscanned slots is
   * extrapolated from the scanned slots. Until enough slots are scanned, it is assumed to equal the
   * size of the keyspace's data.
   */
  IndexDefinitions.Usage usage() {
    int left = owner.backfill().unscannedSlots(this);
    int scanned = Slots.COUNT - left;
    long pending;
    if (index.hasFailed()) {
      pending = 0;
    } else if (scanned < SAMPLED_SLOTS || (size() == 0 && dirty.size() > 0)) {
      pending = group.keyspace().privateSizes().bytes(entry.keyspace());
    } else {
      pending = bytes * left / scanned;
    }
    return new IndexDefinitions.Usage(1, bytes + entry.encode().length, pending);
  }

  /** Whether the feed was dropped or replaced, so that its queries must restart. */
  boolean isRetired() {
    return isRetired;
  }

  void retire() {
    isRetired = true;
    charge(0, 0);
    index.detach(this);
    owner.lane().closeIfUnused(index);
  }
}
