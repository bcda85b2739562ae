package io.pontoon.node.store.cold;

import io.pontoon.node.store.memory.KeyHash;
import org.jspecify.annotations.NullMarked;

/**
 * Reads ahead in files whose values are loaded in their order. Each round of the sweep writes one
 * run in index order, so any walk over the index reads many runs side by side, each in sequence. A
 * load that begins exactly where an earlier one ended is almost never part of random reads.
 */
@NullMarked
final class ReadAhead {
  private static final int TRACKED_RUNS = 1024;

  /** A run's read-ahead is renewed each time it passes a multiple of 32 KiB. */
  private static final int RENEWED_SHIFT = 15;

  private static final long AHEAD_BYTES = 96 << 10;

  /** The end addresses of recent loads, placed by their hash. */
  private final long[] ends = new long[TRACKED_RUNS];

  void loading(ColdFile file, long address, int length) {
    long end = address + length;
    boolean isSequential = ends[place(address)] == address;
    ends[place(end)] = end;
    if (isSequential && (address >>> RENEWED_SHIFT) != (end >>> RENEWED_SHIFT)) {
      file.port.prefetch(end, Math.min(Math.max(AHEAD_BYTES, length), file.end() - end));
    }
  }

  private static int place(long address) {
    return (int) KeyHash.mix(address) & (TRACKED_RUNS - 1);
  }
}
