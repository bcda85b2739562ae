package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.encoding.EncodingLimits;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.DatabaseMap;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.Effort;
import io.pontoon.node.store.index.EntryListener;
import io.pontoon.node.store.index.EntryVisitor;
import io.pontoon.node.store.index.HiddenSlots;
import io.pontoon.node.store.index.KeyGuard;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.index.KeyObserver;
import io.pontoon.node.store.index.Stub;
import io.pontoon.node.store.index.Traffic;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeBytes;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.ReusedBuffers;
import io.pontoon.node.store.memory.SizeClasses;
import java.util.function.LongUnaryOperator;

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
 * here: the leader refuses writes <em>before</em> the log by {@link KeyspaceMemory#usedBytes}
 * against its limit. If the system itself refuses memory all the same, {@link OutOfMemoryError} is
 * thrown and the keyspace is not to be used any more: the process ends and begins again from
 * snapshot and log, with nothing lost and no replica different.
 *
 * <p>Not thread-safe: owned by one lane.
 */
public final class Keyspace implements AutoCloseable {
  /** The handle of no entry. */
  public static final long ABSENT = 0;

  /** The expiry of a key that never expires. */
  public static final long NO_EXPIRY = Cell.NO_EXPIRY;

  static final int HEAP_COPY_MAX = 1 << 20;

  /** Volatile because any thread may call {@link #fresh}. */
  private volatile long seed;

  /** The seed that this keyspace is to adopt. Volatile like {@link #seed}. */
  private volatile long sharedSeed;

  private DatabaseMap databaseMap = DatabaseMap.IDENTITY;
  private PrefixRules rules = PrefixRules.NONE;
  private CellArena arena = new CellArena();
  private KeyIndex index;
  private EntryWriter writer;
  private Compactor compactor = new Compactor(arena, new CellRelocation(this));
  private EntryListener listener;
  private KeyObserver observer;
  private KeyGuard guard;

  /** Null unless idle values may move to files. */
  private Tiering tiering;

  /** Set once, before any other thread can call {@link #fresh}. */
  private ColdTier tier;

  /** Null until it is used, so that idle groups stay small. */
  private OrderedRecords records;

  private final Effort effort = new Effort();
  final ReusedBuffers buffers = new ReusedBuffers();
  private final Hashes hashes = new Hashes(this, ValueType.HASH);
  private final Lists lists = new Lists(this);
  private final Sets sets = new Sets(this);
  private final SortedSets sortedSets = new SortedSets(this);
  private final Streams streams = new Streams(this);
  private final WholeValues wholeValues = new WholeValues(this);
  private final ValueCopies copies = new ValueCopies(this);
  private final KeyPrefetch prefetch = new KeyPrefetch(this);
  private final HiddenSlots hidden = new HiddenSlots();
  private final KeyWalk walk = new KeyWalk(this, hidden);
  private final Databases databases = new Databases(this);
  private final Journals journals = new Journals(this);
  private final KeyspaceMemory memory = new KeyspaceMemory(this);
  private final Views views = new Views();
  private final SnapshotLoader loader = new SnapshotLoader(this);
  private final KeyUse use;
  private final KeyExpiry expiry;
  private long time = Long.MIN_VALUE;
  private boolean verifiesCounts = true;
  private EncodingLimits encodings = EncodingLimits.DEFAULTS;
  private boolean uniquePageIds = true;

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
    this.sharedSeed = seed;
    this.use = new KeyUse(this, countsUse);
    beginEmpty();
    this.expiry = new KeyExpiry(this);
  }

  /** An empty one that places its keys alike. */
  public Keyspace fresh() {
    Keyspace fresh = new Keyspace(seed, use.counts());
    fresh.sharedSeed = sharedSeed;
    fresh.useTier(tier);
    fresh.memory().useGuard(memory().guard());
    return fresh;
  }

  /**
   * Lets idle values move to the tier's files. The keyspace must be empty; null changes nothing.
   */
  public void useTier(ColdTier shared) {
    if (shared != null) {
      assert index.size() == 0 && tier == null;
      tier = shared;
      beginTiering();
    }
  }

  private void beginTiering() {
    tiering = new Tiering(this, tier);
    writer.tieredBy(tiering.values());
  }

  /** Null without tiering. {@link #clear} replaces it. */
  public Tiering tiering() {
    return tiering;
  }

  /**
   * Declares a safe point: nobody holds a handle or an address. If memory is short, the keyspace
   * now moves values to files, for what it has grown by since the last one.
   */
  public void relieve() {
    if (tiering != null) {
      tiering.relieve();
    }
  }

  /** Whether the keys of a slot are in their final order, which all replicas share. */
  public boolean hasSharedSeed() {
    return seed == sharedSeed;
  }

  /**
   * Adopts the cluster's seed, unless a snapshot or digest is under way.
   *
   * @param next 0 while it is not known
   * @param mayReorder false while an undo journal is open, or positions of keys are in use
   */
  public void shareSeed(long next, boolean mayReorder) {
    sharedSeed = next;
    if (next != seed && next != 0 && mayReorder && views.isIdle()) {
      seed = next;
      index.reseed(next);
      writer.reseeded();
    }
  }

  /** Goes by these settings from now on. */
  public void configure(ClusterSettings settings) {
    encodings = EncodingLimits.of(settings);
    use.configure(settings);
    expiry.configure(settings);
    hashes.clock(expiry.expiryTime(time));
  }

  /** Sets how {@link Pages#freeId} chooses; false for entries before cluster version 10. */
  public void uniquePageIds(boolean unique) {
    uniquePageIds = unique;
    writer.pages().uniqueIds(unique);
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
    scratch.useTier(tier);
    scratch.encodings = encodings;
    scratch.rules = rules;
    scratch.uniquePageIds(uniquePageIds);
    scratch.effort.onProgress(effort::report);
    scratch.expiry.pauseLike(expiry);
    return scratch;
  }

  public EncodingLimits encodings() {
    return encodings;
  }

  private void beginEmpty() {
    index = new KeyIndex(arena, seed);
    writer = new EntryWriter(arena, index, use, this::rules, effort);
    writer.toldTo(listener);
    writer.observedBy(observer);
    writer.pages().uniqueIds(uniquePageIds);
    views.begin(arena, index, writer);
    if (tier != null) {
      beginTiering();
    }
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
    expiry.onDue(key, offset, length, now);
    return expiry.isAliveWhenDue(entry, now) ? entry : ABSENT;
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

  public OrderedRecords records() {
    if (records == null) {
      records = new OrderedRecords(this);
    }
    return records;
  }

  public WholeValues wholeValues() {
    return wholeValues;
  }

  public KeyPrefetch prefetch() {
    return prefetch;
  }

  public PrivateKeyspaceSizes privateSizes() {
    return writer.privateSizes();
  }

  public ValueCopies copies() {
    return copies;
  }

  public KeyExpiry expiry() {
    return expiry;
  }

  public Databases databases() {
    return databases;
  }

  public Journals journals() {
    return journals;
  }

  public KeyWalk walk() {
    return walk;
  }

  public HiddenSlots hidden() {
    return hidden;
  }

  public KeyUse use() {
    return use;
  }

  public KeyspaceMemory memory() {
    return memory;
  }

  public Views views() {
    return views;
  }

  public SnapshotLoader loader() {
    return loader;
  }

  public int keyLength(long entry) {
    return databases.isRenamed(entry)
        ? databases.visibleName(entry).length
        : Cell.keyLength(cell(entry));
  }

  public void readKey(long entry, byte[] to, int at) {
    if (databases.isRenamed(entry)) {
      byte[] name = databases.visibleName(entry);
      System.arraycopy(name, 0, to, at, name.length);
      return;
    }
    long cell = cell(entry);
    NativeMemory.copyOut(Cell.keyAt(cell), to, at, Cell.keyLength(cell));
  }

  DatabaseMap databaseMap() {
    return databaseMap;
  }

  void databaseMap(DatabaseMap earlier) {
    databaseMap = earlier;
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
    assert mayAccess(type, key, offset, length);
    if (databaseMap.renames(key, offset, length) && type.isKey()) {
      byte[] name = databaseMap.storedName(key, offset, length);
      return writer.put(type, part, name, 0, name.length, value, from, count, due);
    }
    return writer.put(type, part, key, offset, length, value, from, count, due);
  }

  public int valueLength(long entry) {
    return Cell.valueLength(cell(entry));
  }

  /** Copies {@code count} bytes of a string value, from byte {@code from} on. */
  public void readValue(long entry, int from, byte[] to, int at, int count) {
    long cell = cell(entry);
    checkWithin(cell, from, count);
    writer.traffic().touch(count);
    NativeMemory.copyOut(writer.valueAt(cell, from, count) + from, to, at, count);
  }

  /**
   * A part of a string, without a copy unless it is short. Until the caller has released it, a
   * change of the string is made to a copy.
   */
  public NativeBytes lendValue(long entry, int from, int count) {
    long cell = cell(entry);
    checkWithin(cell, from, count);
    if (Cell.isStub(cell) && writer.cold().isLong(count)) {
      return writer.cold().lend(cell, from, count);
    }
    if (count <= SizeClasses.MAX || !arena.isBlock(entry)) {
      long value = writer.valueAt(cell, from, count);
      NativeBytes copy = new NativeBytes(count);
      NativeMemory.copy(value + from, copy.address(0, count), count);
      return copy;
    }
    return new NativeBytes(arena.lend(entry), Cell.valueAt(cell) + from, count);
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
        databaseMap.renames(key, 0, key.length)
            ? databaseMap.storedName(key, 0, key.length).length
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
    writer.pages().endDraft();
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

  /** Discards the draft of a command that has failed midway, if it has one. */
  public void discardDraft() {
    writer.pages().discardDraft(this);
  }

  /**
   * Sets whether a visit fails if a value has more or fewer elements than it says. Writes before
   * cluster version 10 continued, and must replay so.
   */
  public void verifiesCounts(boolean verifies) {
    verifiesCounts = verifies;
  }

  void verifyCount(boolean isRight) {
    require(isRight || !verifiesCounts, "its count of elements is wrong");
  }

  /** From now on changes of entries are told, also those of pages; null: nobody listens. */
  public void listen(EntryListener listening) {
    listener = listening;
    writer.toldTo(listening);
  }

  /** Sets the guard for the keys of the current command; null for none. */
  public void guard(KeyGuard next) {
    guard = next;
  }

  public KeyGuard guard() {
    return guard;
  }

  private boolean mayAccess(ValueType type, byte[] key, int offset, int length) {
    if (guard != null && type.isKey()) {
      guard.check(key, offset, length);
    }
    return true;
  }

  /** Sets who is told of changed keys; null for nobody. */
  public void observe(KeyObserver observing) {
    observer = observing;
    writer.observedBy(observing);
  }

  /**
   * A command has changed this key. The observer learns of edits in place only so, because a page
   * does not name its key.
   */
  public void edited(byte[] key, int offset, int length) {
    if (observer == null) {
      return;
    }
    if (databaseMap.renames(key, offset, length)) {
      byte[] name = databaseMap.storedName(key, offset, length);
      observer.changed(name, 0, name.length);
    } else {
      observer.changed(key, offset, length);
    }
  }

  /** Begins at zero again after {@link #clear}. */
  public Traffic traffic() {
    return writer.traffic();
  }

  public Effort effort() {
    return effort;
  }

  // Entries as they lie in snapshots and travel between groups: keys and pages alike, each by
  // itself.

  /**
   * Makes an entry, or gives it another value. Pages of the value that it had before stay as they
   * are.
   *
   * @param dueAt see {@link KeyExpiry#dueAt}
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
  void putStored(
      ValueType type, byte[] bytes, int keyLength, int valueLength, long dueAt, boolean isStub) {
    int part = part(type, bytes, 0, keyLength);
    writer.put(type, part, bytes, 0, keyLength, bytes, keyLength, valueLength, dueAt, isStub);
  }

  /** A number for a string. It may differ between replicas, see the constructor. */
  public long hash(byte[] string, int offset, int length) {
    return index.hash(string, offset, length);
  }

  /**
   * The entry of this name, or {@link #ABSENT}. Any type of key finds the key, whatever it holds.
   */
  public long findEntry(ValueType type, byte[] key, int offset, int length) {
    assert mayAccess(type, key, offset, length);
    if (databaseMap.renames(key, offset, length) && type.isKey()) {
      byte[] name = databaseMap.storedName(key, offset, length);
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

  /**
   * Lengthens a string in place with zero bytes, keeping its expiry; returns its handle, which may
   * be a new one.
   */
  public long growString(long entry, int newLength) {
    assert arena.holds(entry);
    return writer.growString(entry, newLength);
  }

  /** Shortens a string; returns its handle, which may be a new one. */
  public long shortenString(long entry, int newLength) {
    checkWithin(cell(entry), 0, newLength);
    return writer.shortenString(entry, newLength);
  }

  /**
   * Overwrites bytes of a string value within its length; returns the entry's handle, which may be
   * a new one.
   */
  public long writeValue(long entry, int from, byte[] bytes, int offset, int count) {
    checkWithin(cell(entry), from, count);
    return writer.writeValue(entry, from, bytes, offset, count);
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

  /**
   * Removes all keys. Quick: the memory goes back to the system by and by, see {@link
   * KeyspaceMemory#tidy}.
   */
  public void clear() {
    boolean isTakenOver = views.clear();
    if (tiering != null) {
      tiering.close(!isTakenOver);
    }
    if (isTakenOver) {
      arena = new CellArena();
      memory().useGuard(memory().guard());
      compactor = new Compactor(arena, new CellRelocation(this));
    } else {
      arena.clear();
    }
    hidden.clear();
    writer.close();
    databaseMap = DatabaseMap.IDENTITY;
    beginEmpty();
    expiry.cleared();
    if (observer != null) {
      observer.cleared();
    }
  }

  /**
   * Says what time it is (ms since 1970): entries made from now on count as used then, and fields
   * of hashes that have expired are not there.
   */
  public void clock(long now) {
    time = now;
    hashes.clock(expiry.expiryTime(now));
    use.clock(now);
  }

  /**
   * What the keyspace holds, in 128 bits. Reads everything: for tests and tools. A running node
   * goes by a {@link Views#digestWalk}.
   */
  public Digest digest() {
    return digest(Digest::hash);
  }

  /** The same with another hash function, which is given the address of each entry's cell. */
  public Digest digest(LongUnaryOperator hash) {
    Digest[] sum = {withSwaps(Digest.EMPTY)};
    EntryVisitor add = entry -> sum[0] = sum[0].plusHash(hash.applyAsLong(arena.address(entry)));
    index.walk().scan(0, Integer.MAX_VALUE, add);
    return sum[0];
  }

  /**
   * Equal to {@link #digest(LongUnaryOperator)}, but from the second call on it hashes only the
   * entries that have changed. Every call must give the same function. For the simulator.
   */
  public Digest runningDigest(LongUnaryOperator hash) {
    return withSwaps(writer.runningDigest(hash).get());
  }

  private Digest withSwaps(Digest entries) {
    byte[] swaps = databaseMap.write();
    return swaps.length == 0
        ? entries
        : new Digest(entries.high() + KeyHash.of(swaps, 0, swaps.length, 0), entries.low());
  }

  /**
   * Frees all memory, which nobody else would; nothing may be called afterwards. A snapshot under
   * way is closed too.
   */
  @Override
  public void close() {
    journals.close();
    writer.close();
    views.close();
    if (tiering != null) {
      tiering.close(true);
    }
    arena.close();
  }

  /**
   * Where a value lies until the next change. A cold value is loaded for that, and is read-only:
   * only {@link EntryWriter#writable} gives an entry that may be changed through its address.
   */
  public long valueAddress(long entry) {
    return writer.valueAt(cell(entry));
  }

  /** The first byte of a value that is not empty. It needs no disk. */
  int firstByte(long entry) {
    long cell = cell(entry);
    return Cell.isStub(cell)
        ? Stub.firstByte(Stub.body(cell))
        : NativeMemory.getByte(Cell.valueAt(cell));
  }

  public EntryWriter writer() {
    return writer;
  }

  KeyIndex index() {
    return index;
  }

  Compactor compactor() {
    return compactor;
  }

  CellArena arena() {
    return arena;
  }

  long cell(long entry) {
    assert arena.holds(entry) : "no such entry";
    return arena.address(entry);
  }

  private static void checkWithin(long cell, int from, int count) {
    // Not an assertion: a slip here would read or write foreign memory.
    java.util.Objects.checkFromIndexSize(from, count, Cell.valueLength(cell));
  }
}
