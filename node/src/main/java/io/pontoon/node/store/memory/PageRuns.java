package io.pontoon.node.store.memory;

import static io.pontoon.node.store.memory.NativeMemory.PAGE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Runs of whole pages, for cells that are too long for a slab and too short for a mapping of their
 * own. The C library would keep such blocks resident after they are freed.
 *
 * <p>Each run starts an address range whose length is rounded up to a power of two. Only the run's
 * own pages are resident, so runs need no compaction.
 */
@NullMarked
final class PageRuns {
  /** The longest run. From this length on, the C library maps each block separately. */
  static final int MAX = 256 << 10;

  private static final int RANGE_MIN = 2 * SizeClasses.MAX;
  private static final int RANGES_OF_EXTENT = 64;

  /** A pool of address ranges that all have the same length. */
  private static final class Pool {
    final int rangeBytes;

    /**
     * The addresses of the free ranges. Each range's number of resident pages is stored in the low
     * bits of its address. Only the last {@link #warm} entries have resident pages.
     */
    long[] free = new long[RANGES_OF_EXTENT];

    int freeCount;
    int warm;

    Pool(int rangeBytes) {
      this.rangeBytes = rangeBytes;
    }

    void push(long range) {
      if (freeCount == free.length) {
        free = Arrays.copyOf(free, 2 * freeCount);
      }
      free[freeCount++] = range;
    }
  }

  private final List<Pool> pools = new ArrayList<>(0);
  private final List<Long> extents = new ArrayList<>(0);
  private long warmBytes;

  /** The length up to which a run of this length can grow in place. */
  static int rangeOf(long bytes) {
    return Integer.highestOneBit((int) bytes - 1) * 2;
  }

  private Pool pool(long bytes) {
    int index = Integer.numberOfTrailingZeros(rangeOf(bytes) / RANGE_MIN);
    while (pools.size() <= index) {
      pools.add(new Pool(RANGE_MIN << pools.size()));
    }
    return pools.get(index);
  }

  /** The resident bytes of free runs. */
  long warmBytes() {
    return warmBytes;
  }

  /** Allocates a run and returns its address. {@code bytes} must be a multiple of the page size. */
  long allocate(long bytes) {
    Pool pool = pool(bytes);
    if (pool.freeCount == 0) {
      addExtent(pool);
    }
    long range = pool.free[--pool.freeCount];
    long address = range & -PAGE;
    long resident = (range - address) * PAGE;
    pool.warm -= resident > 0 ? 1 : 0;
    warmBytes -= resident;
    if (resident > bytes) {
      NativeMemory.discard(address + bytes, pool.rangeBytes - bytes);
    }
    return address;
  }

  /**
   * Frees a run. Its pages stay resident for the next allocation, until {@link #coolOne} returns
   * them to the system.
   */
  void free(long address, long bytes) {
    Pool pool = pool(bytes);
    pool.push(address + bytes / PAGE);
    pool.warm++;
    warmBytes += bytes;
  }

  /** Returns one free run to the system, if any is resident. */
  void coolOne() {
    for (Pool pool : pools.reversed()) {
      if (pool.warm > 0) {
        int at = pool.freeCount - pool.warm--;
        long address = pool.free[at] & -PAGE;
        warmBytes -= (pool.free[at] - address) * PAGE;
        pool.free[at] = address;
        NativeMemory.discard(address, pool.rangeBytes);
        return;
      }
    }
  }

  void close() {
    extents.forEach(NativeMemory::free);
    extents.clear();
    pools.clear();
    warmBytes = 0;
  }

  private void addExtent(Pool pool) {
    long bytes = (long) RANGES_OF_EXTENT * pool.rangeBytes;
    long extent = NativeMemory.allocateAligned(pool.rangeBytes, bytes);
    extents.add(extent);
    NativeMemory.useHugePages(extent, bytes, false);
    for (int i = RANGES_OF_EXTENT - 1; i >= 0; i--) {
      pool.push(extent + (long) i * pool.rangeBytes);
    }
  }
}
