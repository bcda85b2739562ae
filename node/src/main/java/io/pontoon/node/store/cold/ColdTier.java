package io.pontoon.node.store.cold;

import io.pontoon.node.store.memory.ColdFiles;
import io.pontoon.node.store.memory.ColdReadError;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The store's port to what all keyspaces of a process share: the memory budget and the scratch
 * files. Its answers depend on local state, so they must influence nothing but the place of values.
 */
@NullMarked
public interface ColdTier {
  /** The number of idleness levels. Level 0 is for values that were just used. */
  int LEVELS = 64;

  /** What a thread waits for. */
  enum Shortage {
    DISK,
    MEMORY
  }

  /** The owner of a thread that waits in {@link #awaitRoom}, which calls it on that thread. */
  interface Waiter {
    /** Called before the first pause. */
    void beginsWait(Shortage shortage);

    void endsWait();
  }

  ColdFiles files();

  /** The shortest value that may go cold; at least 1. */
  int valueBytesMin();

  /** The size of a keyspace's first files. Later ones grow with its data. */
  long fileBytesMin();

  /** The length from which a cold value is verified in blocks, and is changed in a mapped file. */
  default int longValueBytes() {
    return Math.clamp(fileBytesMin() / 4, 1 << 10, 1 << 20);
  }

  /** Whether the memory can take so many more bytes without moving values that are in use. */
  default boolean keepsHot(long bytes) {
    return false;
  }

  /** By how much a keyspace's memory may change before it calls {@link #report}. */
  long reportedStep();

  /** Replaces a keyspace's part of the sums. */
  void report(TierUsage before, TierUsage after);

  /** How many bytes a keyspace may allocate from now on before its cells overflow into files. */
  long allowance();

  /** How many bytes a keyspace must move to files at once, after it has grown by {@code added}. */
  long owedBytes(long added);

  /**
   * Called before a keyspace grows further. It does not return while both the memory and the disk
   * are exhausted, since the kernel would otherwise kill the process.
   *
   * @param unreportedBytes the keyspace's growth since its last {@link #report}
   * @param fileBytes the disk space that it needs next
   * @param waiter null if its thread has other duties, and its owner bounds its growth
   * @throws ColdReadError if the process must stop instead
   */
  default void awaitRoom(long unreportedBytes, long fileBytes, @Nullable Waiter waiter) {}

  /** Whether the disk has only its reserve left, so that garbage must be collected sparingly. */
  default boolean isDiskShort() {
    return false;
  }

  /** Whether idle values should go cold in the background. */
  boolean isShort();

  /** Whether the values of a snapshot should go cold as they are loaded. */
  boolean loadsCold();

  /** The lowest idleness level whose values go cold. */
  int cutoff();

  /** Adds a sample, from which the cutoff is chosen: the bytes of hot values at each level. */
  void sampled(long[] bytesByLevel);
}
