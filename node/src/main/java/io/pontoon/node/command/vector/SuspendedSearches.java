package io.pontoon.node.command.vector;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The searches of one replica that wait for their next slice. The router repeats a command to
 * continue its search, and the command resumes the oldest search with the same parameters. So two
 * clients with equal queries may resume each other's searches, which is harmless.
 */
@NullMarked
public final class SuspendedSearches {
  /** A suspended search is dropped when its router has not continued it for this long. */
  private static final long IDLE_NANOS = 5_000_000_000L;

  /**
   * The maximum number of suspended searches. Each change of a vector set loops over all suspended
   * searches, so their number must be bounded.
   */
  private static final int SEARCHES_MAX = 4096;

  /** A search up to this size is never refused because of other searches' memory use. */
  private static final long SMALL_BYTES = 64 << 10;

  private record Entry(SimilaritySearch search, long bytes, long since) {}

  private final List<Entry> entries = new ArrayList<>(0);
  private final LongSupplier heapLeft;
  private final LongConsumer addHeap;
  private long now;

  /**
   * {@code heapLeft} and {@code addHeap} read and charge the node's heap budget for queries in
   * progress.
   */
  public SuspendedSearches(LongSupplier heapLeft, LongConsumer addHeap) {
    this.heapLeft = heapLeft;
    this.addHeap = addHeap;
  }

  /**
   * Keeps a search until its next slice. Returns false, and does nothing, if the limit on searches
   * or their memory is reached.
   */
  boolean add(SimilaritySearch search) {
    long bytes = search.heapBytes();
    if (entries.size() == SEARCHES_MAX || bytes > Math.max(SMALL_BYTES, heapLeft.getAsLong())) {
      return false;
    }
    entries.add(new Entry(search, bytes, now));
    addHeap.accept(bytes);
    return true;
  }

  @Nullable SimilaritySearch take(SimilaritySearch.Terms terms) {
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).search.terms.equals(terms)) {
        addHeap.accept(-entries.get(i).bytes);
        return entries.remove(i).search;
      }
    }
    return null;
  }

  /** Called when an element of the set with this ID was added, replaced or removed. */
  public void changed(long id, int number) {
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).search.terms.id() == id) {
        entries.get(i).search.changed(number);
      }
    }
  }

  /**
   * Drops the suspended searches of the set with this ID. Their commands start over when the router
   * repeats them.
   */
  public void drop(long id) {
    dropIf(entry -> entry.search.terms.id() == id);
  }

  public void clear() {
    dropIf(_ -> true);
  }

  /** Drops idle searches. Called at each tick with the monotonic time. */
  public void expire(long nanos) {
    now = nanos;
    dropIf(entry -> nanos - entry.since > IDLE_NANOS);
  }

  private void dropIf(Predicate<Entry> isDropped) {
    if (!entries.isEmpty()) {
      entries.stream().filter(isDropped).forEach(entry -> addHeap.accept(-entry.bytes));
      entries.removeIf(isDropped);
    }
  }
}
