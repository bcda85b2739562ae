package io.pontoon.node.store.cold;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the keyspaces from growing until the kernel kills the process. It only delays them, so
 * replicas stay equal.
 */
@NullMarked
public interface MemoryGuard {
  /** Whether a keyspace may take so many more bytes at once. */
  boolean take(Object keyspace, long bytes);

  /**
   * Called if {@link #take} has failed. See {@link ColdTier#awaitRoom}.
   *
   * @param waiter null if the thread has other duties, and its owner bounds its growth
   */
  void awaitRoom(Object keyspace, long bytes, ColdTier.@Nullable Waiter waiter);
}
