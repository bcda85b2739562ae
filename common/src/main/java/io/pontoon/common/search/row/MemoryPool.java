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

  private volatile long borrowed;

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

  /** The bytes that count against this pool and its parents. */
  public long used() {
    return used.get();
  }

  /** The bytes that count against the surplus instead. */
  public long borrowed() {
    return borrowed;
  }

  void take(long bytes) {
    if (surplus == null) {
      takeOwn(bytes);
    } else {
      takeOrBorrow(bytes, surplus);
    }
  }

  private synchronized void takeOrBorrow(long bytes, Surplus from) {
    long excess = Math.max(0, used.get() + bytes - limit);
    if (excess > 0 && !from.isOpen.getAsBoolean()) {
      throw exhausted(limit);
    } else if (borrowed + excess > limit) {
      throw exhausted(2 * limit);
    }
    from.pool.take(excess);
    try {
      takeOwn(bytes - excess);
    } catch (SearchException exhausted) {
      from.pool.give(excess);
      throw exhausted;
    }
    borrowed = borrowed + excess;
  }

  private static SearchException exhausted(long bytes) {
    return new SearchException(
        "Aggregations and cursors need more than "
            + bytes
            + " bytes; narrow the query, load fewer fields or delete cursors");
  }

  private void takeOwn(long bytes) {
    if (used.addAndGet(bytes) > limit) {
      used.addAndGet(-bytes);
      throw exhausted(limit);
    }
    int taken = 0;
    try {
      for (; taken < wholes.size(); taken++) {
        wholes.get(taken).take(bytes);
      }
    } catch (SearchException exhausted) {
      wholes.subList(0, taken).forEach(whole -> whole.give(bytes));
      used.addAndGet(-bytes);
      throw exhausted;
    }
  }

  void give(long bytes) {
    long own = surplus == null ? bytes : bytes - repay(bytes, surplus);
    used.addAndGet(-own);
    wholes.forEach(whole -> whole.give(own));
  }

  /** Returns how many of these bytes were borrowed. */
  private synchronized long repay(long bytes, Surplus to) {
    long repaid = Math.min(bytes, borrowed);
    borrowed = borrowed - repaid;
    to.pool.give(repaid);
    return repaid;
  }
}
