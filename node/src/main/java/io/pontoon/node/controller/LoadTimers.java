package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how long overloads have lasted, and how long no slot has moved. A slot that moves
 * changes the groups' loads, so it restarts all timers. Used on the controller's thread.
 */
@NullMarked
final class LoadTimers {
  private static final long MILLI = 1_000_000;

  private final TreeMap<Integer, Long> overloadedSince = new TreeMap<>();
  private boolean atRest;
  private long restSince;
  private long slotsEpoch;
  private long now;

  void tick(ClusterMap map, long nanos) {
    now = nanos;
    boolean arrived = map.moves().isEmpty() && map.slots().equals(map.ring().targets());
    if (!arrived || !atRest || map.slotsEpoch() != slotsEpoch) {
      overloadedSince.clear();
      restSince = now;
    }
    atRest = arrived;
    slotsEpoch = map.slotsEpoch();
  }

  /** Takes the groups that the latest plan has found in an overload. */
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
