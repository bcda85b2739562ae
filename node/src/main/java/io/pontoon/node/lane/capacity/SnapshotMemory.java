package io.pontoon.node.lane.capacity;

import io.pontoon.node.tier.NodeTier;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The memory that this node's incoming snapshots will take. Thread-safe: lanes reserve it, and the
 * thread that loads a snapshot corrects the estimate.
 */
@NullMarked
public final class SnapshotMemory {
  /**
   * The fill ratio up to which snapshots are accepted. A full cluster is slightly above its limit,
   * and its replicas must still be able to recover.
   */
  private static final double FILL_MAX = 1.1;

  private final long limit;
  private final LongSupplier used;
  private final @Nullable NodeTier tier;

  /** For each group, how much more memory its snapshot takes than the state that it replaces. */
  private final Map<Integer, Long> reserved = new HashMap<>();

  /**
   * {@code max} is the node's {@code memory.max}, or 0. {@code used} supplies the memory of its
   * replicas.
   */
  public SnapshotMemory(long max, LongSupplier used) {
    this(max, used, null);
  }

  /**
   * With a {@code tier}, reservations count against {@code tiering.data-max}, since only loading a
   * snapshot shows how much of it can go cold; see {@link #exceedsMemory}.
   */
  public SnapshotMemory(long max, LongSupplier used, @Nullable NodeTier tier) {
    long dataMax = tier == null ? max : tier.limits().dataMax();
    this.limit = dataMax == 0 ? Long.MAX_VALUE : (long) (dataMax * FILL_MAX);
    this.tier = tier;
    this.used = used;
  }

  /** Sets a group's reservation, unless the node has no room for {@code growth} more bytes. */
  public synchronized boolean reserve(int group, long growth) {
    long total = used.getAsLong() + growth - reserved.getOrDefault(group, 0L);
    for (long bytes : reserved.values()) {
      total += bytes;
    }
    if (growth > 0 && total > limit) {
      return false;
    }
    reserved.put(group, Math.max(0, growth));
    return true;
  }

  /**
   * Raises a group's memory reservation, if it still has one. Returns false if the node has no room
   * for the increase.
   */
  public synchronized boolean raise(int group, long growth) {
    Long before = reserved.get(group);
    return before == null || growth <= before || reserve(group, growth);
  }

  /** Whether the node is so full that its new replicas must not grow. */
  public boolean isExhausted() {
    return (limit != Long.MAX_VALUE && used.getAsLong() > limit) || exceedsMemory(0);
  }

  /** Whether what cannot go cold would not fit, even after so many bytes of it are replaced. */
  public boolean exceedsMemory(long replacedBytes) {
    return tier != null && tier.fixedBytes() - replacedBytes > FILL_MAX * tier.limits().memoryMax();
  }

  public synchronized void release(int group) {
    reserved.remove(group);
  }
}
