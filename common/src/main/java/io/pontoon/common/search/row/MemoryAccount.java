package io.pontoon.common.search.row;

import org.jspecify.annotations.NullMarked;

/** One aggregation's share of a {@link MemoryPool}, which it reserves in blocks. */
@NullMarked
public final class MemoryAccount {
  private static final long BLOCK = 4096;

  private final MemoryPool pool;
  private long used;
  private long reserved;

  public MemoryAccount(MemoryPool pool) {
    this.pool = pool;
  }

  /** Counts bytes that are now held, or were freed if negative. Throws if the pool is exhausted. */
  public void add(long bytes) {
    long after = used + bytes;
    long needed = Math.ceilDiv(after, BLOCK) * BLOCK;
    if (needed > reserved) {
      pool.take(needed - reserved);
      reserved = needed;
    } else if (needed + BLOCK < reserved) {
      pool.give(reserved - needed);
      reserved = needed;
    }
    used = after;
  }

  public long bytes() {
    return used;
  }

  /** Returns everything to the pool. */
  public void release() {
    pool.give(reserved);
    reserved = 0;
    used = 0;
  }
}
