package io.pontoon.node.store.index;

import io.pontoon.node.store.memory.Compactor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An index that a replica derives from all values of one type. The keyspace notifies the index of
 * every change to such a value's cell, including an undo. So snapshots, slot moves and transactions
 * need no code for the index. The methods are called in the middle of a change, and must not use
 * the keyspace. Cells are given by their addresses.
 */
@NullMarked
public interface TypeIndex {
  /** Called after part of a value was written, or a new value was stored. */
  void written(long cell, int from, int count);

  /** Called before a key is removed or gets a value of another type. */
  void remove(long cell);

  /** Whether any indexed value refers to other keys, as a series with compaction rules does. */
  default boolean hasLinks() {
    return false;
  }

  /**
   * Counts the keys that have links to other keys, in all databases. Only keys whose name has the
   * hash in {@code access} are counted; see {@code KeyHashes}.
   */
  default int linkedKeys(int access) {
    return 0;
  }

  /** Whether the index agrees with a key's value, for the structural check. */
  boolean describes(long cell);

  /**
   * Estimates the bytes that the index uses for one key. It takes constant time, and gives the same
   * result on all replicas.
   */
  long estimatedBytes(long cell);

  long bytes();

  /** The compactor of the index's own arena; null if it has none. */
  default @Nullable Compactor compactor() {
    return null;
  }

  /** Frees the index's memory. */
  void close();
}
