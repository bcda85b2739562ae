package io.pontoon.node.store.cold;

import org.jspecify.annotations.NullMarked;

/**
 * How the data of one keyspace, or of a whole node, is divided between memory and files.
 *
 * @param hotBytes all that is in memory, including stubs and indexes
 * @param fixedBytes the part of it that cannot go cold, without the copies that snapshots hold
 * @param movableBytes the part of it that can go cold
 * @param savedBytes how much more memory the data would take without tiering
 * @param coldValues the number of values and pages in files
 * @param coldBytes their total length
 * @param collectableBytes the disk space that a sweep would free, if that is worth a sweep
 */
@NullMarked
public record TierUsage(
    long hotBytes,
    long fixedBytes,
    long movableBytes,
    long savedBytes,
    long coldValues,
    long coldBytes,
    long collectableBytes) {
  public static final TierUsage NONE = new TierUsage(0, 0, 0, 0, 0, 0, 0);

  /** This sum after one of its terms has changed. */
  public TierUsage replace(TierUsage before, TierUsage after) {
    return new TierUsage(
        hotBytes + after.hotBytes - before.hotBytes,
        fixedBytes + after.fixedBytes - before.fixedBytes,
        movableBytes + after.movableBytes - before.movableBytes,
        savedBytes + after.savedBytes - before.savedBytes,
        coldValues + after.coldValues - before.coldValues,
        coldBytes + after.coldBytes - before.coldBytes,
        collectableBytes + after.collectableBytes - before.collectableBytes);
  }
}
