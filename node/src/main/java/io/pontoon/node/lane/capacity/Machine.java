package io.pontoon.node.lane.capacity;

import io.pontoon.common.env.SystemMemory;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The memory of the machine and the process in which a node runs.
 *
 * @param bytes the memory of the machine or container; 0 if it is not known
 * @param process identifies the process, which several nodes may share
 * @param processBytes measures the resident memory of the process; 0 if that is not known
 * @param anonymousBytes the same without the cached files, which the kernel can drop
 * @param freeBytes measures what the system has left, which other programs may take too
 * @param idleHeapBytes measures how much more memory the heap is likely to take again
 */
@NullMarked
public record Machine(
    long bytes,
    long process,
    LongSupplier processBytes,
    LongSupplier anonymousBytes,
    LongSupplier freeBytes,
    LongSupplier idleHeapBytes) {
  public static final Machine UNKNOWN =
      new Machine(0, 0, () -> 0, () -> 0, () -> SystemMemory.UNKNOWN, () -> 0);

  /** What a JVM takes beside its heap and the data. */
  private static final long JVM_BYTES = 160 << 20;

  /** The heap may be oversized and mostly unused, so this much is always assumed to fit. */
  private static final long ROOM_MIN = 64 << 20;

  /** How much a node's data can grow before the system kills the process. */
  public long room(MemoryLimit memory) {
    if (bytes == 0 || memory.tier() != null) {
      return Long.MAX_VALUE;
    }
    long heap = Math.min(Runtime.getRuntime().maxMemory(), bytes / 2);
    return Math.max(ROOM_MIN, bytes - heap - JVM_BYTES - memory.usedBytes());
  }
}
