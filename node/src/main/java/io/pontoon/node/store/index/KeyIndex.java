package io.pontoon.node.store.index;

import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.memory.SparseLongs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * From slot and hash to entry. Each slot has its own {@link BucketTable}, made when the slot gets
 * its first key, so that no growth moves more than a small part of the keys, and a slot can be
 * counted, walked and cleared by itself. A slot with very many keys (one hash tag on all of them)
 * is split by extendible hashing: a directory over the first bits of the hash, whose tables split
 * singly.
 *
 * <p>Behind the slots of the keys stand as many for the {@link Pages} of their values, made when
 * there is the first page.
 *
 * <p>Entries have an order that no growth or split changes: by slot, then by the first {@link
 * #HASH_BITS} bits of the hash. A <em>position</em> is such a pair in 48 bits; scans and snapshots
 * go by it ({@link SlotWalk}).
 *
 * <p>Not thread-safe; owned by one {@link Keyspace}.
 */
public final class KeyIndex {
  public static final int HASH_BITS = 34;

  /** The position behind all keys, where the pages begin. */
  public static final long KEYS_END = (long) Slots.COUNT << HASH_BITS;

  public static final long END = 2 * KEYS_END;

  /** Sixteen million tables in one slot: beyond it the tables grow instead. */
  private static final int DEPTH_MAX = 24;

  private static final int GROUP_SHIFT = 7;

  private final CellArena arena;
  private long seed;
  private final ExpiryIndex expiry = new ExpiryIndex();
  private final SlotWalk walk;
  private final byte[] nameStart = new byte[Database.PREFIX];

  private final SparseLongs single = new SparseLongs(Slots.COUNT, BucketTable.NONE);
  private final SparseLongs counts = new SparseLongs(Slots.COUNT, 0);
  private final long[] groupCounts = new long[Slots.COUNT >>> GROUP_SHIFT];

  /** For each slot that was ever split, its place in {@link #directories}; else -1. */
  private final SparseLongs directoryAt = new SparseLongs(0, -1);

  private final ArrayList<long[]> directories = new ArrayList<>();
  private long directoryBytes;
  private int usedSlots;
  private long size;
  private long expiring;

  public KeyIndex(CellArena arena, long seed) {
    this.arena = arena;
    this.seed = seed;
    this.walk = new SlotWalk(this, arena);
  }

  /** Keys, without the pages of their values. */
  public long size() {
    return size;
  }

  public long expiring() {
    return expiring;
  }

  public int slotSize(int slot) {
    return slot < counts.length() ? (int) counts.get(slot) : 0;
  }

  /** The first slot from this one on, pages included, that may have entries. */
  int skipEmpty(int slot) {
    if (slot >= counts.length()) {
      return 2 * Slots.COUNT;
    }
    return counts.skipUnwritten(slot);
  }

  /** All entries in their order. */
  public SlotWalk walk() {
    return walk;
  }

  public ExpiryIndex expiry() {
    return expiry;
  }

  /**
   * Bytes on the heap, about. The estimate follows the slots that have entries, so that it stays
   * the same when slots are spread over more groups.
   */
  public long heapBytes() {
    return usedSlots * (2L * Long.BYTES + expiry.slotBytes())
        + groupCounts.length * 8L
        + directoryBytes;
  }

  /**
   * The hash leaves out the database's prefix. After SWAPDB, groups may store a key under different
   * prefixes, and a scan's position must stay valid when its slot moves between them.
   */
  public long hash(byte[] name, int offset, int length) {
    int prefix = Database.prefixLength(name, offset, length);
    return KeyHash.of(name, offset + prefix, length - prefix, seed);
  }

  /** Places every entry by another seed, which invalidates all positions. */
  public void reseed(long next) {
    long before = seed;
    seed = next;
    for (int slot = 0; slot < counts.length(); slot++) {
      if (slotSize(slot) > 0) {
        rehash(slot, before);
      }
    }
  }

  private void rehash(int slot, long before) {
    LongStream.Builder found = LongStream.builder();
    walk.visitRange(position(slot, 0), position(slot, -1) + 1, found::add);
    long[] entries = found.build().toArray();
    for (long entry : entries) {
      remove(slot, hashOf(entry, before), entry, Cell.expireAt(arena.address(entry)));
    }
    for (long entry : entries) {
      insert(slot, hashOf(entry, seed), entry, Cell.expireAt(arena.address(entry)));
    }
  }

  private long hashOf(long entry, long by) {
    long cell = arena.address(entry);
    long name = Cell.keyAt(cell);
    int length = Cell.keyLength(cell);
    int prefix = 0;
    if (length >= Database.PREFIX) {
      for (int i = 0; i < Database.PREFIX; i++) {
        nameStart[i] = (byte) NativeMemory.getByte(name + i);
      }
      prefix = Database.prefixLength(nameStart, 0, length);
    }
    return KeyHash.of(name + prefix, length - prefix, by);
  }

  public static long position(int slot, long hash) {
    return (long) slot << HASH_BITS | hash >>> 64 - HASH_BITS;
  }

  public long find(int slot, long hash, byte[] key, int offset, int length) {
    long table = table(slot, hash);
    return table == BucketTable.NONE
        ? 0
        : BucketTable.find(arena, table, hash, key, offset, length);
  }

  /** Adds an entry whose key is not there yet. */
  public void insert(int slot, long hash, long entry, long expireAt) {
    long table = tableWithRoom(slot, hash);
    long at = arena.address(BucketTable.cell(table));
    BucketTable.insert(
        at, BucketTable.capacity(table), BucketTable.tag(hash, BucketTable.depth(table)), entry);
    usedSlots += counts.add(slot, 1) == 1 ? 1 : 0;
    keys(slot, 1);
    expiryChanged(slot, at, Cell.NO_EXPIRY, expireAt);
  }

  private void keys(int slot, int more) {
    if (slot < Slots.COUNT) {
      size += more;
      groupCounts[slot >>> GROUP_SHIFT] += more;
    }
  }

  /** Puts an entry of the same key in another's place. */
  public void replace(int slot, long hash, long entry, long by) {
    long table = table(slot, hash);
    BucketTable.replace(
        arena.address(BucketTable.cell(table)),
        BucketTable.capacity(table),
        BucketTable.tag(hash, BucketTable.depth(table)),
        entry,
        by);
  }

  public void changeExpiry(int slot, long hash, long before, long after) {
    expiryChanged(slot, arena.address(BucketTable.cell(table(slot, hash))), before, after);
  }

  public void remove(int slot, long hash, long entry, long expireAt) {
    long table = table(slot, hash);
    long at = arena.address(BucketTable.cell(table));
    int capacity = BucketTable.capacity(table);
    BucketTable.remove(at, capacity, BucketTable.tag(hash, BucketTable.depth(table)), entry);
    expiryChanged(slot, at, expireAt, Cell.NO_EXPIRY);
    keys(slot, -1);
    if (counts.add(slot, -1) == 0) {
      usedSlots--;
      dropTables(slot);
    } else if (BucketTable.count(at) < capacity / 5 && capacity > 8) {
      setTable(slot, hash, table, BucketTable.resize(arena, table, BucketTable.count(at) * 2));
    }
  }

  /** The entry at about a place given by chance; 0 when the place is empty. */
  public long sample(long random) {
    return sample(random, 1);
  }

  /**
   * The same, trying so many places of the chosen table. A caller that draws anew after an empty
   * place prefers the keys of fuller tables.
   */
  public long sample(long random, int places) {
    long at = Math.unsignedMultiplyHigh(random, size);
    int group = 0;
    while (at >= groupCounts[group]) {
      at -= groupCounts[group++];
    }
    int slot = group << GROUP_SHIFT;
    while (at >= counts.get(slot)) {
      at -= counts.get(slot++);
    }
    long second = KeyHash.mix(random);
    long table = table(slot, second);
    long entry = 0;
    for (int i = 0; i < places && entry == 0; i++) {
      int place =
          (int) Math.unsignedMultiplyHigh(KeyHash.mix(second + i), BucketTable.capacity(table));
      entry = BucketTable.entryOf(BucketTable.word(arena.address(BucketTable.cell(table)), place));
    }
    return entry;
  }

  /**
   * The table where a key of this slot and hash belongs; {@link BucketTable#NONE} when the slot is
   * empty.
   */
  public long table(int slot, long hash) {
    long table = slot < single.length() ? single.get(slot) : BucketTable.NONE;
    if (table != BucketTable.NONE) {
      return table;
    }
    long[] directory = directory(slot);
    return directory == null ? BucketTable.NONE : directory[entryIn(directory, hash)];
  }

  /** Null unless the slot is split. */
  private long[] directory(int slot) {
    long at = slot < directoryAt.length() ? directoryAt.get(slot) : -1;
    return at < 0 ? null : directories.get((int) at);
  }

  private static int entryIn(long[] directory, long hash) {
    return (int) (hash >>> 64 - Integer.numberOfTrailingZeros(directory.length));
  }

  private long tableWithRoom(int slot, long hash) {
    if (slot >= single.length()) {
      single.grow(2 * Slots.COUNT);
      counts.grow(2 * Slots.COUNT);
    }
    long table = table(slot, hash);
    if (table == BucketTable.NONE) {
      table = BucketTable.create(arena, 1, 0);
      single.set(slot, table);
      return table;
    }
    while (true) {
      int capacity = BucketTable.capacity(table);
      int count = BucketTable.count(arena.address(BucketTable.cell(table)));
      if (!BucketTable.isFull(arena.address(BucketTable.cell(table)), capacity)) {
        return table;
      }
      if (count < BucketTable.SPLIT_AT || BucketTable.depth(table) == DEPTH_MAX) {
        int wanted = count + count / 2 + 1;
        long grown =
            BucketTable.resize(
                arena,
                table,
                count < BucketTable.SPLIT_AT ? Math.min(wanted, BucketTable.SPLIT_AT) : wanted);
        setTable(slot, hash, table, grown);
        return grown;
      }
      split(slot, hash, table);
      table = table(slot, hash);
    }
  }

  private void split(int slot, long hash, long table) {
    int depth = BucketTable.depth(table);
    long[] directory = directoryFor(slot, depth + 1);
    long at = arena.address(BucketTable.cell(table));
    long[] hashes = new long[BucketTable.count(at)];
    long[] entries = new long[hashes.length];
    int count = 0;
    int ones = 0;
    for (int place = BucketTable.capacity(table) - 1; place >= 0; place--) {
      long word = BucketTable.word(at, place);
      if (word != 0) {
        entries[count] = BucketTable.entryOf(word);
        hashes[count] = hashOf(entries[count], seed);
        ones += (int) (hashes[count++] << depth >>> 63);
      }
    }
    long zero = BucketTable.create(arena, roomy(count - ones), depth + 1);
    long one = BucketTable.create(arena, roomy(ones), depth + 1);
    long zeroAt = arena.address(BucketTable.cell(zero));
    long oneAt = arena.address(BucketTable.cell(one));
    for (int i = 0; i < count; i++) {
      boolean isOne = hashes[i] << depth < 0;
      long to = isOne ? oneAt : zeroAt;
      BucketTable.insert(
          to,
          BucketTable.capacity(isOne ? one : zero),
          BucketTable.tag(hashes[i], depth + 1),
          entries[i]);
      long expireAt = Cell.expireAt(arena.address(entries[i]));
      if (expireAt != Cell.NO_EXPIRY) {
        BucketTable.addExpiring(to, 1);
        BucketTable.bound(to, Math.min(BucketTable.bound(to), expireAt));
      }
    }
    fill(directory, hash, depth + 1, zero, one);
    arena.free(BucketTable.cell(table));
  }

  private static int roomy(int entries) {
    return Math.min(entries + entries / 4 + 1, BucketTable.SPLIT_AT);
  }

  /** Puts both halves of a split table into all places of the directory that named the whole. */
  private static void fill(long[] directory, long hash, int depth, long zero, long one) {
    int bits = Integer.numberOfTrailingZeros(directory.length);
    int half = 1 << bits - depth;
    int start = entryIn(directory, hash) & -(half * 2);
    Arrays.fill(directory, start, start + half, zero);
    Arrays.fill(directory, start + half, start + 2 * half, one);
  }

  /** The slot's directory, with at least {@code depth} bits. */
  private long[] directoryFor(int slot, int depth) {
    while (slot >= directoryAt.length()) {
      directoryAt.grow(directoryAt.length() + Slots.COUNT);
    }
    if (directoryAt.get(slot) < 0) {
      directoryAt.set(slot, directories.size());
      directories.add(null);
    }
    long[] directory = directory(slot);
    if (directory == null) {
      directory = new long[] {single.get(slot), single.get(slot)};
      directoryBytes += 2 * 8;
      single.set(slot, BucketTable.NONE);
    } else if (directory.length < 1 << depth) {
      long[] twice = new long[directory.length * 2];
      for (int i = 0; i < twice.length; i++) {
        twice[i] = directory[i / 2];
      }
      directoryBytes += directory.length * 8L;
      directory = twice;
    }
    directories.set((int) directoryAt.get(slot), directory);
    return directory;
  }

  /** Lets a compaction move the table for this slot and hash; returns the table. */
  long relocateTable(int slot, long hash) {
    long table = table(slot, hash);
    long moved = BucketTable.withCell(table, arena.relocate(BucketTable.cell(table)));
    if (moved != table) {
      setTable(slot, hash, table, moved);
    }
    return moved;
  }

  private void setTable(int slot, long hash, long before, long after) {
    if (single.get(slot) == before) {
      single.set(slot, after);
      return;
    }
    long[] directory = directory(slot);
    int depth = BucketTable.depth(before);
    int width = 1 << Integer.numberOfTrailingZeros(directory.length) - depth;
    int start = entryIn(directory, hash) & -width;
    Arrays.fill(directory, start, start + width, after);
  }

  private void dropTables(int slot) {
    if (single.get(slot) != BucketTable.NONE) {
      arena.free(BucketTable.cell(single.get(slot)));
      single.set(slot, BucketTable.NONE);
      return;
    }
    long[] directory = directories.set((int) directoryAt.get(slot), null);
    directoryBytes -= directory.length * 8L;
    for (int i = 0; i < directory.length; i++) {
      if (i == 0 || directory[i] != directory[i - 1]) {
        arena.free(BucketTable.cell(directory[i]));
      }
    }
  }

  private void expiryChanged(int slot, long at, long before, long after) {
    if (before != Cell.NO_EXPIRY) {
      BucketTable.addExpiring(at, -1);
      expiring--;
    }
    if (after != Cell.NO_EXPIRY) {
      BucketTable.addExpiring(at, 1);
      expiring++;
      if (after < BucketTable.bound(at)) {
        BucketTable.bound(at, after);
        expiry.lower(slot, after);
      }
    }
  }
}
