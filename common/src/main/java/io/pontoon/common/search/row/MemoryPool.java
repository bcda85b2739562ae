package io.pontoon.common.search.row;

import io.pontoon.common.search.SearchException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** The heap that a set of aggregations and cursors may hold together. Thread-safe. */
@NullMarked
public final class MemoryPool {
  private final long limit;
  private final AtomicLong used = new AtomicLong();

  /** The parent pools, against which this pool's bytes count too. */
  private final List<MemoryPool> wholes;

  public MemoryPool(long limit) {
    this(limit, List.of());
  }

  private MemoryPool(long limit, List<MemoryPool> wholes) {
    this.limit = limit;
    this.wholes = wholes;
  }

  /**
   * Creates a child pool whose bytes count against this pool, and may take up to 1/{@code divisor}
   * of it.
   */
  public MemoryPool share(int divisor) {
    return new MemoryPool(limit / divisor, List.of(this));
  }

  /** Like {@link #share(int)}, but the child pool's bytes also count against {@code other}. */
  public MemoryPool share(int divisor, MemoryPool other) {
    return new MemoryPool(limit / divisor, List.of(this, other));
  }

  public long used() {
    return used.get();
  }

  void take(long bytes) {
    if (used.addAndGet(bytes) > limit) {
      used.addAndGet(-bytes);
      throw new SearchException(
          "Aggregations and cursors need more than "
              + limit
              + " bytes; narrow the query, load fewer fields or delete cursors");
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
    used.addAndGet(-bytes);
    wholes.forEach(whole -> whole.give(bytes));
  }
}
