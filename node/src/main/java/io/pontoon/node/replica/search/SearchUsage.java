package io.pontoon.node.replica.search;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/** The resources that search uses on a node. Thread-safe: each replica adds its changes. */
@NullMarked
public final class SearchUsage {
  /** The figures of one replica, or their sums. */
  public record Figures(long indexBytes, long heapBytes, long unindexedSlots, long pendingVectors) {
    static final Figures NONE = new Figures(0, 0, 0, 0);

    /** Returns these totals with one replica's figures {@code old} replaced by {@code next}. */
    Figures replacing(Figures old, Figures next) {
      return new Figures(
          indexBytes + next.indexBytes - old.indexBytes,
          heapBytes + next.heapBytes - old.heapBytes,
          unindexedSlots + next.unindexedSlots - old.unindexedSlots,
          pendingVectors + next.pendingVectors - old.pendingVectors);
    }
  }

  private final long heapMax;
  private final LongPredicate hasRoom;
  private final AtomicLong indexBytes = new AtomicLong();
  private final AtomicLong heapBytes = new AtomicLong();
  private final AtomicLong unindexedSlots = new AtomicLong();
  private final AtomicLong pendingVectors = new AtomicLong();
  private final AtomicInteger suspendedIndexes = new AtomicInteger();

  /** {@code heapMax} limits the running queries and the names of changed keys. */
  public SearchUsage(long heapMax) {
    this(heapMax, _ -> true);
  }

  /** {@code hasRoom} measures whether the machine has so many bytes of memory left. */
  public SearchUsage(long heapMax, LongPredicate hasRoom) {
    this.heapMax = heapMax;
    this.hasRoom = hasRoom;
  }

  boolean hasRoom(long bytes) {
    return hasRoom.test(bytes);
  }

  public Figures total() {
    return new Figures(
        indexBytes.get(), heapBytes.get(), unindexedSlots.get(), pendingVectors.get());
  }

  /** The suspended indexes of all lanes. */
  public int suspendedIndexes() {
    return suspendedIndexes.get();
  }

  void addSuspendedIndexes(int change) {
    suspendedIndexes.addAndGet(change);
  }

  long heapMax() {
    return heapMax;
  }

  /** The remaining heap; negative if the limit is exceeded. */
  long heapLeft() {
    return heapMax - heapBytes.get();
  }

  void replace(Figures old, Figures next) {
    if (!next.equals(old)) {
      indexBytes.addAndGet(next.indexBytes - old.indexBytes);
      heapBytes.addAndGet(next.heapBytes - old.heapBytes);
      unindexedSlots.addAndGet(next.unindexedSlots - old.unindexedSlots);
      pendingVectors.addAndGet(next.pendingVectors - old.pendingVectors);
    }
  }
}
