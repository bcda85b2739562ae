package io.pontoon.node.replica.search;

import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.node.command.IndexDefinitions;
import io.pontoon.node.search.SearchIndex;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.transaction.Transactions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One index at one replica, with the changed keys and unscanned slots that it has yet to read. It
 * reads nothing while a query is in progress on it. Keys are byte strings, as the index's users
 * name them.
 */
@NullMarked
final class LiveIndex {
  private static final Logger log = LoggerFactory.getLogger(LiveIndex.class);

  private static final int SCANNED_AT_ONCE = 64;

  /** The backfill goes on only while fewer keys than these wait. */
  private static final int SCAN_AHEAD = 1024;

  /** The size of a backfill is extrapolated once this many slots are scanned. */
  private static final int SAMPLED_SLOTS = 64;

  private static final int DUE_AT_ONCE = 256;
  private static final int AWAITING_KEYS = 20_000;

  private final GroupState group;
  private final IndexDefinition definition;
  private final SearchIndex index;
  private final IndexGraphs graphs;
  private final String keyPrefix;
  private final List<byte[]> prefixes;
  private final DirtyKeys dirty = new DirtyKeys();
  private final BitSet unscanned = new BitSet();

  /** The database under whose prefix the keys of database 0 were stored when this began. */
  private final int storedDatabase;

  private IndexEntry entry;
  private int definitionBytes;

  /** The slot that is being scanned, the position in it, and the order of keys that this means. */
  private int scannedSlot = -1;

  private long cursor;
  private long order;

  /** No query may begin before the keys up to this position are read. */
  private long floor;

  /** The position of the last key that the backfill has marked. */
  private long scannedUpTo;

  /** The open transaction that holds some of the dirty keys. */
  private Transactions.@Nullable Id holder;

  /** Whether {@link #holder} is older than this index, which then has not seen all its changes. */
  private boolean missedChanges;

  private int queries;
  private boolean isAwaited;

  /** A query waits only for the update in progress, so the next one must not begin before it. */
  private boolean yields;

  private boolean needsMaintenance;
  private boolean isRetired;
  private @Nullable String failure;
  private SearchUsage.Figures figures = SearchUsage.Figures.NONE;

  /**
   * Throws a {@link SearchException} for a definition that this build cannot index.
   *
   * @param wake is called when the end of a graph's transfer has left work to do
   */
  LiveIndex(
      GroupState group,
      IndexEntry entry,
      boolean scans,
      @Nullable GraphFiles files,
      Consumer<LiveIndex> wake) {
    this.group = group;
    this.entry = entry;
    this.definitionBytes = entry.encode().length;
    this.definition = IndexDefinition.parse(entry.words());
    this.index = new SearchIndex(definition);
    this.graphs =
        new IndexGraphs(
            files,
            entry,
            index.vectors(),
            () -> {
              needsMaintenance = true;
              wake.accept(this);
            });
    this.keyPrefix = entry.keyPrefix();
    this.prefixes = definition.prefixes().stream().map(each -> bytes(keyPrefix + each)).toList();
    this.storedDatabase = group.keyspace().databases().stored(0);
    this.holder = group.open();
    this.missedChanges = holder != null;
    if (scans || !definition.has(IndexDefinition.Option.SKIPINITIALSCAN)) {
      unscanned.set(0, Slots.COUNT);
    }
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  IndexEntry entry() {
    return entry;
  }

  /** Takes a later entry with the same ID. */
  void entry(IndexEntry newer) {
    entry = newer;
    definitionBytes = newer.encode().length;
  }

  IndexDefinition definition() {
    return definition;
  }

  SearchIndex index() {
    return index;
  }

  IndexGraphs graphs() {
    return graphs;
  }

  /** The name by which commands know a key. */
  byte[] name(String key) {
    return Database.named(0, bytes(keyPrefix + key));
  }

  List<byte[]> prefixes() {
    return prefixes;
  }

  /** Whether the index covers the key with this name, which has no database's prefix. */
  boolean covers(byte[] name, int offset, int length) {
    for (int i = 0; i < prefixes.size(); i++) {
      if (PrefixTable.begins(name, offset, length, prefixes.get(i))) {
        return true;
      }
    }
    return false;
  }

  /**
   * A key that it {@link #covers} has changed in this stored database; its name has no database's
   * prefix. Returns whether it concerns this index.
   */
  boolean changed(int database, byte[] name, int offset, int length) {
    boolean isOwn = database == storedDatabase && failure == null;
    if (isOwn) {
      int own = keyPrefix.length();
      dirty.mark(new String(name, offset + own, length - own, StandardCharsets.ISO_8859_1));
    }
    return isOwn;
  }

  void arrived(int slot) {
    unscanned.set(slot);
    scannedSlot = slot == scannedSlot ? -1 : scannedSlot;
  }

  /** Whether SWAPDB has replaced all its keys. */
  boolean isSwapped() {
    return storedDatabase != group.keyspace().databases().stored(0);
  }

  /** Returns the keys of a transaction that has ended to the queue. */
  void followTransactions() {
    if (holder != null && !group.transactions().isOpen(holder)) {
      holder = null;
      missedChanges = false;
      dirty.release(true);
      floor = dirty.marked();
    }
  }

  /** Whether an open transaction keeps the index from showing all committed values. */
  boolean awaitsTransaction() {
    return missedChanges || dirty.hasHeld() || dirty.hasUncommitted();
  }

  /** The open transaction queries the index, which must then show that transaction's values. */
  void releaseHeld() {
    dirty.release(false);
  }

  /** The position of the newest changed key. */
  long position() {
    return dirty.marked();
  }

  /**
   * Whether a query that needs the keys up to this position may begin; if it nearly may, it is
   * next.
   */
  boolean admits(long position) {
    if (!dirty.isTakenUpTo(Math.max(position, floor))) {
      return false;
    }
    yields = index.isUpdating();
    return !yields;
  }

  /** At each tick, because the query that was next may never come back. */
  void stopYielding() {
    yields = false;
  }

  boolean hasScanned(BitSet slots) {
    return !unscanned.intersects(slots);
  }

  /** How many of these slots may have keys that the backfill has not indexed. */
  int unindexed(BitSet slots) {
    BitSet left = (BitSet) unscanned.clone();
    left.and(slots);
    return Math.max(left.cardinality(), dirty.isTakenUpTo(scannedUpTo) ? 0 : 1);
  }

  int unscannedSlots() {
    return unscanned.isEmpty() ? 0 : unscanned.cardinality();
  }

  boolean isDirty(String key) {
    return dirty.contains(key);
  }

  int backlog() {
    return dirty.size();
  }

  long heapBytes() {
    return dirty.heapBytes();
  }

  /** As of the last {@link #measure}. */
  SearchUsage.Figures figures() {
    return figures;
  }

  SearchUsage.Figures measure() {
    figures =
        new SearchUsage.Figures(
            index.bytes(),
            heapBytes() + index.updateBytes(),
            unscannedSlots(),
            index.pendingVectors());
    return figures;
  }

  /**
   * What it takes of its keyspace's memory quota. The rest of a backfill is extrapolated; until
   * there is enough to extrapolate from, it is taken to be as large as the keyspace's keys.
   */
  IndexDefinitions.Usage usage() {
    long bytes = index.bytes();
    int left = unscannedSlots();
    int scanned = Slots.COUNT - left;
    long pending;
    if (failure != null || (left == 0 && dirty.size() == 0)) {
      pending = 0;
    } else if (scanned < SAMPLED_SLOTS || (index.size() == 0 && dirty.size() > 0)) {
      pending = group.keyspace().privateSizes().bytes(entry.keyspace());
    } else {
      long waiting = bytes / Math.max(1, index.size()) * dirty.size();
      pending = waiting + (bytes + waiting) * left / scanned;
    }
    return new IndexDefinitions.Usage(1, bytes + definitionBytes, pending);
  }

  /** Whether it has nothing to do or to wait for, until a key changes or a query comes. */
  boolean isSettled() {
    boolean isCurrent =
        dirty.size() == 0
            && unscanned.isEmpty()
            && !needsMaintenance
            && !index.isUpdating()
            && !yields;
    return holder == null && !isInUse() && (isCurrent || failure != null);
  }

  /** Whether a query is in progress, so that the index must not change. */
  boolean isInUse() {
    return queries > 0;
  }

  void addQueries(int more) {
    queries += more;
    isAwaited &= queries > 0;
  }

  /** A query waits until those in progress have ended. */
  void await() {
    isAwaited = true;
  }

  /** Whether the queries in progress hold up others, or many changed keys. */
  boolean isAwaited() {
    return isAwaited || dirty.size() > AWAITING_KEYS;
  }

  /** The changed keys beyond those that a backfill keeps ready. */
  int excess() {
    return Math.max(0, dirty.size() - SCAN_AHEAD - SCANNED_AT_ONCE);
  }

  /** Whether it was dropped or replaced; its queries must begin again. */
  boolean isRetired() {
    return isRetired;
  }

  void retire() {
    isRetired = true;
  }

  /** The first backfill must not take memory beyond the limit; a later one has fitted before. */
  boolean isPaused(boolean overMemory) {
    return overMemory && entry.partialUntil() != 0 && !unscanned.isEmpty();
  }

  boolean isScanning(boolean overMemory) {
    return !isRetired && failure == null && !unscanned.isEmpty() && !isPaused(overMemory);
  }

  boolean hasWork(boolean overMemory) {
    if (failure != null) {
      return false;
    }
    boolean canRead = dirty.size() > 0 || (!unscanned.isEmpty() && !isPaused(overMemory));
    return index.isUpdating()
        || (canRead && !isInUse() && !yields)
        || (needsMaintenance && unscanned.isEmpty());
  }

  /**
   * Reads changed keys and scans slots until the slice ends.
   *
   * @param readsHeld whether the open transaction has asked, and gets its uncommitted values
   */
  void catchUp(Slice slice, boolean overMemory, boolean readsHeld) {
    long now = group.useLogTime();
    while (!isInUse() && failure == null) {
      if (index.isUpdating()) {
        if (!slice.take(Slice.STEP)) {
          return;
        }
        continueUpdate(QueryTasks.budget());
        continue;
      }
      boolean scans = !unscanned.isEmpty() && dirty.size() < SCAN_AHEAD && !isPaused(overMemory);
      if (yields || (!scans && dirty.size() == 0) || !slice.take(Slice.KEY)) {
        return;
      }
      if (scans) {
        scan();
      } else {
        read(dirty.take(), now, readsHeld);
      }
    }
  }

  /** Continues to index a large document, if it is at one. */
  void continueUpdate(Budget budget) {
    try {
      if (failure == null && index.isUpdating()) {
        needsMaintenance = true;
        index.continueUpdate(budget);
      }
    } catch (RuntimeException broken) {
      fail(broken);
    }
  }

  /** Builds and repairs graphs until the slice ends; queries in progress tolerate that. */
  void maintain(Slice slice) {
    while (needsMaintenance && unscanned.isEmpty() && failure == null && slice.take(Slice.STEP)) {
      try {
        graphs.loadOnce();
        needsMaintenance = index.maintain(QueryTasks.budget());
      } catch (RuntimeException broken) {
        fail(broken);
      }
    }
  }

  /** Marks documents whose key or field has expired by this time; returns whether there are any. */
  boolean markDue(long time) {
    List<byte[]> due = new ArrayList<>();
    index
        .deadlines()
        .visitExpired(
            group.keyspace().expiry().expiryTime(time),
            id -> due.add(index.documents().key(id)) && due.size() < DUE_AT_ONCE);
    due.forEach(key -> dirty.mark(new String(key, StandardCharsets.ISO_8859_1)));
    return !due.isEmpty();
  }

  private void read(String key, long now, boolean readsHeld) {
    byte[] name = name(key);
    if (group.isHeld(name)) {
      holder = group.open();
      if (!readsHeld) {
        dirty.hold(key);
        return;
      }
      dirty.indexedUncommitted(key);
    }
    Keyspace keyspace = group.keyspace();
    int slot = keyspace.rules().slot(name);
    long found =
        keyspace.hidden().contains(slot)
            ? Keyspace.ABSENT
            : keyspace.find(name, 0, name.length, now);
    try {
      index.beginUpdate(bytes(key), slot, keyspace, found, now, new Budget(Budget.SLICE));
    } catch (RuntimeException broken) {
      fail(broken);
    }
    needsMaintenance = true;
  }

  /** Every replica would meet the same fault, so it ends only this index and not the node. */
  private void fail(RuntimeException cause) {
    log.error("search index '{}' has failed", entry.name(), cause);
    failure = cause.toString();
  }

  /** Throws a {@link SearchException} if the index has failed. */
  void requireIntact() {
    if (failure != null) {
      throw new SearchException(
          "ERR the index has failed, see the node's log; drop it and create it again: " + failure);
    }
  }

  private void scan() {
    Keyspace keyspace = group.keyspace();
    int slot = unscanned.nextSetBit(Math.max(0, scannedSlot));
    slot = slot < 0 ? unscanned.nextSetBit(0) : slot;
    while (slot >= 0 && (keyspace.hidden().contains(slot) || keyspace.walk().slotSize(slot) == 0)) {
      unscanned.clear(slot);
      slot = unscanned.nextSetBit(slot);
    }
    if (slot < 0) {
      scannedSlot = -1;
      return;
    }
    long present = keyspace.hash(prefixes.getFirst(), 0, 0);
    long from = slot == scannedSlot && present == order ? cursor : 0;
    cursor = keyspace.walk().scanSlot(slot, from, SCANNED_AT_ONCE, this::visit);
    scannedSlot = slot;
    order = present;
    scannedUpTo = dirty.marked();
    if (cursor == 0) {
      unscanned.clear(slot);
    }
  }

  private void visit(long found) {
    Keyspace keyspace = group.keyspace();
    if (keyspace.type(found) == (definition.json() ? ValueType.JSON : ValueType.HASH)
        && keyspace.databases().of(found) == 0) {
      byte[] name = new byte[keyspace.keyLength(found)];
      keyspace.readKey(found, name, 0);
      int prefix = Database.prefixLength(name, 0, name.length);
      if (covers(name, prefix, name.length - prefix)) {
        changed(storedDatabase, name, prefix, name.length - prefix);
      }
    }
  }
}
