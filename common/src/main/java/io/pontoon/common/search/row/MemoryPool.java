package io.pontoon.common.search.row;

import io.pontoon.common.search.SearchException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** The heap that a set of aggregations and cursors may hold together. Thread-safe. */
@NullMarked
public final class MemoryPool {
  private final long limit;
  private final AtomicLong used = new AtomicLong();

  public MemoryPool(long limit) {
    this.limit = limit;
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
  }

  void give(long bytes) {
    used.addAndGet(-bytes);
  }
}
