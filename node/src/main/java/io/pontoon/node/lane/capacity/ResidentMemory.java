package io.pontoon.node.lane.capacity;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * The memory that the data of all lanes keeps resident, and how urgent its compaction is. Limits on
 * data count only the bytes in use, so holes never cause an eviction or a refusal. Thread-safe.
 */
@NullMarked
public final class ResidentMemory {
  /** How much compaction is needed, in ascending order. */
  public enum Pressure {
    NONE,

    /** There is much to reclaim, but the node has room. */
    SPARSE,

    /** The resident memory has reached {@code memory.max}. */
    URGENT,

    /**
     * Writes use memory faster than compaction and finishing snapshots free it, so writers must
     * wait.
     */
    CRITICAL
  }

  /**
   * The memory of one lane, in bytes.
   *
   * @param used the bytes that hold data
   * @param slack the resident bytes that hold no data
   * @param reclaimable the part of the slack that compaction can return to the system
   * @param held the old values that snapshots retain until they have written them
   */
  public record Use(long used, long slack, long reclaimable, long held) {
    public static final Use NONE = new Use(0, 0, 0, 0);
  }

  private static final long SPARSE_BYTES_MIN = 8 << 20;
  private static final double SPARSE_PART = 1 / 8.0;

  // The resident and the reclaimable memory at which each pressure level begins, as fractions of
  // memory.max. A compaction pass visits all keys, so it must free enough to be worthwhile.
  private static final double URGENT_RESIDENT = 1.0;
  private static final double URGENT_GAIN = 0.025;
  private static final double CRITICAL_RESIDENT = 1.06;
  private static final double CRITICAL_GAIN = 0.04;
  private static final long GAIN_MIN = 1 << 20;

  private final long max;
  private final AtomicLong used = new AtomicLong();
  private final AtomicLong slack = new AtomicLong();
  private final AtomicLong reclaimable = new AtomicLong();
  private final AtomicLong held = new AtomicLong();
  private final AtomicLong compactingLanes = new AtomicLong();
  private final AtomicLong movedCells = new AtomicLong();
  private final AtomicLong compactionNanos = new AtomicLong();

  /** {@code max} is the node's {@code memory.max}, or 0 for no limit. */
  public ResidentMemory(long max) {
    this.max = max;
  }

  /** The change in bytes at which a lane reports without waiting for the next tick. */
  public long step() {
    return max == 0 ? Long.MAX_VALUE : Math.max(64 << 10, max / 256);
  }

  public void replace(Use before, Use after) {
    used.addAndGet(after.used - before.used);
    slack.addAndGet(after.slack - before.slack);
    reclaimable.addAndGet(after.reclaimable - before.reclaimable);
    held.addAndGet(after.held - before.held);
  }

  public Pressure pressure() {
    long gain = reclaimable.get();
    if (gain + held.get() < GAIN_MIN) {
      return Pressure.NONE;
    } else if (exceeds(CRITICAL_RESIDENT, gain + held.get(), CRITICAL_GAIN)) {
      return Pressure.CRITICAL;
    } else if (exceeds(URGENT_RESIDENT, gain, URGENT_GAIN)) {
      return Pressure.URGENT;
    }
    return gain > SPARSE_BYTES_MIN && gain > SPARSE_PART * used.get()
        ? Pressure.SPARSE
        : Pressure.NONE;
  }

  private boolean exceeds(double residentPart, long gain, double gainPart) {
    return max > 0 && residentBytes() > residentPart * max && gain > gainPart * max;
  }

  public long residentBytes() {
    return used.get() + slack.get();
  }

  /** The resident bytes that hold no data. */
  public long slackBytes() {
    return slack.get();
  }

  /** Called when a lane starts ({@code 1}) or ends ({@code -1}) a round of compaction. */
  public void compacting(int change) {
    compactingLanes.addAndGet(change);
  }

  public boolean isCompacting() {
    return compactingLanes.get() > 0;
  }

  public void compacted(long cells, long nanos) {
    movedCells.addAndGet(cells);
    compactionNanos.addAndGet(nanos);
  }

  public long movedCells() {
    return movedCells.get();
  }

  public long compactionNanos() {
    return compactionNanos.get();
  }
}
