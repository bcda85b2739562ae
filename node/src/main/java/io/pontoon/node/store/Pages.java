package io.pontoon.node.store;

import static io.pontoon.node.store.encoding.Integrity.require;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.index.PageIds;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * The pages of large values: entries of their own, so that whatever takes a keyspace entry by entry
 * (a snapshot, a checksum, a slot that changes its group) never handles a large value in one go.
 *
 * <p>A page is named by its key's slot (2 bytes), the id of its value (8) and its number (4), and
 * stands in the index behind all keys, in a part of its slot's own ({@link #part}). When a key goes
 * its pages stay until {@link #free}: Redis calls that lazy freeing.
 */
public final class Pages {
  /** The length of a page's name. */
  public static final int NAME = 2 + 8 + 4;

  /**
   * The first byte of a value that lies in pages, whatever its type; their id stands at {@link
   * #ID}.
   */
  public static final int PAGED = 2;

  public static final int ID = 1;

  /** Where a paged value of a module type has its {@link #bound}, as an int in native order. */
  public static final int BOUND = ID + Long.BYTES;

  /** The length of what {@link #writeHead} writes. */
  public static final int HEAD = BOUND + Integer.BYTES;

  /** IDs that differ only in so many low bits are spared together when pages are freed. */
  public static final int SPARED_BITS = 16;

  /** In place of a page's number: the entry of type {@link ValueType#LAZY_FREE}. */
  private static final int DETACHED = -1;

  /** Pages differ too much in size for fewer samples. */
  private static final int SAMPLES_MIN = 16;

  private static final double GOLDEN_RATIO = 0.6180339887498949;

  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private record Value(int slot, long id) implements Comparable<Value> {
    @Override
    public int compareTo(Value other) {
      return slot != other.slot ? Integer.compare(slot, other.slot) : Long.compare(id, other.id);
    }
  }

  private final CellArena arena;
  private final KeyIndex index;
  private final EntryWriter writer;
  private final byte[] name = new byte[NAME];
  private final byte[] number = new byte[4];

  /** Values whose keys are gone, in an order that is the same on all replicas. */
  private final TreeSet<Value> detached = new TreeSet<>();

  private final PageIds ids = new PageIds();
  private boolean uniqueIds;

  /** The current command's {@link #draft}, or null. */
  private Value draft;

  private ValueType draftType;

  Pages(CellArena arena, KeyIndex index, EntryWriter writer) {
    this.arena = arena;
    this.index = index;
    this.writer = writer;
  }

  /** Where the index has the pages of a slot. */
  public static int part(int slot) {
    return Slots.COUNT + slot;
  }

  /** The slot in a page's name. */
  static int slot(byte[] name, int offset) {
    return (name[offset] & 0xff) << 8 | name[offset + 1] & 0xff;
  }

  private void name(int slot, long id, int page) {
    // The hash reads a whole word next, which would stall behind eight stores of single bytes.
    WORDS.set(name, 0, (long) slot << 48 | id >>> 16);
    name[8] = (byte) (id >>> 8);
    name[9] = (byte) id;
    putInt(name, 10, page);
  }

  private static void putInt(byte[] to, int at, int value) {
    for (int i = 0; i < 4; i++) {
      to[at + i] = (byte) (value >>> 24 - 8 * i);
    }
  }

  public static long id(byte[] name, int offset) {
    long id = 0;
    for (int i = 2; i < 10; i++) {
      id = id << 8 | name[offset + i] & 0xff;
    }
    return id;
  }

  /** The entry of a page, or {@link Keyspace#ABSENT}. */
  public long find(int slot, long id, int page) {
    name(slot, id, page);
    long hash = index.hash(name, 0, NAME);
    long entry = index.find(part(slot), hash, name, 0, NAME);
    if (entry != Keyspace.ABSENT) {
      writer.place(entry, part(slot), hash);
      long cell = arena.address(entry);
      writer.traffic().touch(Cell.valueLength(cell));
      writer.usedPage(cell);
    }
    return entry;
  }

  /** As {@link #find}, for a page that its value cannot do without. */
  public long existing(int slot, long id, int page) {
    long entry = page < 0 ? Keyspace.ABSENT : find(slot, id, page);
    if (entry == Keyspace.ABSENT) {
      throw DamagedValueException.missingPage(page);
    }
    return entry;
  }

  /**
   * Fails if a page is one of the first {@code depth} nodes on the path through a tree. A change
   * would otherwise free an entry whose handle is still in use.
   */
  static void requireOffPath(long page, long[] path, int depth) {
    for (int level = 1; level < depth; level++) {
      require(page != path[level], "its tree has a cycle");
    }
  }

  /** As {@link #find}, but it counts as no work and leaves no trace. */
  public long peek(int slot, long id, int page) {
    name(slot, id, page);
    return index.find(part(slot), index.hash(name, 0, NAME), name, 0, NAME);
  }

  /** Lets the current command change a page in place; returns its entry, which may be a new one. */
  public long writable(long page) {
    return writer.writable(page);
  }

  /** Makes or replaces a page. */
  public void put(int slot, long id, int page, byte[] bytes, int length) {
    name(slot, id, page);
    writer.put(ValueType.PAGE, part(slot), name, 0, NAME, bytes, 0, length, Keyspace.NO_EXPIRY);
  }

  /** Makes an entry for a value that no key holds yet; returns its handle. */
  long draft(ValueType type, int slot, long chance, byte[] value) {
    long id = freeId(slot, chance);
    draft = new Value(slot, id);
    draftType = type;
    put(slot, id, 0, value, value.length);
    return find(slot, id, 0);
  }

  void endDraft() {
    draft = null;
  }

  void discardDraft(Keyspace keyspace) {
    if (draft != null) {
      discard(keyspace, find(draft.slot, draft.id, 0), draftType);
    }
  }

  /** Removes a {@link #draft} and all its pages, as if it had never been. */
  void discard(Keyspace keyspace, long draft, ValueType type) {
    long value = keyspace.valueAddress(draft);
    int slot = writer.slotOf(draft);
    boolean paged = NativeMemory.getByte(value) == PAGED;
    long id = paged ? NativeMemory.getLong(value + ID) : 0;
    int bound = paged ? bound(keyspace, type, draft) : 0;
    writer.remove(draft);
    endDraft();
    for (int page = 0; page < bound; page++) {
      long entry = find(slot, id, page);
      if (entry != Keyspace.ABSENT) {
        writer.remove(entry);
      }
    }
  }

  /** Gives another value copies of the pages of this one. */
  void copy(int slot, long id, int toSlot, long toId, int bound) {
    byte[] bytes = {};
    for (int page = 0; page < bound; page++) {
      long entry = find(slot, id, page);
      if (entry != Keyspace.ABSENT) {
        long cell = arena.address(entry);
        int length = Cell.valueLength(cell);
        bytes = length > bytes.length ? new byte[2 * length] : bytes;
        NativeMemory.copyOut(writer.valueAt(cell), bytes, 0, length);
        put(toSlot, toId, page, bytes, length);
      }
    }
  }

  /**
   * Writes the pages of a value, each with its number; false when there are more than {@code most}
   * bytes.
   */
  boolean write(Keyspace keyspace, long entry, int most, ByteWriter to) {
    int slot = writer.slotOf(entry);
    long id = NativeMemory.getLong(keyspace.valueAddress(entry) + ID);
    int bound = bound(keyspace, entry);
    int begin = to.length();
    for (int page = 0; page < bound && to.length() - begin <= most; page++) {
      long its = find(slot, id, page);
      if (its != Keyspace.ABSENT) {
        long cell = arena.address(its);
        int length = Cell.valueLength(cell);
        to.putVarint(page);
        to.putVarint(length);
        int at = to.extend(length);
        NativeMemory.copyOut(writer.valueAt(cell), to.array(), at, length);
      }
    }
    return to.length() - begin <= most;
  }

  /** Puts pages that {@link #write} has written. */
  void read(Keyspace keyspace, long entry, ByteReader from, byte[] bytes) {
    int slot = writer.slotOf(entry);
    long id = NativeMemory.getLong(keyspace.valueAddress(entry) + ID);
    while (from.hasMore()) {
      int page = (int) from.nextVarint();
      int length = from.nextLength();
      int at = from.skip(length);
      name(slot, id, page);
      writer.put(ValueType.PAGE, part(slot), name, 0, NAME, bytes, at, length, Keyspace.NO_EXPIRY);
    }
  }

  /**
   * Returns an ID under which the slot has no entry. It is in use from its first entry on, so a
   * value must always keep one. The ID depends on other values of the slot, which may change
   * between a trial and its commit, so no reply may depend on it.
   *
   * @param chance where the search begins; any number will do
   */
  public long freeId(int slot, long chance) {
    if (!uniqueIds) {
      return freeIdBeforeVersion10(slot, chance);
    }
    long id = chance;
    for (long attempt = 1; ids.isUsed(slot, id); attempt++) {
      id = KeyHash.mix(chance + attempt);
    }
    return id;
  }

  /** The seed of the field hashes of a value that got this ID from {@link #freeId}. */
  long hashSeed(long id, long chance) {
    return uniqueIds ? chance : id;
  }

  public boolean hasUniqueIds() {
    return uniqueIds;
  }

  void uniqueIds(boolean unique) {
    uniqueIds = unique;
  }

  /** Whether the slot may have an entry under this ID. */
  public boolean isUsed(int slot, long id) {
    return ids.isUsed(slot, id);
  }

  PageIds ids() {
    return ids;
  }

  /** Old log entries replay with this search, which misses a value without its first pages. */
  private long freeIdBeforeVersion10(int slot, long chance) {
    long id = chance;
    // Commands can share a seed before cluster version 9, and a new list has only page 1.
    while (find(slot, id, 0) != Keyspace.ABSENT
        || find(slot, id, 1) != Keyspace.ABSENT
        || find(slot, id, DETACHED) != Keyspace.ABSENT) {
      id = KeyHash.mix(id + 1);
    }
    return id;
  }

  public static boolean isPaged(Keyspace keyspace, long entry) {
    return keyspace.type(entry) != ValueType.STRING && keyspace.firstByte(entry) == PAGED;
  }

  /** All pages of this value have numbers below this. */
  public static int bound(Keyspace keyspace, long entry) {
    return bound(keyspace, keyspace.type(entry), entry);
  }

  private static int bound(Keyspace keyspace, ValueType type, long entry) {
    return switch (type) {
      case LIST -> keyspace.lists().pageBound(entry);
      case SET -> keyspace.sets().pages(entry);
      case SORTED_SET, SUGGESTIONS -> keyspace.sortedSets().pageBound(entry);
      case STREAM -> keyspace.streams().pageBound(entry);
      case HASH -> keyspace.hashes().pages(entry);
      default -> NativeMemory.getInt(keyspace.valueAddress(entry) + BOUND);
    };
  }

  /**
   * Writes the head of a paged value of a module type, from which the store learns all that it
   * needs. The value must keep its page 0, because that reserves the id.
   */
  public static void writeHead(byte[] value, long id, int bound) {
    ByteBuffer.wrap(value)
        .order(ByteOrder.nativeOrder())
        .put((byte) PAGED)
        .putLong(id)
        .putInt(bound);
  }

  /**
   * Bytes of the pages of a value.
   *
   * @param samples so many are looked at, and the others taken to be alike; 0 for all
   */
  long bytes(Keyspace keyspace, long entry, long samples) {
    int slot = writer.slotOf(entry);
    long id = NativeMemory.getLong(keyspace.valueAddress(entry) + ID);
    int bound = bound(keyspace, entry);
    if (uniqueIds && samples > 0 && ids.count(slot, id) > Math.max(samples, SAMPLES_MIN)) {
      return sampledBytes(slot, id, bound, Math.max(samples, SAMPLES_MIN));
    }
    long bytes = 0;
    long found = 0;
    for (int page = 0; page < bound; page++) {
      long its = find(slot, id, page);
      bytes += its == Keyspace.ABSENT ? 0 : Cell.leastCapacity(arena.address(its));
      found += its == Keyspace.ABSENT ? 0 : 1;
      if (found == samples && samples > 0 && !uniqueIds) {
        return (long) ((double) bytes / (page + 1) * bound);
      }
    }
    return bytes;
  }

  /**
   * Samples pages from the whole range, because the first ones are not typical, and a value that
   * has shrunk has gaps.
   */
  private long sampledBytes(int slot, long id, int bound, long samples) {
    // An odd step visits each number below a power of two once.
    long range = Long.highestOneBit(bound) * 2;
    long step = (long) (range * GOLDEN_RATIO) | 1;
    long bytes = 0;
    long found = 0;
    for (long probe = 1; probe <= range && found < samples; probe++) {
      long page = probe * step % range;
      long its = page < bound ? find(slot, id, (int) page) : Keyspace.ABSENT;
      if (its != Keyspace.ABSENT) {
        bytes += Cell.leastCapacity(arena.address(its));
        found++;
      }
    }
    return found == 0 ? 0 : (long) ((double) bytes / found * ids.count(slot, id));
  }

  /** The key of a value is about to go, or to hold something else: its pages are freed later. */
  void detach(Keyspace keyspace, long entry) {
    if (!isPaged(keyspace, entry)) {
      return;
    }
    int slot = writer.slotOf(entry);
    detach(slot, NativeMemory.getLong(keyspace.valueAddress(entry) + ID), bound(keyspace, entry));
    if (keyspace.type(entry) == ValueType.HASH) {
      long times = keyspace.hashes().expiry().soundTimes(entry);
      if (times != Keyspace.ABSENT) {
        long id = NativeMemory.getLong(keyspace.valueAddress(times) + ID);
        detach(slot, id, keyspace.hashes().expiry().pageBound(times));
      }
    }
  }

  /** Detached pages, of which none was freed yet, belong to a key from now on. */
  public void attach(int slot, long id) {
    long mark = find(slot, id, DETACHED);
    if (mark != Keyspace.ABSENT) {
      writer.remove(mark);
    }
  }

  /** Whether the key of these pages is gone, and they wait to be freed. */
  public boolean isDetached(int slot, long id) {
    return find(slot, id, DETACHED) != Keyspace.ABSENT;
  }

  /** Marks the pages below {@code bound} to be freed. */
  public void detach(int slot, long id, int bound) {
    // Values of older releases can share an ID, and the second must not hide pages of the first.
    long mark = uniqueIds ? peek(slot, id, DETACHED) : Keyspace.ABSENT;
    name(slot, id, DETACHED);
    putInt(number, 0, Math.max(bound, mark == Keyspace.ABSENT ? 0 : detachedBound(mark)));
    writer.put(ValueType.LAZY_FREE, part(slot), name, 0, NAME, number, 0, 4, Keyspace.NO_EXPIRY);
  }

  /** An entry that names detached pages has been made. */
  void added(byte[] name, int offset) {
    detached.add(new Value(slot(name, offset), id(name, offset)));
  }

  /** It has been removed. */
  void removed(byte[] name, int offset) {
    detached.remove(new Value(slot(name, offset), id(name, offset)));
  }

  /** The pages below this number remain to be freed for an entry that marks them. */
  public int detachedBound(long mark) {
    return Integer.reverseBytes(NativeMemory.getInt(Cell.valueAt(arena.address(mark))));
  }

  /** Whether {@link #free} knows of the mark with this name. */
  boolean isQueued(byte[] mark) {
    return detached.contains(new Value(slot(mark, 0), id(mark, 0)));
  }

  int queued() {
    return detached.size();
  }

  /** Whether {@link #free} would find anything. */
  boolean hasDetached(IntPredicate slots, LongPredicate spared) {
    return !detached.isEmpty() && next(detached.first(), slots, spared) != null;
  }

  /** Frees up to so many detached pages. The same on all replicas that hold the same. */
  void free(int most, IntPredicate slots, LongPredicate spared) {
    int left = most;
    Value value = detached.isEmpty() ? null : next(detached.first(), slots, spared);
    for (; value != null && left > 0; value = next(value, slots, spared)) {
      long entry = find(value.slot, value.id, DETACHED);
      int pages = detachedBound(entry);
      for (; pages > 0 && left > 0; left--) {
        long page = find(value.slot, value.id, --pages);
        if (page != Keyspace.ABSENT) {
          writer.remove(page);
        }
      }
      entry = find(value.slot, value.id, DETACHED);
      if (pages <= 0) {
        writer.remove(entry);
      } else {
        putInt(number, 0, pages);
        writer.writeValue(entry, 0, number, 0, 4);
      }
    }
  }

  /**
   * The first value at or after {@code from} that may be freed, or null. A slot or a block of IDs
   * is skipped as a whole, because a transaction can stage a million values and each tick asks.
   */
  private Value next(Value from, IntPredicate slots, LongPredicate spared) {
    Value value = detached.ceiling(from);
    while (value != null) {
      boolean isSelected = slots.test(value.slot);
      if (isSelected && !spared.test(value.id)) {
        return value;
      }
      long last = isSelected ? value.id | (1L << SPARED_BITS) - 1 : Long.MAX_VALUE;
      value = detached.higher(new Value(value.slot, last));
    }
    return null;
  }
}
