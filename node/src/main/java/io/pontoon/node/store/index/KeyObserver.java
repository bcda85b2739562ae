package io.pontoon.node.store.index;

import org.jspecify.annotations.NullMarked;

/**
 * Receives the names of changed keys, to maintain state that is derived from them. It may be called
 * in the middle of a change, so it must not use the keyspace. Names are those under which keys are
 * stored, which SWAPDB does not change.
 */
@NullMarked
public interface KeyObserver {
  /** Called when a key is created, changed, removed, or restored by an undo. */
  void changed(byte[] name, int offset, int length);

  /** Called when all keys were removed at once. */
  void cleared();
}
