package io.pontoon.node.store;

import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.MemoryGuard;
import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Measures the memory of a keyspace, and frees what it no longer needs. */
@NullMarked
public final class KeyspaceMemory {
  /** The approximate bytes that one entry takes in the hash table of keys. */
  private static final int INDEX_BYTES = 12;

  private final Keyspace keyspace;
  private LongPredicate spared = id -> false;

  /** Null with tiering, and outside a node. Set once, before any other thread can read it. */
  private @Nullable MemoryGuard guard;

  /** Null until a lane runs the keyspace. */
  private ColdTier.@Nullable Waiter waiter;

  KeyspaceMemory(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  @Nullable MemoryGuard guard() {
    return guard;
  }

  /** Makes the keyspace ask before it takes more memory; null changes nothing. */
  public void useGuard(@Nullable MemoryGuard shared) {
    if (shared != null) {
      guard = shared;
      keyspace.arena().beforeGrowth(this::beforeGrowth);
    }
  }

  /** Lets a lane wait for memory in the middle of a write. */
  public void runOn(ColdTier.Waiter lane) {
    waiter = lane;
  }

  /** Does not return while the machine lacks so many bytes; see {@link MemoryGuard}. */
  public void beforeGrowth(long bytes) {
    if (guard != null && !guard.take(keyspace, bytes)) {
      keyspace.arena().releaseRetired();
      guard.awaitRoom(keyspace, bytes, waiter);
    }
  }

  /**
   * The bytes of keys, values, tables and data retained for snapshots, including allocation
   * rounding and the index's heap arrays. Cold values count as if they were in memory. Takes
   * constant time.
   */
  public long usedBytes() {
    return cellBytes()
        + keyspace.index().heapBytes()
        + keyspace.writer().pages().ids().bytes()
        + keyspace.writer().indexes().bytes();
  }

  /**
   * The bytes of a key and its value, excluding the index and spare capacity. The result is the
   * same on all replicas, because a script may depend on it.
   *
   * @param samples the number of a large value's pages from which its size is extrapolated; 0 for
   *     all
   */
  public long usedBytes(long entry, long samples) {
    long pages =
        Pages.isPaged(keyspace, entry)
            ? keyspace.writer().pages().bytes(keyspace, entry, samples)
            : 0;
    return Cell.leastCapacity(keyspace.cell(entry))
        + keyspace.writer().indexes().estimatedBytes(keyspace.cell(entry))
        + pages;
  }

  /**
   * The bytes of a slot's keys and values, with an estimate for their share of the index. Cheap.
   */
  public long slotBytes(int slot) {
    return keyspace.writer().slotBytes().get(slot)
        + (long) INDEX_BYTES * keyspace.walk().slotEntries(slot);
  }

  /** Visits the slots whose keys and values take at least the given size. */
  public void forEachLargeSlot(long bytes, IntConsumer visitor) {
    keyspace.writer().slotBytes().forEachAtLeast(bytes, visitor);
  }

  /** Estimates the size of a value with all its pages, without reading them. */
  public long roughBytes(long entry) {
    long pages = Pages.isPaged(keyspace, entry) ? Pages.bound(keyspace, entry) : 0;
    return keyspace.valueLength(entry) + pages * NativeMemory.PAGE;
  }

  /**
   * The bytes that the process holds for the keyspace, including the gaps between cells. It is an
   * upper bound on the resident memory.
   */
  public long residentBytes() {
    return usedBytes() - savedBytes() + slackBytes();
  }

  /** The resident bytes in addition to {@link #usedBytes}. Cheap. */
  public long slackBytes() {
    return keyspace.compactor().slackBytes()
        + keyspace.writer().indexes().sum(Compactor::slackBytes)
        + keyspace.views().flushedBytes();
  }

  /** The part of {@link #slackBytes} that the {@link #compactors} can free. Cheap. */
  public long reclaimableBytes() {
    return keyspace.compactor().reclaimableBytes()
        + keyspace.writer().indexes().sum(Compactor::reclaimableBytes);
  }

  /**
   * One compactor for each arena of the keyspace. Like a write, a compaction step invalidates
   * handles.
   */
  public List<Compactor> compactors() {
    List<Compactor> all = new ArrayList<>(keyspace.writer().indexes().compactors());
    all.add(keyspace.compactor());
    return all;
  }

  /** The bytes of the cells alone; 0 for an empty keyspace. */
  public long cellBytes() {
    return keyspace.arena().usedBytes() + savedBytes();
  }

  /** The part of {@link #usedBytes} that is not in memory, because values are cold. */
  public long savedBytes() {
    Tiering tiering = keyspace.tiering();
    return tiering == null ? 0 : tiering.savedBytes();
  }

  /** By how many bytes the heap buffers that commands reuse have grown. */
  public long bufferBytes() {
    return keyspace.buffers.grownBytes() + keyspace.writer().grownBytes();
  }

  /** Frees the grown buffers. Call it only between commands. */
  public void shrinkBuffers() {
    keyspace.buffers.shrink();
    keyspace.writer().shrink();
  }

  /**
   * Frees up to {@code most} pages of large values whose keys were removed. Replicas with equal
   * data free the same pages.
   *
   * @param slots selects the slots whose pages may be freed
   */
  public void freePages(int most, IntPredicate slots) {
    keyspace.writer().pages().free(most, slots, spared);
  }

  /** Whether {@link #freePages} would find any page to free. */
  public boolean hasPagesToFree(IntPredicate slots) {
    return keyspace.writer().pages().hasDetached(slots, spared);
  }

  /**
   * Protects the pages whose page IDs satisfy {@code ids} from being freed; see {@link
   * StagedValues}. The predicate must depend only on replicated state, and not on the lowest {@link
   * Pages#SPARED_BITS} of an ID.
   */
  public void sparePages(LongPredicate ids) {
    spared = ids;
  }

  /**
   * Returns up to a few MiB of idle memory to the system, and tells whether more is left. Called at
   * the lane's tick.
   */
  public boolean tidy() {
    return keyspace.arena().tidy();
  }

  /** Returns the large blocks that are no longer used at once, for a lane that cannot tick. */
  public void releaseRetired() {
    keyspace.arena().releaseRetired();
  }
}
