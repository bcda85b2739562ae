package io.pontoon.common.search.row;

import io.pontoon.common.search.SearchException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The heap that a set of aggregations and cursors may hold together. Thread-safe. */
@NullMarked
public final class MemoryPool {
  private final long limit;
  private final AtomicLong used = new AtomicLong();

  /** The parent pools, against which this pool's bytes count too. */
  private final List<MemoryPool> wholes;

  /** Where the bytes above the limit count; null if the limit is firm. */
  private final @Nullable Surplus surplus;

  /** A pool from which another may borrow up to its own limit, while {@code isOpen} holds. */
  public record Surplus(MemoryPool pool, BooleanSupplier isOpen) {}

  public MemoryPool(long limit) {
    this(limit, List.of(), null);
  }

  private MemoryPool(long limit, List<MemoryPool> wholes, @Nullable Surplus surplus) {
    this.limit = limit;
    this.wholes = wholes;
    this.surplus = surplus;
  }

  /**
   * Creates a child pool whose bytes count against this pool, and may take up to 1/{@code divisor}
   * of it.
   */
  public MemoryPool share(int divisor) {
    return new MemoryPool(limit / divisor, List.of(this), null);
  }

  /**
   * Like {@link #share(int)}, but the child pool's bytes also count against {@code other}, and it
   * borrows from {@code surplus} when it is full.
   */
  public MemoryPool share(int divisor, MemoryPool other, Surplus surplus) {
    return new MemoryPool(limit / divisor, List.of(this, other), surplus);
  }

  /** The bytes in use, including borrowed ones. */
  public long used() {
    return used.get();
  }

  /** The bytes that count against the surplus instead of the parent pools. */
  public long borrowed() {
    return excess(used.get());
  }

  private long excess(long total) {
    return Math.max(0, total - limit);
  }

  /** The other pools are charged first, and are refunded if another thread has changed this one. */
  void take(long bytes) {
    while (true) {
      long before = used.get();
      long borrowed = excess(before + bytes) - excess(before);
      long allowed =
          borrowed > 0 && surplus != null && surplus.isOpen.getAsBoolean() ? 2 * limit : limit;
      if (before + bytes > allowed) {
        throw new SearchException(
            "Aggregations and cursors need more than "
                + allowed
                + " bytes; narrow the query, load fewer fields or delete cursors");
      }
      charge(bytes - borrowed, borrowed);
      if (used.compareAndSet(before, before + bytes)) {
        return;
      }
      refund(bytes - borrowed, borrowed);
    }
  }

  void give(long bytes) {
    long before = used.getAndAdd(-bytes);
    long repaid = excess(before) - excess(before - bytes);
    refund(bytes - repaid, repaid);
  }

  private void charge(long own, long borrowed) {
    int taken = 0;
    try {
      for (; taken < wholes.size(); taken++) {
        wholes.get(taken).take(own);
      }
      if (surplus != null) {
        surplus.pool.take(borrowed);
      }
    } catch (SearchException exhausted) {
      wholes.subList(0, taken).forEach(whole -> whole.give(own));
      throw exhausted;
    }
  }

  private void refund(long own, long borrowed) {
    wholes.forEach(whole -> whole.give(own));
    if (surplus != null) {
      surplus.pool.give(borrowed);
    }
  }
}
