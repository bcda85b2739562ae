package io.pontoon.node.tier;

import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.store.memory.ColdReadError;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

  /** The multiple of {@code memory.max} that data may take while the disk is full. */
  private static final double FULL_DISK_MAX = 1.25;

  private static final Logger log = LoggerFactory.getLogger(NodeTier.class);

  private final TierLimits limits;
  private final ColdDirectory files;

  /** The bytes of the hot values that sweeps have seen lately, by idleness level. */
  private final long[] sample = new long[LEVELS];

  private final AtomicInteger waiters = new AtomicInteger();
  private long sampledBytes;
  private volatile TierUsage usage = TierUsage.NONE;
  private volatile boolean isStarting;
  private volatile boolean isStopping;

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

  /** Ends all waits for disk space with an error, so that the lanes can stop. */
  public void stopWaiting() {
    isStopping = true;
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
  public void awaitRoom(long unreportedBytes, long fileBytes, @Nullable Waiter waiter) {
    if ((waiter == null && !isStarting) || hasRoom(unreportedBytes, fileBytes)) {
      return;
    }
    files.reclaim();
    if (hasRoom(unreportedBytes, fileBytes)) {
      return;
    }
    long excess = usage.hotBytes() + unreportedBytes - limits.memoryMax();
    NoRoomException full =
        new NoRoomException(
            files.describe(), Math.max(1, Math.max(excess, fileBytes) - files.roomBytes()));
    if (isStarting || waiter == null) {
      throw new ColdReadError(full);
    }
    log.error("a lane waits, and hands its groups to other nodes: {}", full.getMessage());
    waiters.incrementAndGet();
    waiter.beginsWait(Shortage.DISK);
    while (!hasRoom(unreportedBytes, fileBytes)) {
      if (isStopping || !files.pause()) {
        throw files.stop(full);
      }
    }
    waiters.decrementAndGet();
    waiter.endsWait();
    log.info("the lane goes on: {} has space again", files.describe());
  }

  /** Whether some lane waits in {@link #awaitRoom}. */
  public boolean hasWaiters() {
    return waiters.get() > 0;
  }

  /** Disk space would not help if hardly anything can go cold. */
  private boolean hasRoom(long unreportedBytes, long fileBytes) {
    TierUsage now = usage;
    return now.hotBytes() + unreportedBytes <= FULL_DISK_MAX * limits.memoryMax()
        || now.movableBytes() + unreportedBytes <= limits.memoryMax() / 16
        || files.hasSpace(
            Math.max(fileBytes, Math.min(now.movableBytes(), now.hotBytes() - limits.memoryMax())));
  }

  /**
   * The disk space that cold files may need without new data. One transaction that removes an
   * element from every page rewrites all cold values, before any old copy can be deleted. That also
   * covers the collection of garbage. A start keeps less in memory than a running node.
   *
   * @param deletedBytes the data that a start would load, and then delete
   */
  public long diskReserve(long deletedBytes) {
    TierUsage now = usage;
    long loadedCold = now.hotBytes() + deletedBytes - (long) (LOADING * limits.hotMax());
    return now.coldBytes() + Math.clamp(loadedCold, 0, now.movableBytes() + deletedBytes);
  }

  @Override
  public boolean isDiskShort() {
    return !files.hasSpareSpace();
  }

  @Override
  public boolean isShort() {
    double fill = fill();
    return fill > SHORT && usage.movableBytes() > 0 && (fill > URGENT || files.hasSpareSpace());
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
    return capacity(usedBytes, usedBytes);
  }

  /**
   * As {@link #capacity(long)}, while moving slots and snapshots have copies of some data. The
   * copies show what the data is like, but they do not count against the limits.
   */
  public long capacity(long settledBytes, long usedBytes) {
    double memory = limits.memoryMax();
    double all = fixedBytes();
    double fixed = settledBytes < usedBytes ? all * settledBytes / usedBytes : all;
    double assumed = fixed < memory ? ASSUMED_PART : 0;
    double factor = (usedBytes + assumed * limits.dataMax()) / (all + assumed * memory);
    return Math.clamp(Math.round(settledBytes + (memory - fixed) * factor), 1, limits.dataMax());
  }
}
