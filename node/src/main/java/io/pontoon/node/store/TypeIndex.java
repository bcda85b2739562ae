package io.pontoon.node.store;

import io.pontoon.node.store.memory.Compactor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * State that a replica derives from all values of one type. It follows every change of their cells,
 * including an undo, so snapshots, slot moves and transactions need no code for it. It is called in
 * the middle of a change, and must not use the keyspace. Cells are given by their addresses.
 */
@NullMarked
public interface TypeIndex {
  /** Some bytes of a value were written, or all of a new one. */
  void written(long cell, int from, int count);

  /** A key is about to be removed, or to get another type. */
  void remove(long cell);

  /** Whether any key {@link #isLinked}. */
  default boolean hasLinks() {
    return false;
  }

  /** Whether commands on a key with the name of this {@code KeyHashes} access may reach others. */
  default boolean isLinked(int access) {
    return false;
  }

  /** Whether the index agrees with a key's value, for the structural check. */
  boolean describes(long cell);

  /** The bytes derived from one key, in constant time and the same on all replicas. */
  long estimatedBytes(long cell);

  long bytes();

  /** Null if the index has no arena of its own. */
  default @Nullable Compactor compactor() {
    return null;
  }

  /** Frees its memory. */
  void close();
}
