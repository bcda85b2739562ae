package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;

/** How far slots have come on their way to where the ring wants them. One thread's. */
final class RebalanceProgress {
  /** A rate is taken over so long at the least. */
  private static final long WINDOW_NANOS = 2_000_000_000L;

  private static final int UNKNOWN = -1;
  private static final long NEVER = Long.MIN_VALUE;

  private long moved;
  private long bytes;
  private long keys;
  private long windowAt = NEVER;
  private long windowMoved;
  private long windowBytes;
  private double slotsPerSecond;
  private double bytesPerSecond;
  private ClusterMap counted;
  private int left;

  /** A slot has arrived, for which so many bytes were sent. */
  void arrived(long sentBytes, int slotKeys) {
    keys += slotKeys;
    moved++;
    bytes += sentBytes;
  }

  void tick(long now) {
    if (windowAt == NEVER) {
      windowAt = now;
    }
    if (now - windowAt < WINDOW_NANOS) {
      return;
    }
    double seconds = (now - windowAt) / 1e9;
    slotsPerSecond = (moved - windowMoved) / seconds;
    bytesPerSecond = (bytes - windowBytes) / seconds;
    windowAt = now;
    windowMoved = moved;
    windowBytes = bytes;
  }

  /** Slots that are not where the ring wants them. */
  private int left(ClusterMap map) {
    if (counted == map) {
      return left;
    }
    counted = map;
    left = map.slots().differentFrom(map.ring().targets()).length;
    return left;
  }

  /** {@link #text} and the totals of {@code MIGRATE STATUS}. A move is retried, and never fails. */
  String migrations(ClusterMap map) {
    return text(map)
        + "\ntotal_migrations:"
        + started(map)
        + "\nsuccessful:"
        + moved
        + "\nfailed:0\nkeys_migrated:"
        + keys;
  }

  /** Lines of {@code key:value}, of what this leader has seen since it leads. */
  String text(ClusterMap map) {
    int waiting = left(map);
    long eta = slotsPerSecond > 0 ? Math.round(waiting / slotsPerSecond) : UNKNOWN;
    String state = waiting == 0 ? "balanced" : map.ring().rebalancing() ? "running" : "paused";
    return "state:"
        + state
        + "\nslots_moved:"
        + moved
        + "\nslots_left:"
        + waiting
        + "\nslots_in_motion:"
        + map.moves().size()
        + "\nslots_per_second:"
        + Math.round(slotsPerSecond)
        + "\nbytes_moved:"
        + bytes
        + "\nbytes_per_second:"
        + Math.round(bytesPerSecond)
        + "\neta_seconds:"
        + (waiting == 0 ? 0 : eta)
        + "\nmigrations_started:"
        + started(map)
        + "\nstatus:"
        + state;
  }

  private long started(ClusterMap map) {
    return moved + map.moves().size();
  }
}
