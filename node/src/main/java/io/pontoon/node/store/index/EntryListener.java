package io.pontoon.node.store.index;

/** Is told which entries of a keyspace change. */
@FunctionalInterface
public interface EntryListener {
  /**
   * An entry is about to be changed or removed, or has been made. Must not change the keyspace.
   *
   * @param slot of its key, for a page too
   */
  void changed(int slot, long entry);

  /**
   * Like {@link #changed(int, long)}, when at most these bytes of the value, its length and its
   * expiry time change. Bytes that a longer value gains are not included.
   */
  default void changed(int slot, long entry, int from, int count) {
    changed(slot, entry);
  }
}
