package io.pontoon.node.controller;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.NodeInfo;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the repair of zones whose nodes are all dead. Such an outage usually ends with the disks
 * intact, and a rebuild would copy a large part of the data twice. A zone of one node is treated as
 * a node. Used on the controller's thread.
 */
@NullMarked
final class SilentZones {
  private static final Logger log = LoggerFactory.getLogger(SilentZones.class);
  private static final long MILLI = 1_000_000;
  private static final int DEFAULT_FACTOR = 10;

  private final long nodeNanos;
  private final long zoneNanos;
  private final TreeMap<String, Long> silentSince = new TreeMap<>();

  /** A {@code zoneMillis} of 0 selects the default, which is a multiple of {@code nodeMillis}. */
  SilentZones(long nodeMillis, long zoneMillis) {
    nodeNanos = nodeMillis * MILLI;
    zoneNanos = zoneMillis == 0 ? DEFAULT_FACTOR * nodeNanos : zoneMillis * MILLI;
  }

  /**
   * Delays the repair of the nodes in zones that are entirely down, by restarting their timers in
   * {@code deadSince}. When the zone returns, a node that is slow to restart still has the full
   * {@code placement.dead-after} before it is replaced.
   */
  void postpone(ClusterMap map, Map<Integer, Long> deadSince, long now) {
    Set<String> silent = deadSince.isEmpty() ? Set.of() : silent(map, deadSince.keySet());
    silentSince.keySet().retainAll(silent);
    for (String zone : silent) {
      if (silentSince.putIfAbsent(zone, now) == null) {
        log.warn(
            "all nodes of zone {} are dead: their replicas are rebuilt elsewhere if that lasts for"
                + " {} s",
            zone,
            Math.max(nodeNanos, zoneNanos) / MILLI / 1_000);
      }
    }
    for (NodeInfo node : map.nodes()) {
      Long since = silentSince.get(node.zone());
      if (since != null && node.isActive() && now - since < zoneNanos - nodeNanos) {
        deadSince.computeIfPresent(node.id(), (_, dead) -> now - dead > nodeNanos ? dead : now);
      }
    }
  }

  private static Set<String> silent(ClusterMap map, Set<Integer> dead) {
    Set<String> seen = new TreeSet<>();
    Set<String> silent = new TreeSet<>();
    Set<String> heard = new TreeSet<>();
    for (NodeInfo node : map.nodes()) {
      if (!dead.contains(node.id())) {
        heard.add(node.zone());
      } else if (node.isActive() && !seen.add(node.zone())) {
        silent.add(node.zone());
      }
    }
    silent.removeAll(heard);
    return silent;
  }

  void clear() {
    silentSince.clear();
  }

  int count() {
    return silentSince.size();
  }
}
