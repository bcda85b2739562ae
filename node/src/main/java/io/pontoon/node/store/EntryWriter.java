package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.cold.ColdValues;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.DatabaseSizes;
import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.index.EntryListener;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.index.KeyObserver;
import io.pontoon.node.store.index.RunningDigest;
import io.pontoon.node.store.index.Stub;
import io.pontoon.node.store.index.Traffic;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.SizeClasses;
import io.pontoon.node.store.memory.SparseLongs;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * How entries are made, changed and removed: which cell they need, what the index must learn, and
 * what a snapshot under way still wants of the state before. Owned by one {@link Keyspace}, which
 * has seen to it that handles and places are right.
 */
public final class EntryWriter {
  private static final int SCRATCH_BYTES = 64;

  /** About what an entry takes beside its key and value, in the index or in an undo journal. */
  private static final int ENTRY_BYTES = 48;

  /** In place of a number of bytes that change. */
  private static final int ALL = -1;

  private final CellArena arena;
  private final KeyIndex index;
  private final KeyUse use;
  private final Supplier<PrefixRules> rules;

  // Where the entry last found stands, so that the write which follows need not hash its key again.
  private long placedEntry;
  private int placedSlot;
  private long placedHash;

  // The same for the last key: work on a large value alternates between it and its pages.
  private long keyEntry;
  private int keySlot;
  private long keyHash;

  private byte[] keyScratch = new byte[SCRATCH_BYTES];

  private SnapshotCursor snapshot;
  private int epoch;
  private DigestWalk walk;
  private EntryListener listener;

  /** Null while the group has no search index. */
  private KeyObserver observer;

  /** Null when nothing is to be undone. */
  private UndoJournal journal;

  /** Null until a router asks for the size of a private keyspace. */
  private PrivateKeyspaceSizes privateSizes;

  /** Null unless the simulator has asked for it. */
  private RunningDigest runningDigest;

  /** Null without tiering. */
  private ColdValues cold;

  private final TypeIndexes indexes;
  private final Pages pages;
  private final DatabaseSizes databases = new DatabaseSizes();
  private final Traffic traffic;

  /** The capacity of each slot's cells, those of pages included. */
  private final SparseLongs slotBytes = new SparseLongs(Slots.COUNT, 0);

  EntryWriter(
      CellArena arena, KeyIndex index, KeyUse use, Supplier<PrefixRules> rules, Effort effort) {
    this.traffic = new Traffic(effort);
    this.indexes = new TypeIndexes(effort);
    this.rules = rules;
    this.arena = arena;
    this.index = index;
    this.use = use;
    this.pages = new Pages(arena, index, this);
  }

  /**
   * From now on a snapshot is under way, whose new cells bear {@code mark}; null and 0: none is.
   */
  void during(SnapshotCursor cursor, int mark) {
    snapshot = cursor;
    epoch = mark;
  }

  /** Sets where the cold values are, while there are no entries yet. */
  void tieredBy(ColdValues values) {
    cold = values;
  }

  /** Null without tiering. */
  ColdValues cold() {
    return cold;
  }

  /** The address from which a cell's value can be read, whether it is hot or cold. */
  long valueAt(long cell) {
    return Cell.isStub(cell) ? cold.load(cell) : Cell.valueAt(cell);
  }

  /** As {@link #valueAt(long)}, if only so many bytes from {@code from} on will be read. */
  long valueAt(long cell, int from, int count) {
    return Cell.isStub(cell) ? cold.load(cell, from, count) : Cell.valueAt(cell);
  }

  /** A page was looked up. Only tiering needs to know when pages are used. */
  void usedPage(long cell) {
    if (cold != null) {
      Cell.access(cell, use.again(Cell.access(cell)));
    }
  }

  /**
   * Puts another cell with the same content in an entry's place, and frees the entry's cell. As in
   * a compaction, no listener is told.
   */
  void exchange(long entry, long other) {
    locate(entry);
    countCold(entry, placedSlot, -1);
    count(placedSlot, arena.capacity(other) - arena.capacity(entry));
    countCold(other, placedSlot, 1);
    index.replace(placedSlot, placedHash, entry, other);
    relocated(entry, other);
    arena.free(entry);
  }

  /** From now on a walk is under way; null: none is. */
  void walkedBy(DigestWalk begun) {
    walk = begun;
  }

  /** Tells where an entry that was found stands. */
  void place(long entry, int slot, long hash) {
    placedEntry = entry;
    placedSlot = slot;
    placedHash = hash;
    if (slot < Slots.COUNT) {
      keyEntry = entry;
      keySlot = slot;
      keyHash = hash;
    }
  }

  /** Forgets the cached hashes, since the index has another seed. */
  void reseeded() {
    placedEntry = Keyspace.ABSENT;
    keyEntry = Keyspace.ABSENT;
  }

  /** A compaction has moved an entry's cell. */
  void relocated(long entry, long moved) {
    placedEntry = placedEntry == entry ? moved : placedEntry;
    keyEntry = keyEntry == entry ? moved : keyEntry;
    if (snapshot != null) {
      snapshot.relocated(entry, moved);
    }
    if (runningDigest != null) {
      runningDigest.relocated(entry, moved);
    }
  }

  /** From now on changes are told; null: nobody listens. */
  void toldTo(EntryListener listening) {
    listener = listening;
  }

  void observedBy(KeyObserver observing) {
    observer = observing;
  }

  /** From now on what entries were is kept there; null: nowhere. */
  void keepsIn(UndoJournal undo) {
    journal = undo;
  }

  public Pages pages() {
    return pages;
  }

  public TypeIndexes indexes() {
    return indexes;
  }

  /** Frees what lies outside the arena. */
  void close() {
    indexes.close();
    pages.ids().close();
  }

  Traffic traffic() {
    return traffic;
  }

  PrivateKeyspaceSizes privateSizes() {
    if (privateSizes == null) {
      privateSizes = new PrivateKeyspaceSizes(arena);
    }
    return privateSizes;
  }

  RunningDigest runningDigest(LongUnaryOperator hash) {
    if (runningDigest == null) {
      runningDigest = new RunningDigest(arena, index, hash);
    }
    return runningDigest;
  }

  DatabaseSizes databases() {
    return databases;
  }

  /**
   * Makes an entry, or gives it another value, whatever it was before. The bytes are copied.
   * Returns its handle.
   *
   * @param slot where the index has it, see {@link Pages#part}
   * @param value null when the caller fills it in at once
   */
  long put(
      ValueType type,
      int slot,
      byte[] key,
      int keyOffset,
      int keyLength,
      byte[] value,
      int valueOffset,
      int valueLength,
      long expireAt) {
    return put(
        type, slot, key, keyOffset, keyLength, value, valueOffset, valueLength, expireAt, false);
  }

  /** {@code isStub}: {@code value} holds the body of a {@link Stub} for a value of this length. */
  long put(
      ValueType type,
      int slot,
      byte[] key,
      int keyOffset,
      int keyLength,
      byte[] value,
      int valueOffset,
      int valueLength,
      long expireAt,
      boolean isStub) {
    long hash = index.hash(key, keyOffset, keyLength);
    long before = index.find(slot, hash, key, keyOffset, keyLength);
    int stored = isStub ? Stub.BODY : valueLength;
    long size =
        Cell.size(keyLength, valueLength, expireAt != Keyspace.NO_EXPIRY) - valueLength + stored;
    long entry = before;
    int used = use.first();
    if (before == Keyspace.ABSENT) {
      traffic.grow(valueLength);
      traffic.add((long) ENTRY_BYTES + keyLength + valueLength);
      entry = allocate(slot, size, isStub ? 0 : valueLength);
    } else {
      lengthened(valueLength - Cell.valueLength(arena.address(before)));
      used = use.again(Cell.access(arena.address(before)));
      indexes.replacing(arena.address(before), type);
      leaving(before, slot, hash);
      databases.expires(arena.address(before), expireAt != Keyspace.NO_EXPIRY);
      index.changeExpiry(slot, hash, Cell.expireAt(arena.address(before)), expireAt);
      if (arena.capacity(before) != CellArena.capacityFor(size)
          || arena.hasOffer()
          || isStub
          || needed(before, slot, hash)) {
        entry = allocate(slot, size, isStub ? 0 : valueLength);
        index.replace(slot, hash, before, entry);
        dispose(before, slot, hash);
      }
    }
    long cell = arena.address(entry);
    Cell.begin(cell, type.code, keyLength, valueLength, expireAt, used, epoch);
    NativeMemory.copyIn(key, keyOffset, Cell.keyAt(cell), keyLength);
    if (value != null) {
      NativeMemory.copyIn(value, valueOffset, Cell.valueAt(cell), stored);
    }
    if (isStub) {
      Cell.markStub(cell);
    }
    if (before == Keyspace.ABSENT) {
      insert(entry, cell, slot, hash, expireAt);
      if (slot >= Slots.COUNT) {
        pages.ids().add(slot - Slots.COUNT, Pages.id(key, keyOffset));
      }
    }
    announce(type, key, keyOffset, keyLength);
    indexes.stored(type, cell, hash);
    made(entry, slot, hash);
    place(entry, slot, hash);
    return entry;
  }

  /** Copies a value from an address into an entry that {@link #put} has just made without one. */
  void fill(long entry, long from, int length) {
    long to = Cell.valueAt(arena.address(entry));
    if (CellArena.isOverflow(entry)) {
      NativeMemory.copy(from, to, length);
    } else {
      NativeMemory.copySparse(from, to, length);
    }
  }

  private void announce(ValueType type, byte[] key, int keyOffset, int keyLength) {
    if (observer != null && type.isKey()) {
      observer.changed(key, keyOffset, keyLength);
    }
    if (type == ValueType.LAZY_FREE) {
      pages.added(key, keyOffset);
    }
  }

  private void insert(long entry, long cell, int slot, long hash, long expireAt) {
    index.insert(slot, hash, entry, expireAt);
    databases.changed(cell, slot, 1);
    if (journal != null) {
      journal.made(cell, hash);
    }
    tell(slot, entry);
  }

  /**
   * Lengthens a string in place with zero bytes, keeping its expiry; returns its handle, which may
   * be a new one.
   */
  long growString(long entry, int newLength) {
    long cell = arena.address(entry);
    int length = Cell.valueLength(cell);
    if (newLength < length) {
      throw new IllegalArgumentException(
          "from " + length + " to " + newLength + " bytes is not growth");
    }
    locate(entry);
    int slot = placedSlot;
    long hash = placedHash;
    leaving(entry, slot, hash, 0, 0);
    int keyLength = Cell.keyLength(cell);
    long size = Cell.size(keyLength, newLength, Cell.expiring(cell));
    boolean sameForm = Cell.wide(cell) == Cell.needsWide(keyLength, newLength);
    long grown = entry;
    if (!sameForm
        || needed(entry, slot, hash)
        || size > arena.capacity(entry) && !arena.stretches(entry, size + size / 8)) {
      grown =
          copy(
              entry,
              slot,
              hash,
              newLength,
              size > SizeClasses.MAX ? size + size / 8 : size,
              Cell.expireAt(cell));
    } else if (size > arena.capacity(entry)) {
      count(slot, -arena.capacity(entry));
      arena.stretch(entry, size + size / 8);
      count(slot, arena.capacity(entry));
    }
    cell = arena.address(grown);
    Cell.valueLength(cell, newLength);
    lengthened(newLength - length);
    if (grown == entry || !CellArena.isMapped(grown)) { // A new file reads as zeros.
      NativeMemory.zero(Cell.valueAt(cell) + length, newLength - length);
    }
    if (grown == entry) { // A copy has been announced, with its new length.
      made(grown, slot, hash);
    }
    return grown;
  }

  /** Takes back {@link #growString}; returns the entry's handle, which may be a new one. */
  long shortenString(long entry, int newLength) {
    long cell = arena.address(entry);
    int length = Cell.valueLength(cell);
    int keyLength = Cell.keyLength(cell);
    if (newLength == length) {
      return entry;
    }
    if (journal != null) { // Patches cannot lengthen a string again.
      locate(entry);
      journal.changing(cell, placedHash, this);
    }
    if (newLength < length / 2 || !Cell.needsWide(keyLength, newLength)) {
      return splice(entry, newLength, length - newLength, keyScratch, 0, 0);
    }
    locate(entry);
    int slot = placedSlot;
    long hash = placedHash;
    leaving(entry, slot, hash, newLength, length - newLength);
    traffic.add(newLength - length);
    if (needed(entry, slot, hash)) {
      long size = Cell.size(keyLength, newLength, Cell.expiring(cell));
      return copy(entry, slot, hash, newLength, size, Cell.expireAt(cell));
    }
    Cell.valueLength(cell, newLength);
    made(entry, slot, hash);
    return entry;
  }

  /**
   * Overwrites bytes of a string value within its length, which the caller has seen to; returns the
   * entry's handle, which may be a new one.
   */
  long writeValue(long entry, int from, byte[] bytes, int offset, int count) {
    long own = writable(entry, from, count);
    long cell = arena.address(own);
    NativeMemory.copyIn(bytes, offset, Cell.valueAt(cell) + from, count);
    indexes.written(cell, from, count);
    return own;
  }

  /**
   * Puts other bytes, more or fewer, in the place of {@code removed} bytes of a value from {@code
   * from} on; returns the entry's handle, which may be a new one.
   */
  long splice(long entry, int from, int removed, byte[] bytes, int offset, int count) {
    long cell = arena.address(entry);
    require(
        (from | removed) >= 0 && removed <= Cell.valueLength(cell) - from,
        "a change lies outside its page");
    locate(entry);
    int slot = placedSlot;
    long hash = placedHash;
    leaving(entry, slot, hash);
    int keyLength = Cell.keyLength(cell);
    int rest = Cell.valueLength(cell) - from - removed;
    int length = from + count + rest;
    traffic.add(count - removed);
    long size = Cell.size(keyLength, length, Cell.expiring(cell));
    long spliced = entry;
    long value = valueAt(cell);
    long to = cell;
    if (Cell.wide(cell) != Cell.needsWide(keyLength, length)
        || arena.capacity(entry) != CellArena.capacityFor(size)
        || needed(entry, slot, hash)) {
      spliced = allocateCopy(cell, slot, size, length);
      to = arena.address(spliced);
      int access = Cell.access(cell);
      Cell.begin(to, Cell.type(cell), keyLength, length, Cell.expireAt(cell), access, epoch);
      NativeMemory.copy(Cell.keyAt(cell), Cell.keyAt(to), keyLength);
      NativeMemory.copy(value, Cell.valueAt(to), from);
    }
    long behind = value + from + removed;
    NativeMemory.copy(behind, Cell.valueAt(to) + from + count, rest);
    NativeMemory.copyIn(bytes, offset, Cell.valueAt(to) + from, count);
    if (spliced == entry) {
      Cell.valueLength(cell, length);
    } else {
      index.replace(slot, hash, entry, spliced);
      dispose(entry, slot, hash);
    }
    made(spliced, slot, hash);
    place(spliced, slot, hash);
    return spliced;
  }

  /** Returns the entry's handle, which may be a new one. */
  long setExpireAt(long entry, long expireAt) {
    long cell = arena.address(entry);
    locate(entry);
    int slot = placedSlot;
    long hash = placedHash;
    leaving(entry, slot, hash, 0, 0);
    databases.expires(cell, expireAt != Keyspace.NO_EXPIRY);
    index.changeExpiry(slot, hash, Cell.expireAt(cell), expireAt);
    if (Cell.hasRoomForExpiry(cell, expireAt != Keyspace.NO_EXPIRY)
        && !isInSnapshot(entry, slot, hash)) {
      Cell.expireAt(cell, expireAt);
      made(entry, slot, hash);
      return entry;
    }
    int valueLength = Cell.valueLength(cell);
    long size = Cell.size(Cell.keyLength(cell), valueLength, expireAt != Keyspace.NO_EXPIRY);
    if (!Cell.isStub(cell)) {
      return copy(entry, slot, hash, valueLength, size, expireAt);
    }
    long stub = allocate(slot, size - valueLength + Stub.BODY, 0);
    long to = beginCopy(cell, stub, valueLength, expireAt);
    NativeMemory.copy(Stub.body(cell), Cell.valueAt(to), Stub.BODY);
    Cell.markStub(to);
    return replace(entry, stub, slot, hash);
  }

  void remove(long entry) {
    long cell = arena.address(entry);
    locate(entry);
    if (placedSlot >= Slots.COUNT) {
      NativeMemory.copyOut(Cell.keyAt(cell), keyScratch, 0, Pages.NAME);
      boolean retains = journal != null && journal.spansEntries();
      pages.ids().remove(placedSlot - Slots.COUNT, Pages.id(keyScratch, 0), retains);
      if (Cell.type(cell) == ValueType.LAZY_FREE.code) {
        pages.removed(keyScratch, 0);
      }
    }
    indexes.remove(cell);
    if (observer != null && placedSlot < Slots.COUNT) {
      int length = copyKey(cell);
      observer.changed(keyScratch, 0, length);
    }
    leaving(entry, placedSlot, placedHash);
    traffic.add(-((long) ENTRY_BYTES + Cell.keyLength(cell) + Cell.valueLength(cell)));
    databases.changed(cell, placedSlot, -1);
    index.remove(placedSlot, placedHash, entry, Cell.expireAt(cell));
    dispose(entry, placedSlot, placedHash);
    placedEntry = Keyspace.ABSENT;
  }

  /** The slot of an entry's key, for a page too. */
  public int slotOf(long entry) {
    locate(entry);
    return placedSlot % Slots.COUNT;
  }

  /** Makes slot and hash of an entry known. */
  private void locate(long entry) {
    long cell = arena.address(entry);
    if (placedEntry == entry) {
      return;
    }
    if (keyEntry == entry) {
      place(entry, keySlot, keyHash);
      return;
    }
    int length = copyKey(cell);
    int slot =
        Cell.type(cell) < ValueType.PAGE.code
            ? rules.get().slot(keyScratch, 0, length)
            : Pages.part(Pages.slot(keyScratch, 0));
    place(entry, slot, index.hash(keyScratch, 0, length));
  }

  /** Copies a cell's key to {@link #keyScratch}, and returns its length. */
  private int copyKey(long cell) {
    int length = Cell.keyLength(cell);
    if (length > keyScratch.length) {
      keyScratch = new byte[length];
    }
    NativeMemory.copyOut(Cell.keyAt(cell), keyScratch, 0, length);
    return length;
  }

  int grownBytes() {
    return keyScratch.length - SCRATCH_BYTES;
  }

  void shrink() {
    if (grownBytes() > 0) {
      keyScratch = new byte[SCRATCH_BYTES];
    }
  }

  private void leaving(long entry, int slot, long hash) {
    leaving(entry, slot, hash, 0, ALL);
  }

  /** {@code count}: how many of the bytes that it has will change, or {@link #ALL}. */
  private void leaving(long entry, int slot, long hash, int from, int count) {
    if (walk != null) {
      walk.leaving(entry, slot, hash);
    }
    if (runningDigest != null) {
      runningDigest.leaving(entry);
    }
    if (privateSizes != null) {
      privateSizes.changed(entry, slot, keyEntry, -1);
    }
    countCold(entry, slot, -1);
    if (journal != null && count == ALL) {
      journal.changing(arena.address(entry), hash, this);
    } else if (journal != null) {
      journal.changing(arena.address(entry), hash, from, count, this);
    }
    if (count == ALL) {
      tell(slot, entry);
    } else if (listener != null) {
      listener.changed(slot % Slots.COUNT, entry, from, count);
    }
  }

  private void tell(int slot, long entry) {
    if (listener != null) {
      listener.changed(slot % Slots.COUNT, entry);
    }
  }

  private void made(long entry, int slot, long hash) {
    if (walk != null) {
      walk.made(entry, slot, hash);
    }
    if (runningDigest != null) {
      runningDigest.made(entry);
    }
    if (privateSizes != null) {
      privateSizes.changed(entry, slot, keyEntry, 1);
    }
    countCold(entry, slot, 1);
  }

  /** A stub counts for its slot at the size of its value. */
  private void countCold(long entry, int slot, int sign) {
    long saved = cold == null ? 0 : cold.count(entry, arena.address(entry), sign);
    if (saved != 0) {
      count(slot, saved);
    }
  }

  /** Whether the entry's value must be copied before it is changed. */
  private boolean needed(long entry, int slot, long hash) {
    return isInSnapshot(entry, slot, hash) || arena.isLent(entry) || isCold(entry);
  }

  private boolean isCold(long entry) {
    return cold != null && Cell.isStub(arena.address(entry));
  }

  private boolean isInSnapshot(long entry, int slot, long hash) {
    return snapshot != null && snapshot.needs(entry, slot, hash);
  }

  SparseLongs slotBytes() {
    return slotBytes;
  }

  private void count(int slot, long bytes) {
    slotBytes.add(slot % Slots.COUNT, bytes);
  }

  /** {@code valueLength} is 0 for a stub. */
  private long allocate(int slot, long size, int valueLength) {
    long entry = arena.allocate(size, valueLength);
    count(slot, arena.capacity(entry));
    return entry;
  }

  /** As {@link #allocate}, for a changed copy of a cell. */
  private long allocateCopy(long cell, int slot, long size, int valueLength) {
    if (!Cell.isStub(cell) || !cold.staysInFile(valueLength)) {
      return allocate(slot, size, valueLength);
    }
    long entry = arena.overflow(size, valueLength);
    count(slot, arena.capacity(entry));
    return entry;
  }

  private void dispose(long entry, int slot, long hash) {
    count(slot, -arena.capacity(entry));
    if (keyEntry == entry) {
      keyEntry = Keyspace.ABSENT;
    }
    if (isInSnapshot(entry, slot, hash)) {
      snapshot.keep(entry);
    } else {
      arena.free(entry);
    }
  }

  /** Sees to it that the value may be changed in place; returns its handle, which may be new. */
  long writable(long entry) {
    return writable(entry, 0, ALL);
  }

  private long writable(long entry, int from, int count) {
    if (snapshot == null
        && walk == null
        && runningDigest == null
        && listener == null
        && journal == null
        && !arena.isLent(entry)
        && !CellArena.isMapped(entry)
        && !isCold(entry)) {
      return entry;
    }
    locate(entry);
    leaving(entry, placedSlot, placedHash, from, count);
    if (!needed(entry, placedSlot, placedHash)) {
      made(entry, placedSlot, placedHash);
      return entry;
    }
    long cell = arena.address(entry);
    return copy(
        entry,
        placedSlot,
        placedHash,
        Cell.valueLength(cell),
        Cell.size(cell),
        Cell.expireAt(cell));
  }

  /**
   * Puts a copy with room for {@code size} bytes in an entry's place; of a longer value the end is
   * left undefined.
   */
  private long copy(long entry, int slot, long hash, int valueLength, long size, long expireAt) {
    long from = arena.address(entry);
    long value = valueAt(from);
    long made = allocateCopy(from, slot, size, valueLength);
    long to = beginCopy(from, made, valueLength, expireAt);
    NativeMemory.copy(value, Cell.valueAt(to), Math.min(valueLength, Cell.valueLength(from)));
    return replace(entry, made, slot, hash);
  }

  /** Writes the header and key of a cell's copy, and returns the copy's address. */
  private long beginCopy(long from, long copy, int valueLength, long expireAt) {
    long to = arena.address(copy);
    Cell.begin(
        to, Cell.type(from), Cell.keyLength(from), valueLength, expireAt, Cell.access(from), epoch);
    NativeMemory.copy(Cell.keyAt(from), Cell.keyAt(to), Cell.keyLength(from));
    return to;
  }

  private long replace(long entry, long made, int slot, long hash) {
    index.replace(slot, hash, entry, made);
    dispose(entry, slot, hash);
    made(made, slot, hash);
    place(made, slot, hash);
    return made;
  }

  private void lengthened(int bytes) {
    traffic.grow(bytes);
    traffic.add(bytes);
  }
}
