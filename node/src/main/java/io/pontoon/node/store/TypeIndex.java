package io.pontoon.node.store;

import io.pontoon.node.store.memory.Compactor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * State that a replica derives from all values of one type. It is notified of every change of their
 * cells, including an undo, so snapshots, slot moves and transactions need no code for it. It is
 * called in the middle of a change, and must not use the keyspace. Cells are given by their
 * addresses.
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
   * The number of keys, in any database, that have links to other keys and whose name has the hash
   * in {@code access}; see {@code KeyHashes}.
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
