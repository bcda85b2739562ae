package io.pontoon.node.store.table;

import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * Gives byte strings dense IDs. It always hands out the lowest free ID, so that columns shrink
 * after deletions. Linear hashing moves one bucket for each change, so it never pauses to rehash.
 */
@NullMarked
public final class Dictionary {
  public static final int ABSENT = -1;

  private final TableMemory memory;
  private final CellArena cells;
  private final Bits used;
  private final Column strings;
  private final Column hashes;

  /** For each ID, the next ID in its hash bucket's chain plus one, so that zero ends a chain. */
  private final Column next;

  private final Column buckets;
  private final int rowBytes;
  private long stringBytes;
  private int size;
  private int end;
  private int firstWordWithRoom;

  /**
   * Creates a dictionary. Each ID has a row in the dictionary's and the caller's columns. The rows
   * of free IDs do not count as used memory, because new strings reuse them and no eviction could
   * free them.
   *
   * @param rowBytes the minimum bytes per ID in the caller's columns
   */
  public Dictionary(TableMemory memory, int rowBytes) {
    this.rowBytes = rowBytes + Long.BYTES + 2 * Integer.BYTES;
    this.memory = memory;
    cells = memory.cells();
    used = new Bits(memory);
    strings = memory.cellColumn();
    hashes = memory.ints();
    next = memory.ints();
    buckets = memory.ints();
  }

  /**
   * Packs the eight bytes from {@code from} on into a long, padded with zeros. Comparing such longs
   * as unsigned numbers gives the order of the bytes.
   */
  public static long head(byte[] bytes, int from) {
    long head = 0;
    for (int i = from; i < from + Long.BYTES; i++) {
      head = (head << 8) | (i < bytes.length ? bytes[i] & 0xff : 0);
    }
    return head;
  }

  public int size() {
    return size;
  }

  /** An exclusive upper bound on the IDs in use. */
  public int end() {
    return end;
  }

  public long stringBytes() {
    return stringBytes;
  }

  public Bits used() {
    return used;
  }

  public int find(byte[] string) {
    return find(string, _ -> true);
  }

  /**
   * Returns the first ID of this string that {@code accepted} accepts, or {@link #ABSENT}. A string
   * has several IDs if it was added several times.
   */
  public int find(byte[] string, IntPredicate accepted) {
    if (size == 0) {
      return ABSENT;
    }
    int hash = hash(string);
    int id = buckets.getInt(bucket(hash, size)) - 1;
    while (id != ABSENT
        && (hashes.getInt(id) != hash || compare(string, id) != 0 || !accepted.test(id))) {
      id = next.getInt(id) - 1;
    }
    return id;
  }

  /** Adds a string, and returns its new ID. */
  public int add(byte[] string) {
    int id = takeId();
    strings.set(id, memory.store(string));
    hashes.setInt(id, hash(string));
    stringBytes += cells.capacity(strings.get(id));
    buckets.fit(++size);
    buckets.setInt(size - 1, 0);
    if (size > 1) {
      redistribute(size - 1 - Integer.highestOneBit(size - 1));
    }
    link(id);
    return id;
  }

  public void remove(int id) {
    int bucket = bucket(hashes.getInt(id), size);
    int before = buckets.getInt(bucket) - 1;
    if (before == id) {
      buckets.setInt(bucket, next.getInt(id));
    } else {
      while (next.getInt(before) - 1 != id) {
        before = next.getInt(before) - 1;
      }
      next.setInt(before, next.getInt(id));
    }
    redistribute(--size);
    buckets.fit(size);
    stringBytes -= cells.capacity(strings.get(id));
    cells.free(strings.get(id));
    strings.set(id, 0);
    releaseId(id);
  }

  public byte[] string(int id) {
    return memory.load(strings.get(id));
  }

  /** Compares {@code string} with the string that has this ID, in byte order. */
  public int compare(byte[] string, int id) {
    long address = cells.address(strings.get(id));
    return KeyHash.compare(
        string, 0, string.length, address + Integer.BYTES, NativeMemory.getInt(address));
  }

  private int hash(byte[] string) {
    return (int) KeyHash.of(string, 0, string.length, memory.seed());
  }

  /** The bucket of a hash when there are {@code count} buckets, one for each string. */
  private static int bucket(int hash, int count) {
    int low = Integer.highestOneBit(count);
    int bucket = hash & (2 * low - 1);
    return bucket < count ? bucket : bucket - low;
  }

  private void link(int id) {
    int bucket = bucket(hashes.getInt(id), size);
    next.setInt(id, buckets.getInt(bucket));
    buckets.setInt(bucket, id + 1);
  }

  /** Rehashes the strings of one bucket for the current number of buckets. */
  private void redistribute(int bucket) {
    int id = buckets.getInt(bucket) - 1;
    buckets.setInt(bucket, 0);
    while (id != ABSENT) {
      int following = next.getInt(id) - 1;
      link(id);
      id = following;
    }
  }

  private int takeId() {
    int id;
    if (size == end) {
      id = end;
      resize(end + 1);
    } else {
      while (used.word(firstWordWithRoom) == -1L) {
        firstWordWithRoom++;
      }
      id =
          firstWordWithRoom * Long.SIZE + Long.numberOfTrailingZeros(~used.word(firstWordWithRoom));
    }
    firstWordWithRoom = id >>> 6;
    used.set(id, true);
    memory.countIdle(-rowBytes);
    return id;
  }

  private void releaseId(int id) {
    used.set(id, false);
    memory.countIdle(rowBytes);
    firstWordWithRoom = Math.min(firstWordWithRoom, id >>> 6);
    if (id + 1 == end) {
      int word = id >>> 6;
      while (word > 0 && used.word(word) == 0) {
        word--;
      }
      resize((word + 1) * Long.SIZE - Long.numberOfLeadingZeros(used.word(word)));
    }
  }

  private void resize(int newEnd) {
    memory.countIdle((long) (newEnd - end) * rowBytes);
    end = newEnd;
    used.fit(end);
    strings.fit(end);
    hashes.fit(end);
    next.fit(end);
  }
}
