package io.pontoon.node.store.index;

import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the entries under each page ID, so that a used ID is detected no matter which page numbers
 * its value has. The counts are derived from the entries, and appear in no snapshot.
 *
 * <p>IDs are kept as fingerprints of 40 bits, in eight bytes with their count. IDs with the same
 * fingerprint share a count, so a free ID may look used, but never the reverse. The fingerprint has
 * no seed, so all replicas give the same answers.
 */
@NullMarked
public final class PageIds {
  /**
   * The number of leading fingerprint bits that select one of the hash tables. With many small
   * tables, each resize moves only a few entries.
   */
  private static final int TABLE_BITS = 8;

  private static final int CAPACITY_MIN = 8;
  private static final long COUNT = 0xffffffffL;

  // These arrays are empty until the first page, so that idle groups stay small.
  private long[] addresses = {};
  private int[] capacities = {};
  private int[] sizes = {};

  private long bytes;

  /**
   * The page IDs whose last entry was removed by a change that can still be undone. They count as
   * used until {@link #releaseRetained}.
   */
  private long[] retained = {};

  private int retainedCount;

  private static long hash(int slot, long id) {
    return KeyHash.mix(KeyHash.mix(id) + slot);
  }

  private static int table(long hash) {
    return (int) (hash >>> (Long.SIZE - TABLE_BITS));
  }

  private static long tag(long hash) {
    return (hash << TABLE_BITS) & ~COUNT;
  }

  /** The native memory of the tables. */
  public long bytes() {
    return bytes;
  }

  public boolean isUsed(int slot, long id) {
    return count(slot, id) > 0;
  }

  public long count(int slot, long id) {
    long hash = hash(slot, id);
    int table = table(hash);
    return bytes > 0 && sizes[table] > 0 ? word(table, place(table, tag(hash))) & COUNT : 0;
  }

  public void add(int slot, long id) {
    if (addresses.length == 0) {
      addresses = new long[1 << TABLE_BITS];
      capacities = new int[1 << TABLE_BITS];
      sizes = new int[1 << TABLE_BITS];
    }
    long hash = hash(slot, id);
    int table = table(hash);
    if (sizes[table] >= capacities[table] / 4 * 3) {
      resize(table, Math.max(CAPACITY_MIN, 2 * capacities[table]));
    }
    int place = place(table, tag(hash));
    long word = word(table, place);
    sizes[table] += word == 0 ? 1 : 0;
    put(table, place, word == 0 ? tag(hash) + 1 : word + 1);
  }

  /**
   * Decrements the count of an ID.
   *
   * @param retains whether an undo in a later log entry may restore the entry; the ID then stays in
   *     use until {@link #releaseRetained}
   */
  public void remove(int slot, long id, boolean retains) {
    remove(hash(slot, id), retains);
  }

  private void remove(long hash, boolean retains) {
    int table = table(hash);
    int place = place(table, tag(hash));
    long word = word(table, place);
    if ((word & COUNT) > 1) {
      put(table, place, word - 1);
    } else if (retains) {
      if (retainedCount == retained.length) {
        retained = Arrays.copyOf(retained, 2 * retainedCount + 8);
      }
      retained[retainedCount++] = hash;
    } else {
      delete(table, place);
      if (--sizes[table] == 0) {
        resize(table, 0);
      } else if (sizes[table] < capacities[table] / 8) {
        resize(table, capacities[table] / 2);
      }
    }
  }

  public void releaseRetained() {
    while (retainedCount > 0) {
      remove(retained[--retainedCount], false);
    }
    retained = retained.length == 0 ? retained : new long[0];
  }

  public void close() {
    for (long address : addresses) {
      if (address != 0) {
        NativeMemory.free(address);
      }
    }
    addresses = new long[0];
    bytes = 0;
  }

  /** The position of a tag, or the free position where it would be inserted. */
  private int place(int table, long tag) {
    int mask = capacities[table] - 1;
    int place = (int) (tag >>> Integer.SIZE) & mask;
    for (long word = word(table, place);
        word != 0 && (word & ~COUNT) != tag;
        word = word(table, place)) {
      place = (place + 1) & mask;
    }
    return place;
  }

  /**
   * Deletes an entry of a hash table, and shifts later colliding entries back so that no tombstone
   * is needed.
   */
  private void delete(int table, int place) {
    int mask = capacities[table] - 1;
    int hole = place;
    for (int next = (hole + 1) & mask; word(table, next) != 0; next = (next + 1) & mask) {
      int home = (int) (word(table, next) >>> Integer.SIZE) & mask;
      if (((next - home) & mask) >= ((next - hole) & mask)) {
        put(table, hole, word(table, next));
        hole = next;
      }
    }
    put(table, hole, 0);
  }

  private void resize(int table, int capacity) {
    long old = addresses[table];
    int oldCapacity = capacities[table];
    long size = (long) capacity * Long.BYTES;
    addresses[table] = capacity == 0 ? 0 : NativeMemory.allocate(size);
    capacities[table] = capacity;
    bytes += size - (long) oldCapacity * Long.BYTES;
    if (capacity > 0) {
      NativeMemory.zero(addresses[table], size);
      for (int i = 0; i < oldCapacity; i++) {
        long word = NativeMemory.getLong(old + (long) i * Long.BYTES);
        if (word != 0) {
          put(table, place(table, word & ~COUNT), word);
        }
      }
    }
    if (old != 0) {
      NativeMemory.free(old);
    }
  }

  private long word(int table, int place) {
    return NativeMemory.getLong(addresses[table] + (long) place * Long.BYTES);
  }

  private void put(int table, int place, long word) {
    NativeMemory.putLong(addresses[table] + (long) place * Long.BYTES, word);
  }
}
