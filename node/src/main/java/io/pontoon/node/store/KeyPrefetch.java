package io.pontoon.node.store;

import io.pontoon.node.store.index.BucketTable;
import io.pontoon.node.store.index.KeyIndex;
import io.pontoon.node.store.memory.CellArena;
import io.pontoon.node.store.memory.NativeMemory;
import org.jspecify.annotations.NullMarked;

/**
 * Loads the index words and cells of several keys into the CPU cache ahead of their lookups. One
 * lookup is a chain of cache misses; here each step is a short loop over all keys, so their misses
 * overlap. It changes nothing. Owned by one {@link Keyspace}.
 */
@NullMarked
public final class KeyPrefetch {
  /** The maximum number of keys that may be added between two calls of {@link #load}. */
  public static final int KEYS_MAX = 32;

  private final Keyspace keyspace;
  private final int[] slots = new int[KEYS_MAX];
  private final long[] hashes = new long[KEYS_MAX];
  private final long[] found = new long[KEYS_MAX];
  private int count;

  KeyPrefetch(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  public void add(byte[] key, int offset, int length) {
    slots[count] = keyspace.rules().slot(key, offset, length);
    hashes[count++] = keyspace.hash(key, offset, length);
  }

  /**
   * Loads the keys that were added since the last call into the CPU cache. Results are stored only
   * so that the compiler keeps the loads.
   */
  public void load() {
    KeyIndex index = keyspace.index();
    CellArena arena = keyspace.arena();
    for (int i = 0; i < count; i++) {
      found[i] = index.table(slots[i], hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      long table = found[i];
      if (table != BucketTable.NONE) {
        int tag = BucketTable.tag(hashes[i], BucketTable.depth(table));
        int home = BucketTable.home(tag, BucketTable.capacity(table));
        hashes[i] = BucketTable.word(arena.address(BucketTable.cell(table)), home);
      }
    }
    for (int i = 0; i < count; i++) {
      if (found[i] != BucketTable.NONE && hashes[i] != 0) {
        found[i] = NativeMemory.getByte(arena.address(BucketTable.entryOf(hashes[i])));
      }
    }
    count = 0;
  }
}
