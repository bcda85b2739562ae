package io.pontoon.node.lane.tier;

import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.TierUsage;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when and which values of a node go cold, from the sums that its keyspaces report.
 * Thresholds are fractions of {@link TierLimits#hotMax}. Thread-safe.
 */
@NullMarked
public class NodeTier implements ColdTier {
  /**
   * Above this, loaded data goes cold. No background sweep runs at a start, so the groups that are
   * loaded first must leave room for the keys of the others.
   */
  private static final double LOADING = 0.5;

  /**
   * While a log is replayed, movable values keep this much, since finding the last ones is slow.
   */
  private static final double REPLAYED_MOVABLE = 0.15;

  /** Above this, lanes sweep in the background. */
  private static final double SHORT = 0.8;

  /** Above this, each write pays for itself with a sweep. */
  private static final double URGENT = 0.9;

  /** From this on, recently used values go cold too. */
  private static final double CRITICAL = 0.97;

  /** The idlest part of the sampled bytes, which goes cold unless memory is {@link #URGENT}. */
  private static final double IDLE_PART = 0.25;

  /** The weight of {@link #capacity}'s assumption, as a fraction of the memory. */
  private static final double ASSUMED_PART = 1 / 8.0;

  private final TierLimits limits;
  private final ColdDirectory files;

  /** The bytes of the hot values that sweeps have seen lately, by idleness level. */
  private final long[] sample = new long[LEVELS];

  private long sampledBytes;
  private volatile TierUsage usage = TierUsage.NONE;
  private volatile boolean isStarting;

  public NodeTier(TierLimits limits, ColdDirectory files) {
    this.limits = limits;
    this.files = files;
  }

  public TierLimits limits() {
    return limits;
  }

  public TierUsage usage() {
    return usage;
  }

  /** Sets whether the node is reading its data directory, before its lanes run. */
  public void starting(boolean starts) {
    isStarting = starts;
  }

  @Override
  public ColdDirectory files() {
    return files;
  }

  @Override
  public int valueBytesMin() {
    return limits.valueBytesMin();
  }

  @Override
  public long fileBytesMin() {
    return limits.fileBytesMin();
  }

  @Override
  public long reportedStep() {
    return Math.clamp(limits.hotMax() / 1024, 1, 128 << 10);
  }

  @Override
  public void report(TierUsage before, TierUsage after) {
    synchronized (this) {
      usage = usage.replace(before, after);
    }
  }

  private double fill() {
    return (double) usage.hotBytes() / limits.hotMax();
  }

  @Override
  public long allowance() {
    // Other lanes may use their allowance at the same time.
    return Math.max(limits.hotMax() / 16, (limits.hotMax() - usage.hotBytes()) / 4);
  }

  @Override
  public long owedBytes(long added) {
    boolean isOwed =
        fill() > URGENT
            || (isStarting
                && fill() > LOADING
                && usage.movableBytes() > REPLAYED_MOVABLE * limits.hotMax());
    return isOwed && files.hasSpace() ? 2 * added : 0;
  }

  @Override
  public boolean keepsHot(long bytes) {
    return usage.hotBytes() + bytes <= (isStarting ? LOADING : URGENT) * limits.hotMax();
  }

  @Override
  public boolean isShort() {
    return fill() > SHORT && usage.movableBytes() > 0;
  }

  /** Whether the sweep must not pause between its steps. */
  public boolean isUrgent() {
    return fill() > URGENT && usage.movableBytes() > 0;
  }

  /** Whether writes must wait for the sweep, as when idle groups hold the movable values. */
  public boolean holdsWriters() {
    TierUsage now = usage;
    return now.hotBytes() > limits.memoryMax()
        && now.movableBytes() > limits.memoryMax() / 16
        && !files.isFull();
  }

  @Override
  public boolean loadsCold() {
    return fill() > LOADING;
  }

  @Override
  public synchronized int cutoff() {
    double urgency = Math.clamp((fill() - URGENT) / (CRITICAL - URGENT), 0, 1);
    if (urgency == 1 || isStarting) {
      return 0;
    }
    double wanted = sampledBytes * (IDLE_PART + urgency * (1 - IDLE_PART));
    int level = LEVELS - 1;
    for (long bytes = sample[level]; level > 0 && (bytes == 0 || bytes < wanted); ) {
      bytes += sample[--level];
    }
    // Without a sample, the next sweep only takes one.
    return sampledBytes == 0 ? LEVELS - 1 : level;
  }

  @Override
  public synchronized void sampled(long[] bytesByLevel) {
    // Halving lets old samples fade, whose values may be cold by now.
    int shift = sampledBytes > limits.hotMax() / 8 ? 1 : 0;
    sampledBytes = 0;
    for (int level = 0; level < LEVELS; level++) {
      sample[level] = (sample[level] >> shift) + bytesByLevel[level];
      sampledBytes += sample[level];
    }
  }

  /** The memory that no sweep can free. On a full disk that includes the movable values. */
  public long fixedBytes() {
    TierUsage now = usage;
    return now.fixedBytes() + (files.isFull() ? now.movableBytes() : 0);
  }

  /**
   * How much data the node can hold: {@code tiering.data-max}, or less if what cannot go cold would
   * fill the memory first. It is below {@code usedBytes} exactly if one of the limits is exceeded.
   * Further data is assumed to resemble the present data, or to fit while there is little.
   */
  public long capacity(long usedBytes) {
    double memory = limits.memoryMax();
    double fixed = fixedBytes();
    double assumed = fixed < memory ? ASSUMED_PART : 0;
    double factor = (usedBytes + assumed * limits.dataMax()) / (fixed + assumed * memory);
    return Math.clamp(Math.round(usedBytes + (memory - fixed) * factor), 1, limits.dataMax());
  }
}
