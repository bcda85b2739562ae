package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.SlotOwners;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long each group has been overloaded, and how long ago the last slot moved. A slot
 * move changes the groups' loads, so it restarts all timers. Moves that are caused by pins restart
 * the timers only at intervals, because an application that keeps creating queues would otherwise
 * prevent every split and all balancing. Used on the controller's thread.
 */
@NullMarked
final class LoadTimers {
  private static final long MILLI = 1_000_000;

  /** Pins restart the timers at most once per this many load-balancing delays. */
  private static final int PIN_INTERVAL = 8;

  private final TreeMap<Integer, Long> overloadedSince = new TreeMap<>();
  private final long pinIntervalNanos;
  private @Nullable SlotOwners wanted;
  private boolean atRest;
  private long restSince;
  private long ignorePinsUntil = Long.MIN_VALUE;
  private long slotsEpoch;
  private long now;

  LoadTimers(long afterMillis) {
    pinIntervalNanos = PIN_INTERVAL * afterMillis * MILLI;
  }

  void tick(ClusterMap map, long nanos) {
    now = nanos;
    boolean arrived = map.moves().isEmpty() && map.slots().equals(map.ring().targets());
    atRest &= map.ring().wanted().equals(wanted);
    if (atRest && (!arrived || map.slotsEpoch() != slotsEpoch) && now >= ignorePinsUntil) {
      ignorePinsUntil = now + pinIntervalNanos;
      atRest = false;
    }
    if (!atRest) {
      clear();
      atRest = arrived;
    }
    wanted = map.ring().wanted();
    slotsEpoch = map.slotsEpoch();
  }

  /** Records the groups that the latest plan found to be overloaded. */
  void overloaded(List<Integer> groups) {
    overloadedSince.keySet().retainAll(new TreeSet<>(groups));
    groups.forEach(group -> overloadedSince.putIfAbsent(group, now));
  }

  /** Restarts all timers. */
  void clear() {
    atRest = false;
    restSince = now;
    overloadedSince.clear();
  }

  long overloadMillis(int group) {
    return (now - overloadedSince.getOrDefault(group, now)) / MILLI;
  }

  long restMillis() {
    return (now - restSince) / MILLI;
  }
}
