package io.pontoon.node.store;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.encoding.EncodingLimits;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.DatabaseMap;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.EntryListener;
import io.pontoon.node.store.index.ExpiryPause;
import io.pontoon.node.store.index.ExpiryScan;
import io.pontoon.node.store.index.HiddenSlots;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.index.Traffic;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeBytes;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.ReusedBuffers;
import io.pontoon.node.store.memory.SizeClasses;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * The keys of one group. Entries are named by handles ({@code long}), so that a look-up allocates
 * nothing; a handle is good until the next call that changes the keyspace. Expiry is a fact of the
 * entry: {@link #find} does not see a key whose time is up at the caller's {@code now}, but only a
 * command in the log removes it.
 *
 * <p>Keys and values lie outside the heap ({@link CellArena}), found through one small table for
 * each hash slot ({@link KeyIndex}); why, and what it costs, is measured in {@code
 * ops/docs/storage.md}. No call moves more than one table of some 1,600 entries, but for those that
 * say so.
 *
 * <p><b>When memory ends.</b> A write that was committed must be applied, so it may not be refused
 * here: the leader refuses writes <em>before</em> the log by {@link #usedBytes} against its limit.
 * If the system itself refuses memory all the same, {@link OutOfMemoryError} is thrown and the
 * keyspace is not to be used any more: the process ends and begins again from snapshot and log,
 * with nothing lost and no replica different.
 *
 * <p>Not thread-safe: owned by one lane.
 */
public final class Keyspace implements AutoCloseable {
  /** The handle of no entry. */
  public static final long ABSENT = 0;

  /** The expiry of a key that never expires. */
  public static final long NO_EXPIRY = -1;

  static final int HEAP_COPY_MAX = 1 << 20;

  /** Is told entries one by one; must not change the keyspace. */
  @FunctionalInterface
  public interface EntryVisitor {
    void visit(long entry);
  }

  /** Chooses which entries of a snapshot are loaded, for who cannot hold them all. */
  public interface Selection {
    Selection ALL =
        new Selection() {
          @Override
          public boolean takes(ValueType type, int slot, boolean paged, int length) {
            return true;
          }

          @Override
          public void loaded(ValueType type, byte[] name, int offset, int length) {
            // all stay
          }
        };

    /**
     * Whether an entry is loaded.
     *
     * @param paged whether it is a key whose value may lie in pages, which are entries of the same
     *     slot
     * @param length of the entry's own value
     */
    boolean takes(ValueType type, int slot, boolean paged, int length);

    /** An entry is there, as a whole; it may be removed at once. */
    void loaded(ValueType type, byte[] name, int offset, int length);
  }

  /** Volatile because any thread may call {@link #fresh}. */
  private volatile long seed;

  private DatabaseMap databases = DatabaseMap.IDENTITY;
  private PrefixRules rules = PrefixRules.NONE;
  private CellArena arena = new CellArena();
  private KeyIndex index;
  private EntryWriter writer;
  private EntryListener listener;
  private final UndoJournal journal = new UndoJournal();

  /** For changes that stay undoable over several log entries; see {@link #resume}. */
  private final UndoJournal openJournal = new UndoJournal();

  private boolean isUndoable;

  /** The journal that is in use while {@link #isUndoable}. */
  private UndoJournal current = journal;

  private LongPredicate spared = id -> false;
  final ReusedBuffers buffers = new ReusedBuffers();
  private final Hashes hashes = new Hashes(this, ValueType.HASH);
  private final Lists lists = new Lists(this);
  private final Sets sets = new Sets(this);
  private final SortedSets sortedSets = new SortedSets(this);
  private final Streams streams = new Streams(this);
  private final WholeValues wholeValues = new WholeValues(this);
  private final ValueCopies copies = new ValueCopies(this);
  private final KeyPrefetch prefetch = new KeyPrefetch(this);
  private final KeyWalk walk = new KeyWalk(this);
  private ExpiryScan expiryScan;
  private ExpiryScan evictionScan;
  private final KeyUse use;
  private boolean expiresActively = true;
  private ExpiryPause pause = new ExpiryPause();
  private long time = Long.MIN_VALUE;
  private EncodingLimits encodings = EncodingLimits.DEFAULTS;
  private long expirySeen = Long.MIN_VALUE;
  private final HiddenSlots hidden = new HiddenSlots();

  private final Views views = new Views();
  private SnapshotFormat.Loader loader;

  public Keyspace() {
    this(0x2545F4914F6CDD1DL);
  }

  /**
   * {@code seed} makes the places of keys hard to aim at. It may differ between replicas: nothing
   * that leaves a keyspace depends on it but the order of scans.
   */
  public Keyspace(long seed) {
    this(seed, false);
  }

  /** {@code countsUse}: it remembers how often a key is used, and not when it was last. */
  public Keyspace(long seed, boolean countsUse) {
    this.seed = seed;
    this.use = new KeyUse(countsUse);
    beginEmpty();
  }

  /** An empty one that places its keys alike. */
  public Keyspace fresh() {
    return new Keyspace(seed, use.counts());
  }

  /**
   * Adopts another seed, unless a snapshot or digest is under way. No undo journal may be open, and
   * the cursors of scans become invalid.
   */
  public void reseed(long next) {
    if (next != seed && views.isIdle()) {
      seed = next;
      index.reseed(next);
      writer.reseeded();
    }
  }

  /** Goes by these settings from now on. */
  public void configure(ClusterSettings settings) {
    encodings = EncodingLimits.of(settings);
    use.configure(settings);
    expiresActively = settings.text("active-expire").equals("yes");
    pause.until(settings.number("expiry-paused-until"));
    hashes.clock(pause.expiryTime(time));
  }

  /** Sets how far Unix time is ahead of the log's time, in ms; before {@link #clock}. */
  public void unixAhead(long millis) {
    pause.unixAhead(millis);
  }

  /** The time that deadlines are compared with: {@code now}, unless expiry is paused. */
  public long expiryTime(long now) {
    return pause.expiryTime(now);
  }

  /** Whether a key or field that is given this deadline at {@code now} is removed instead. */
  public boolean hasPassed(long expireAt, long now) {
    return expireAt != NO_EXPIRY && expireAt <= (pause.covers(now) ? 0 : now);
  }

  /** The prefix rules by which keys are stored in slots. */
  public PrefixRules rules() {
    return rules;
  }

  /** Stores keys by other rules. It must hold no key to which these give another slot. */
  public void rules(PrefixRules changed) {
    rules = changed;
  }

  /** An empty one that encodes values alike, for values from several groups. */
  public Keyspace scratch() {
    Keyspace scratch = new Keyspace();
    scratch.encodings = encodings;
    scratch.rules = rules;
    scratch.pause = pause.copy();
    return scratch;
  }

  /** Whether {@link #touch} does nothing from now on: {@code CLIENT NO-TOUCH}. */
  public void noTouch(boolean on) {
    use.ignores(on);
  }

  public EncodingLimits encodings() {
    return encodings;
  }

  private void beginEmpty() {
    index = new KeyIndex(arena, seed);
    writer = new EntryWriter(arena, index, use, this::rules);
    writer.toldTo(listener);
    expiryScan = new ExpiryScan(index);
    evictionScan = new ExpiryScan(index);
    views.begin(arena, index, writer);
  }

  /** The entry of a key alive at {@code now} (ms since 1970), or {@link #ABSENT}. */
  public long find(byte[] key, int offset, int length, long now) {
    long entry = findEntry(ValueType.STRING, key, offset, length);
    if (entry == ABSENT) {
      return ABSENT;
    }
    long cell = arena.address(entry);
    // As in Redis the millisecond in which it expires is its last, so that none lives too short.
    if (!Cell.expiring(cell) || Cell.expireAt(cell) >= now) {
      return entry;
    }
    return isAliveWhenDue(entry, now) ? entry : ABSENT;
  }

  /** Whether the entry is a hash with fields that expire. */
  public boolean hasFieldsThatExpire(long entry) {
    return type(entry) == ValueType.HASH && hashes.hasExpiry(entry);
  }

  /** Whether an entry is alive that is {@link #dueAt due}: a hash is while it has fields. */
  private boolean isAliveWhenDue(long entry, long now) {
    if (pause.covers(now)) {
      return true;
    }
    expirySeen = Math.max(expirySeen, pause.lastMillisecond());
    if (!hasFieldsThatExpire(entry)) {
      expirySeen = Math.max(expirySeen, Cell.expireAt(cell(entry)));
      return false;
    }
    long expireAt = hashes.expiry().expireAt(entry);
    if (expireAt != NO_EXPIRY && expireAt < now) {
      expirySeen = Math.max(expirySeen, expireAt);
      return false;
    }
    if (hidden.contains(writer.slotOf(entry))) {
      return true; // its pages may not be here yet
    }
    expirySeen = Math.max(expirySeen, hashes.expiry().lastOver(entry, now));
    return !hashes.isOver(entry, now);
  }

  /**
   * The latest expiry because of which {@link #find} has not seen a key, or not all fields of one,
   * since {@link #forgetExpirySeen}; {@link Long#MIN_VALUE} for none.
   */
  public long expirySeen() {
    return expirySeen;
  }

  public void forgetExpirySeen() {
    expirySeen = Long.MIN_VALUE;
  }

  public ValueType type(long entry) {
    return ValueType.of(Cell.type(cell(entry)));
  }

  /** What can be done with keys that hold a hash. */
  public Hashes hashes() {
    return hashes;
  }

  /** What can be done with keys that hold a list. */
  public Lists lists() {
    return lists;
  }

  /** What can be done with keys that hold a set. */
  public Sets sets() {
    return sets;
  }

  /** What can be done with keys that hold a sorted set. */
  public SortedSets sortedSets() {
    return sortedSets;
  }

  /** What can be done with keys that hold a stream. */
  public Streams streams() {
    return streams;
  }

  public WholeValues wholeValues() {
    return wholeValues;
  }

  /** Collects the keys for {@link #loadPrefetched}. */
  public KeyPrefetch prefetch() {
    return prefetch;
  }

  public void loadPrefetched() {
    prefetch.load(index, arena);
  }

  public ValueCopies copies() {
    return copies;
  }

  public int keyLength(long entry) {
    return isRenamed(entry) ? visibleName(entry).length : Cell.keyLength(cell(entry));
  }

  public void readKey(long entry, byte[] to, int at) {
    if (isRenamed(entry)) {
      byte[] name = visibleName(entry);
      System.arraycopy(name, 0, to, at, name.length);
      return;
    }
    long cell = cell(entry);
    NativeMemory.copyOut(Cell.keyAt(cell), to, at, Cell.keyLength(cell));
  }

  private boolean isRenamed(long entry) {
    return !databases.isIdentity()
        && type(entry).isKey()
        && database(entry) != writer.databases().of(cell(entry));
  }

  private byte[] visibleName(long entry) {
    long cell = cell(entry);
    byte[] stored = new byte[Cell.keyLength(cell)];
    NativeMemory.copyOut(Cell.keyAt(cell), stored, 0, stored.length);
    return databases.visibleName(stored, 0, stored.length);
  }

  /** The name under which a key is stored, which {@link #swapDatabases} does not change. */
  public byte[] storedName(byte[] name) {
    return databases.storedName(name, 0, name.length);
  }

  /** The present name of the key that is stored under this one. */
  public byte[] visibleName(byte[] stored) {
    return databases.visibleName(stored, 0, stored.length);
  }

  /** Exchanges the keys of two databases in constant time. */
  public void swapDatabases(int one, int other) {
    if (isUndoable) {
      current.swapping(databases);
    }
    databases = databases.swapped(one, other);
  }

  /** The effect of all {@link #swapDatabases} calls, for snapshots; no bytes when there is none. */
  public byte[] writeDatabases() {
    return databases.write();
  }

  /** Restores what {@link #writeDatabases} wrote, before the snapshot's keys are loaded. */
  public void readDatabases(byte[] written) {
    databases = DatabaseMap.read(written);
  }

  DatabaseMap databases() {
    return databases;
  }

  void databases(DatabaseMap earlier) {
    databases = earlier;
  }

  /** As {@link EntryWriter#put}, with the name that commands use. */
  long put(
      ValueType type,
      int part,
      byte[] key,
      int offset,
      int length,
      byte[] value,
      int from,
      int count,
      long due) {
    if (databases.renames(key, offset, length) && type.isKey()) {
      byte[] name = databases.storedName(key, offset, length);
      return writer.put(type, part, name, 0, name.length, value, from, count, due);
    }
    return writer.put(type, part, key, offset, length, value, from, count, due);
  }

  public int valueLength(long entry) {
    return Cell.valueLength(cell(entry));
  }

  /** A rough size of a value with all its pages, found without looking at them. */
  public long roughBytes(long entry) {
    long pages = Pages.isPaged(this, entry) ? Pages.bound(this, entry) : 0;
    return valueLength(entry) + pages * NativeMemory.PAGE;
  }

  /** Copies {@code count} bytes of a string value, from byte {@code from} on. */
  public void readValue(long entry, int from, byte[] to, int at, int count) {
    long cell = cell(entry);
    checkWithin(cell, from, count);
    writer.traffic().touch(count);
    NativeMemory.copyOut(Cell.valueAt(cell) + from, to, at, count);
  }

  /**
   * A part of a string, without a copy unless it is short. Until the caller has released it, a
   * change of the string is made to a copy.
   */
  public NativeBytes lendValue(long entry, int from, int count) {
    long cell = cell(entry);
    checkWithin(cell, from, count);
    if (count <= SizeClasses.MAX) { // its cell may lie in a slab, which cannot be lent
      NativeBytes copy = new NativeBytes(count);
      NativeMemory.copy(Cell.valueAt(cell) + from, copy.address(0, count), count);
      return copy;
    }
    return new NativeBytes(arena.lend(entry), Cell.valueAt(cell) + from, count);
  }

  /** When the key expires (ms since 1970), or {@link #NO_EXPIRY}. */
  public long expireAt(long entry) {
    return type(entry) == ValueType.HASH ? hashes.expiry().expireAt(entry) : dueAt(entry);
  }

  /**
   * When the key expires, or the first field of a hash if that is earlier; {@link #NO_EXPIRY} if
   * neither does.
   */
  public long dueAt(long entry) {
    return Cell.expireAt(cell(entry));
  }

  /** Sets a key to a string, whatever it held before. The bytes are copied. */
  public void putString(
      byte[] key,
      int keyOffset,
      int keyLength,
      byte[] value,
      int valueOffset,
      int valueLength,
      long expireAt) {
    int slot = rules.slot(key, keyOffset, keyLength);
    detachPages(slot, key, keyOffset, keyLength);
    put(
        ValueType.STRING,
        slot,
        key,
        keyOffset,
        keyLength,
        value,
        valueOffset,
        valueLength,
        expireAt);
  }

  /**
   * The same for a value that lies outside the heap. A long one becomes the key's cell where it is,
   * so the caller must not use the bytes afterwards, and must release them at once.
   */
  public void putString(byte[] key, NativeBytes value, int offset, int length, long expireAt) {
    long from = value.address(offset, length);
    int slot = rules.slot(key, 0, key.length);
    detachPages(slot, key, 0, key.length);
    int storedLength =
        databases.renames(key, 0, key.length)
            ? databases.storedName(key, 0, key.length).length
            : key.length;
    long before = Cell.size(storedLength, length, true) - length;
    if (length > HEAP_COPY_MAX
        && (offset <= NativeBytes.HEAD || !value.block().isShared())
        && from - before >= value.block().address) {
      arena.offer(value.block(), from - before);
    }
    long entry = put(ValueType.STRING, slot, key, 0, key.length, null, 0, length, expireAt);
    arena.offer(null, 0);
    if (valueAddress(entry) != from) {
      NativeMemory.copy(from, valueAddress(entry), length);
    }
  }

  /** Makes a key hold an empty collection, in the place of what has expired there. */
  long create(ValueType type, byte[] key, int offset, int length, byte[] empty) {
    int slot = rules.slot(key, offset, length);
    detachPages(slot, key, offset, length);
    return put(type, slot, key, offset, length, empty, 0, empty.length, NO_EXPIRY);
  }

  /** A key is about to hold something else. */
  private void detachPages(int slot, byte[] key, int offset, int length) {
    if (index.slotSize(Pages.part(slot)) > 0) {
      long before = findEntry(ValueType.STRING, key, offset, length);
      if (before != ABSENT) {
        writer.pages().detach(this, before);
      }
    }
  }

  /**
   * Gives a key a value that was begun without one, whatever the key held. Until then the value can
   * be read and changed as others can, and handles of others stay good while it alone is changed.
   */
  public void give(long draft, ValueType type, byte[] key, int offset, int length) {
    byte[] value = new byte[valueLength(draft)];
    readValue(draft, 0, value, 0, value.length);
    writer.remove(draft);
    remove(key, offset, length);
    int slot = rules.slot(key, offset, length);
    put(type, slot, key, offset, length, value, 0, value.length, NO_EXPIRY);
  }

  /**
   * Removes a value that was begun without a key, as if it had never been. Handles all pages of a
   * large one in one go.
   */
  public void discard(long draft, ValueType type) {
    writer.pages().discard(this, draft, type);
  }

  /**
   * Frees up to so many pages of large values whose keys are gone. Replicas that hold the same free
   * the same.
   *
   * @param slots whose pages may be freed
   */
  public void freePages(int most, IntPredicate slots) {
    writer.pages().free(most, slots, spared);
  }

  /** Whether {@link #freePages} would find any. */
  public boolean hasPagesToFree(IntPredicate slots) {
    return writer.pages().hasDetached(slots, spared);
  }

  /**
   * Pages with these ids are not freed yet, see {@link StagedValues}. Must follow from replicated
   * state alone.
   */
  public void sparePages(LongPredicate ids) {
    spared = ids;
  }

  /** From now on changes of entries are told, also those of pages; null: nobody listens. */
  public void listen(EntryListener listening) {
    listener = listening;
    writer.toldTo(listening);
  }

  /**
   * From now on all changes can be undone, until {@link #undo} or {@link #keep}. {@link #clear}
   * cannot be undone.
   */
  public void begin() {
    isUndoable = true;
    current = journal;
    writer.keepsIn(journal);
  }

  /** Begins at zero again after {@link #clear}. */
  public Traffic traffic() {
    return writer.traffic();
  }

  /** Whether {@link #undo} may follow. */
  public boolean isUndoable() {
    return isUndoable;
  }

  /** Undoes everything since {@link #begin}. */
  public void undo() {
    writer.keepsIn(null);
    journal.undo(this);
    keep();
  }

  /** What has changed since {@link #begin} stays. */
  public void keep() {
    journal.clear();
    isUndoable = false;
    writer.keepsIn(null);
  }

  /**
   * As {@link #begin} until {@link #suspend}, and adds to the changes made between earlier such
   * pairs. They stay undoable until {@link #endSuspended}. Meanwhile nobody else may change their
   * keys for good, no page may be freed, and no snapshot may begin.
   */
  public void resume() {
    isUndoable = true;
    current = openJournal;
    writer.keepsIn(openJournal);
  }

  public void suspend() {
    isUndoable = false;
    writer.keepsIn(null);
  }

  /** The memory that {@link #endSuspended} will free. */
  public long suspendedBytes() {
    return openJournal.bytes();
  }

  /** Keeps or undoes all changes that were made after a {@link #resume}. */
  public void endSuspended(boolean keep) {
    if (!keep) {
      openJournal.undo(this);
    }
    openJournal.clear();
  }

  // Entries as they lie in snapshots and travel between groups: keys and pages alike, each by
  // itself.

  /**
   * Makes an entry, or gives it another value. Pages of the value that it had before stay as they
   * are.
   *
   * @param dueAt see {@link #dueAt}
   */
  public void putEntry(
      ValueType type,
      byte[] key,
      int keyOffset,
      int keyLength,
      byte[] value,
      int valueOffset,
      int valueLength,
      long dueAt) {
    int part = part(type, key, keyOffset, keyLength);
    put(type, part, key, keyOffset, keyLength, value, valueOffset, valueLength, dueAt);
  }

  /** As {@link #putEntry}, with the name as it is stored at the start of {@code bytes}. */
  void putStored(ValueType type, byte[] bytes, int keyLength, int valueLength, long dueAt) {
    int part = part(type, bytes, 0, keyLength);
    writer.put(type, part, bytes, 0, keyLength, bytes, keyLength, valueLength, dueAt);
  }

  /** A number for a string. It may differ between replicas, see the constructor. */
  public long hash(byte[] string, int offset, int length) {
    return index.hash(string, offset, length);
  }

  /**
   * The entry of this name, or {@link #ABSENT}. Any type of key finds the key, whatever it holds.
   */
  public long findEntry(ValueType type, byte[] key, int offset, int length) {
    if (databases.renames(key, offset, length) && type.isKey()) {
      byte[] name = databases.storedName(key, offset, length);
      return findStored(type, name, 0, name.length);
    }
    return findStored(type, key, offset, length);
  }

  /** As {@link #findEntry}, by the name as it is stored. */
  long findStored(ValueType type, byte[] key, int offset, int length) {
    int part = part(type, key, offset, length);
    long hash = index.hash(key, offset, length);
    long entry = index.find(part, hash, key, offset, length);
    if (entry != ABSENT) {
      writer.place(entry, part, hash);
    }
    return entry;
  }

  /** Removes an entry, but no pages that belong to it. */
  public void removeEntry(long entry) {
    assert arena.holds(entry);
    writer.remove(entry);
  }

  /** The slot of an entry by its name. */
  public static int slotOf(PrefixRules rules, ValueType type, byte[] key, int offset, int length) {
    if (type.isKey()) {
      return rules.slot(key, offset, length);
    }
    int slot = length == Pages.NAME ? Pages.slot(key, offset) : Slots.COUNT;
    if (slot >= Slots.COUNT) {
      throw new IllegalArgumentException("a page with a damaged name");
    }
    return slot;
  }

  private int part(ValueType type, byte[] key, int offset, int length) {
    int slot = slotOf(rules, type, key, offset, length);
    return type.isKey() ? slot : Pages.part(slot);
  }

  /** Keys and pages held of one slot. */
  public int slotEntries(int slot) {
    return index.slotSize(slot) + index.slotSize(Pages.part(slot));
  }

  /** As {@link #scanSlot}, the slot's pages too. */
  public long scanEntries(int slot, long cursor, int count, EntryVisitor visitor) {
    return walk.scanEntries(index, slot, cursor, count, visitor);
  }

  /**
   * Lengthens a string in place with zero bytes, keeping its expiry; returns its handle, which may
   * be a new one.
   */
  public long growString(long entry, int newLength) {
    assert arena.holds(entry);
    return writer.growString(entry, newLength);
  }

  /**
   * Overwrites bytes of a string value within its length; returns the entry's handle, which may be
   * a new one.
   */
  public long writeValue(long entry, int from, byte[] bytes, int offset, int count) {
    checkWithin(cell(entry), from, count);
    return writer.writeValue(entry, from, bytes, offset, count);
  }

  /** Returns the entry's handle, which may be a new one. */
  public long setExpireAt(long entry, long expireAt) {
    assert arena.holds(entry);
    return hasFieldsThatExpire(entry)
        ? hashes.expiry().expireAt(entry, expireAt)
        : writer.setExpireAt(entry, expireAt);
  }

  /**
   * Removes fields of a hash that have expired at {@code now}, about so many; returns how many. The
   * key goes with its last field.
   */
  public int removeExpiredFields(long entry, long now, int most) {
    long due = dueAt(entry);
    return due == NO_EXPIRY || due >= expiryTime(now) || !hasFieldsThatExpire(entry)
        ? 0
        : hashes.removeOver(entry, now, most);
  }

  /** Removes a key and what it holds. */
  public void remove(long entry) {
    assert arena.holds(entry);
    writer.pages().detach(this, entry);
    writer.remove(entry);
  }

  /** Removes a key whether its time is up or not; returns whether it was there. */
  public boolean remove(byte[] key, int offset, int length) {
    long entry = find(key, offset, length, Long.MIN_VALUE);
    if (entry == ABSENT) {
      return false;
    }
    remove(entry);
    return true;
  }

  /** Keys held and not hidden; also those whose time is up that the sweep has not removed yet. */
  public long size() {
    return index.size() - hidden.keys(index);
  }

  /** As {@link #size}, of one numbered database. */
  public long size(int database) {
    if (databases.stored(database) != 0) {
      return writer.databases().size(databases.stored(database), hidden);
    }
    long size = size();
    for (int other = 1; other < Database.ALL; other++) {
      size -= writer.databases().size(other, hidden);
    }
    return size;
  }

  /** As {@link #expiring}, of one numbered database. */
  public long expiring(int database) {
    if (databases.stored(database) != 0) {
      return writer.databases().expiring(databases.stored(database));
    }
    long expiring = expiring();
    for (int other = 1; other < Database.ALL; other++) {
      expiring -= writer.databases().expiring(other);
    }
    return expiring;
  }

  /** The numbered database of a key. */
  public int database(long entry) {
    return databases.visible(writer.databases().of(cell(entry)));
  }

  /**
   * Whether the keys of a slot are not seen by what goes through all keys: they are not here yet.
   */
  public void hide(int slot, boolean hide) {
    hidden.set(slot, hide);
  }

  /** The first hidden slot from here on; -1 when there is none. */
  public int nextHidden(int slot) {
    return hidden.next(slot);
  }

  /** Keys that have an expiry, or fields with one. */
  public long expiring() {
    return index.expiring();
  }

  /** By how many bytes the heap buffers that commands reuse have grown. */
  public long bufferBytes() {
    return buffers.grownBytes() + writer.grownBytes();
  }

  /** Frees those buffers; between commands only. */
  public void shrinkBuffers() {
    buffers.shrink();
    writer.shrink();
  }

  /** Removes all keys. Quick: the memory goes back to the system by and by, see {@link #tidy}. */
  public void clear() {
    if (views.clear()) {
      arena = new CellArena();
    } else {
      arena.clear();
    }
    hidden.clear();
    databases = DatabaseMap.IDENTITY;
    beginEmpty();
  }

  /**
   * Visits entries from {@code cursor} (0 to begin), about {@code count} of them; answers the
   * cursor to go on from, 0 at the end. A key that is there during the whole scan is visited at
   * least once, whatever comes and goes meanwhile. A cursor fits in 48 bits; one that was never
   * answered does no harm.
   */
  public long scan(long cursor, int count, EntryVisitor visitor) {
    return walk.scan(index, hidden, cursor, count, visitor);
  }

  /** As {@link #scan}, but it ends before {@code endSlot}. No slot on the way may be hidden. */
  public long scanTo(int endSlot, long cursor, int count, EntryVisitor visitor) {
    long end = KeyIndex.position(endSlot, 0);
    long position = index.walk().scan(cursor, end, count, visitor);
    return position >= end ? 0 : position;
  }

  /**
   * Continues from a cursor that {@link #scan} has just returned to the next multiple of {@code
   * step}, a power of two below 2^34. In a small slot it continues to the slot's end, since only
   * the order of slots is the same on all replicas. Returns that cursor, or 0 at the end.
   */
  public long alignScan(long cursor, long step, EntryVisitor visitor) {
    return walk.align(index, cursor, step, visitor);
  }

  /** As {@link #scan}, within one slot: 0 begins, and 0 is answered at its end. */
  public long scanSlot(int slot, long cursor, int count, EntryVisitor visitor) {
    return walk.scanSlot(index, slot, cursor, count, visitor);
  }

  /** Keys held of one slot, clients' sessions not counted. */
  public int slotSize(int slot) {
    return index.slotSize(slot) - writer.databases().sessions(slot);
  }

  /**
   * Removes up to {@code max} keys and pages of a slot; returns how many: fewer than {@code max}
   * means that the slot is empty now.
   */
  public int clearSlot(int slot, int max) {
    return walk.clearSlot(slot, max);
  }

  /**
   * Whether an entry that a scan visits is alive at {@code now}; if not, {@link #expirySeen} tells,
   * as it does for {@link #find}.
   */
  public boolean isAlive(long entry, long now) {
    long cell = cell(entry);
    return !Cell.expiring(cell) || Cell.expireAt(cell) >= now || isAliveWhenDue(entry, now);
  }

  /**
   * A live entry of a numbered database chosen by {@code random}, each about as likely; {@link
   * #ABSENT} when there is none. Alike only on the same replica.
   */
  public long pick(int database, long random, long now) {
    return size(database) == 0 ? ABSENT : walk.pick(index, hidden, database, random, now);
  }

  /**
   * An entry chosen by {@code random}, each about as likely, of any database and whether it is
   * alive or hidden; {@link #ABSENT} now and then, and when there is none. Quick.
   */
  public long sample(long random) {
    return index.size() == 0 ? ABSENT : index.sample(random);
  }

  /**
   * Visits entries that will expire, or have fields that will, at most about {@code max} and after
   * looking at a bounded number of others; the next call goes on behind them.
   */
  public void sampleExpiring(int max, EntryVisitor visitor) {
    evictionScan.expired(Long.MAX_VALUE - 1, max, visitor);
  }

  /**
   * Visits entries that are {@link #dueAt due} at {@code now}, at most about {@code max} and after
   * looking at a bounded number of others; the next call goes on behind them. Costs one comparison
   * when nothing is due. They stay until removed, so a caller must bear to be told of one again.
   * Returns how many it visited.
   */
  public int expired(long now, int max, EntryVisitor visitor) {
    return expiresActively && !pause.covers(now) ? expiryScan.expired(now, max, visitor) : 0;
  }

  /** A time before which no key and no field expires, {@link Long#MAX_VALUE} when none does. */
  public long nextExpiryHint() {
    return index.expiry().earliest();
  }

  /**
   * Says what time it is (ms since 1970): entries made from now on count as used then, and fields
   * of hashes that have expired are not there.
   */
  public void clock(long now) {
    time = now;
    hashes.clock(pause.expiryTime(now));
    use.clock(now);
  }

  /**
   * Notes that an entry was used at {@code now} (ms since 1970). Of this replica only: in no
   * snapshot, in no digest.
   */
  public void touch(long entry, long now) {
    use.clock(now);
    long cell = cell(entry);
    Cell.access(cell, use.again(Cell.access(cell)));
  }

  /**
   * Seconds since an entry was last used; as in Redis the clock behind it comes round every 194
   * days.
   */
  public long idleSeconds(long entry, long now) {
    use.clock(now);
    return use.idle(Cell.access(cell(entry)));
  }

  /** Whether it knows the {@link #frequency} of keys, and then not their {@link #idleSeconds}. */
  public boolean countsUse() {
    return use.counts();
  }

  /** How often an entry is used, on Redis's scale from 0 to 255. Of this replica only. */
  public int frequency(long entry, long now) {
    use.clock(now);
    return use.count(Cell.access(cell(entry)));
  }

  /** Sets how often an entry counts as used. */
  public void frequency(long entry, int count) {
    Cell.access(cell(entry), use.bits(count));
  }

  /**
   * Bytes of keys, values, tables and what is held for a snapshot, with what rounding up adds, and
   * the index's arrays on the heap. At once.
   */
  public long usedBytes() {
    return arena.usedBytes() + index.heapBytes();
  }

  /**
   * Bytes that a key takes with its value, without its place in the index and without spare room.
   * The same on all replicas, since a script may act on it.
   *
   * @param samples so many pages of a large value are looked at, and the others taken to be alike;
   *     0 for all
   */
  public long usedBytes(long entry, long samples) {
    long pages = Pages.isPaged(this, entry) ? writer.pages().bytes(this, entry, samples) : 0;
    return Cell.leastCapacity(cell(entry)) + pages;
  }

  /** Bytes of cells alone: 0 when nothing is held. */
  long cellBytes() {
    return arena.usedBytes();
  }

  /** Entries of the fullest table. Reads all of them: for tests. */
  int largestTable() {
    return index.walk().largestTable();
  }

  /**
   * Bytes that the process holds for it, the gaps between cells included: at the most this is
   * resident.
   */
  public long residentBytes() {
    return arena.residentBound() + index.heapBytes();
  }

  /**
   * What the keyspace holds, in 128 bits. Reads everything: for tests and tools. A running node
   * goes by a {@link #digestWalk}.
   */
  public Digest digest() {
    byte[] swaps = databases.write();
    Digest[] sum = {
      swaps.length == 0 ? Digest.EMPTY : new Digest(KeyHash.of(swaps, 0, swaps.length, 0), 0)
    };
    index.walk().scan(0, Integer.MAX_VALUE, entry -> sum[0] = sum[0].plus(arena.address(entry)));
    return sum[0];
  }

  /**
   * Begins to take the digest of the present content, while the writer goes on. At most one at a
   * time.
   *
   * @throws IllegalStateException when the one before has not come to its end
   */
  public DigestWalk digestWalk() {
    return views.digestWalk();
  }

  /**
   * Begins a snapshot of the present content, at once; the writer goes on while its blocks are
   * taken. At most one at a time.
   *
   * @throws IllegalStateException when the one before is not closed
   */
  public SnapshotCursor snapshot() {
    return views.snapshot();
  }

  /**
   * Puts the entries of one block of a snapshot into the keyspace. All blocks are loaded in their
   * order into an empty keyspace, then {@link #loadEnded}.
   *
   * @throws IllegalArgumentException when the bytes are not such a block; the keyspace holds a part
   *     of it then and must be cleared
   */
  public void load(byte[] block, int offset, int length) {
    load(block, offset, length, Selection.ALL);
  }

  /** As {@link #load(byte[], int, int)}; {@code selection}: the same for all blocks. */
  public void load(byte[] block, int offset, int length, Selection selection) {
    if (loader == null) {
      loader = new SnapshotFormat.Loader(this, selection);
    }
    loader.load(block, offset, length);
  }

  public void load(byte[] block) {
    load(block, 0, block.length);
  }

  /**
   * @throws IllegalArgumentException when the blocks ended within a value
   */
  public void loadEnded() {
    boolean torn = loader != null && loader.midValue();
    loader = null;
    if (torn) {
      throw new IllegalArgumentException("damaged snapshot: its last value is not whole");
    }
  }

  /**
   * Gives up to some MiB of idle memory back to the system; returns whether there is more. For the
   * lane's tick.
   */
  public boolean tidy() {
    return arena.tidy();
  }

  /**
   * Frees all memory, which nobody else would; nothing may be called afterwards. A snapshot under
   * way is closed too.
   */
  @Override
  public void close() {
    journal.close();
    openJournal.close();
    views.close();
    arena.close();
  }

  /** For the values of collections, in this package: where a value lies until the next change. */
  public long valueAddress(long entry) {
    return Cell.valueAt(cell(entry));
  }

  public EntryWriter writer() {
    return writer;
  }

  private long cell(long entry) {
    assert arena.holds(entry) : "no such entry";
    return arena.address(entry);
  }

  private static void checkWithin(long cell, int from, int count) {
    // Not an assertion: a slip here would read or write foreign memory.
    java.util.Objects.checkFromIndexSize(from, count, Cell.valueLength(cell));
  }
}
