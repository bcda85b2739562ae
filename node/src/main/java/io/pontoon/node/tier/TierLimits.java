package io.pontoon.node.tier;

import io.pontoon.node.store.index.Stub;
import org.jspecify.annotations.NullMarked;

/**
 * The sizes that govern a process's tiering, in bytes.
 *
 * @param memoryMax the limit on what cannot go cold
 * @param dataMax the limit on all data
 * @param hotMax the memory that the sweep keeps the data within. Only tests set it below {@code
 *     memoryMax}, to have cold values in little data
 * @param valueBytesMin the shortest value that may go cold
 * @param fileBytesMin the size of a group's first files
 */
@NullMarked
public record TierLimits(
    long memoryMax, long dataMax, long hotMax, int valueBytesMin, long fileBytesMin) {
  /** A shorter value takes no more memory than its stub would. */
  private static final int VALUE_BYTES_MIN = Stub.BODY + 1;

  private static final long FILE_BYTES_MIN = 4 << 20;

  /** How many times its memory a node is expected to hold, if its memory is unknown. */
  private static final int USUAL_FACTOR = 10;

  /** {@code memoryMax} is 0 if the process has no memory limit. */
  public static TierLimits of(long memoryMax, long dataMax) {
    long memory = memoryMax > 0 ? memoryMax : Math.max(1, dataMax / USUAL_FACTOR);
    return new TierLimits(memory, dataMax, memory, VALUE_BYTES_MIN, FILE_BYTES_MIN);
  }

  /** The bound on unsynced cold values, which the kernel cannot drop from its cache. */
  public long unsyncedMax() {
    return Math.clamp(hotMax / 4, 2 * fileBytesMin, 64 << 20);
  }
}
