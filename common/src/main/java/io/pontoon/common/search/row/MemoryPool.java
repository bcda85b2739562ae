package io.pontoon.common.search.row;

import io.pontoon.common.search.SearchException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The heap that a set of aggregations and cursors may hold together. Thread-safe. */
@NullMarked
public final class MemoryPool {
  private final long limit;
  private final AtomicLong used = new AtomicLong();

  private final @Nullable MemoryPool whole;

  public MemoryPool(long limit) {
    this(limit, null);
  }

  private MemoryPool(long limit, @Nullable MemoryPool whole) {
    this.limit = limit;
    this.whole = whole;
  }

  /** A pool that takes its bytes from this one, up to the given fraction of it. */
  public MemoryPool share(int divisor) {
    return new MemoryPool(limit / divisor, this);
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
    try {
      if (whole != null) {
        whole.take(bytes);
      }
    } catch (SearchException exhausted) {
      used.addAndGet(-bytes);
      throw exhausted;
    }
  }

  void give(long bytes) {
    used.addAndGet(-bytes);
    if (whole != null) {
      whole.give(bytes);
    }
  }
}
