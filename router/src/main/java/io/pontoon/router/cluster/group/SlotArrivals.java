package io.pontoon.router.cluster.group;

/**
 * The log index from which on a group's replicas have the slots that moved to it.
 *
 * <p>A slot may leave a group, change elsewhere and come back. A replica that lags behind would
 * then still return its old values. So after a slot has arrived, a read at any replica needs a log
 * index that was reached after the arrival; every reply that a leader has confirmed tells one.
 */
final class SlotArrivals {
  /** Epoch of the first map, in which no slot has moved yet. */
  private static final long FIRST_EPOCH = 1;

  private long since;
  private long toldEpoch;
  private long floor;

  SlotArrivals(long slotsEpoch) {
    this.since = slotsEpoch;
  }

  /** A slot moved to this group with the map of this epoch. */
  void came(long epoch) {
    since = epoch;
  }

  /** A leader served or confirmed a command that was sent by the map of {@code epoch}. */
  void told(long epoch, long index) {
    // Keep the first such index: a later one would exclude replicas needlessly.
    if (epoch >= since && toldEpoch < since) {
      toldEpoch = epoch;
      floor = index;
    }
  }

  /** Whether {@link #floor} is valid. */
  boolean isKnown() {
    return since <= FIRST_EPOCH || toldEpoch >= since;
  }

  /** Lowest index at which a replica has all arrived slots; 0 when none ever arrived. */
  long floor() {
    return since <= FIRST_EPOCH ? 0 : floor;
  }
}
