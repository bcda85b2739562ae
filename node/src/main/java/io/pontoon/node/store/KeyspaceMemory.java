package io.pontoon.node.store;

import io.pontoon.node.store.index.Cell;
import io.pontoon.node.store.memory.Compactor;
import io.pontoon.node.store.memory.NativeMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/** Measures the memory of a keyspace, and frees what it no longer needs. */
@NullMarked
public final class KeyspaceMemory {
  /** About what an entry takes in its bucket table. */
  private static final int INDEX_BYTES = 12;

  private final Keyspace keyspace;
  private LongPredicate spared = id -> false;

  KeyspaceMemory(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /**
   * Bytes of keys, values, tables and what is held for a snapshot, with what rounding up adds, and
   * the index's arrays on the heap. At once.
   */
  public long usedBytes() {
    return keyspace.arena().usedBytes()
        + keyspace.index().heapBytes()
        + keyspace.writer().pages().ids().bytes()
        + keyspace.writer().indexes().bytes();
  }

  /**
   * Bytes that a key takes with its value, without its place in the index and without spare room.
   * The same on all replicas, since a script may act on it.
   *
   * @param samples so many pages of a large value are looked at, and the others taken to be alike;
   *     0 for all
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

  /** Visits the slots whose keys and values take at least so many bytes. */
  public void forEachLargeSlot(long bytes, IntConsumer visitor) {
    keyspace.writer().slotBytes().forEachAtLeast(bytes, visitor);
  }

  /** A rough size of a value with all its pages, found without looking at them. */
  public long roughBytes(long entry) {
    long pages = Pages.isPaged(keyspace, entry) ? Pages.bound(keyspace, entry) : 0;
    return keyspace.valueLength(entry) + pages * NativeMemory.PAGE;
  }

  /**
   * Bytes that the process holds for it, the gaps between cells included: at the most this is
   * resident.
   */
  public long residentBytes() {
    return usedBytes() + slackBytes();
  }

  /** The resident bytes beside {@link #usedBytes}. Cheap. */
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

  /** One for each arena of the keyspace. Their steps invalidate handles, as a write does. */
  public List<Compactor> compactors() {
    List<Compactor> all = new ArrayList<>(keyspace.writer().indexes().compactors());
    all.add(keyspace.compactor());
    return all;
  }

  /** Bytes of cells alone: 0 when nothing is held. */
  public long cellBytes() {
    return keyspace.arena().usedBytes();
  }

  /** By how many bytes the heap buffers that commands reuse have grown. */
  public long bufferBytes() {
    return keyspace.buffers.grownBytes() + keyspace.writer().grownBytes();
  }

  /** Frees those buffers; between commands only. */
  public void shrinkBuffers() {
    keyspace.buffers.shrink();
    keyspace.writer().shrink();
  }

  /**
   * Frees up to so many pages of large values whose keys are gone. Replicas that hold the same free
   * the same.
   *
   * @param slots whose pages may be freed
   */
  public void freePages(int most, IntPredicate slots) {
    keyspace.writer().pages().free(most, slots, spared);
  }

  /** Whether {@link #freePages} would find any. */
  public boolean hasPagesToFree(IntPredicate slots) {
    return keyspace.writer().pages().hasDetached(slots, spared);
  }

  /**
   * Pages with these ids are not freed yet, see {@link StagedValues}. Must follow from replicated
   * state alone.
   */
  public void sparePages(LongPredicate ids) {
    spared = ids;
  }

  /**
   * Gives up to some MiB of idle memory back to the system; returns whether there is more. For the
   * lane's tick.
   */
  public boolean tidy() {
    return keyspace.arena().tidy();
  }
}
