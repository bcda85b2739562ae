package io.pontoon.router.cluster;

import io.pontoon.common.env.Clock;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.router.cluster.group.RouteTable;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The map by which one event loop routes, and the requests that keep it up to date. */
@NullMarked
final class RoutingMap {
  private static final Logger log = LoggerFactory.getLogger(ClusterClient.class);
  private static final long PAUSE_NANOS = 100_000_000L;
  private static final long AGE_NANOS = 5_000_000_000L;
  private static final int FIRST_SOURCES = 3;

  private final NodeLinks nodes;
  private final Clock clock;
  private @Nullable RouteTable table;
  private long askedAt;

  RoutingMap(NodeLinks nodes, Clock clock) {
    this.nodes = nodes;
    this.clock = clock;
    this.askedAt = clock.monotonicNanos();
  }

  @Nullable RouteTable table() {
    return table;
  }

  /** May be called only when there is a map. */
  ClusterMap map() {
    return Objects.requireNonNull(table).map();
  }

  /** Adopts a newer map and returns its routes. */
  RouteTable replace(ClusterMap map) {
    if (table == null || !table.map().groups().equals(map.groups())) {
      log.info(
          "map of epoch {}: {} groups on {} nodes",
          map.epoch(),
          map.groups().size(),
          map.nodes().size());
    }
    table = table == null ? new RouteTable(map) : table.next(map);
    return table;
  }

  void onAnnounced(long node, long epoch) {
    NodeLink knows = node <= Integer.MAX_VALUE ? nodes.find((int) node) : null;
    if (knows != null && (table == null || epoch > table.epoch())) {
      knows.askForMap();
    }
  }

  void onNodeUp(NodeLink node) {
    // While the router has no map, each node would answer with a complete map, so only the first
    // few nodes that connect are asked.
    if (table != null || nodes.up() <= FIRST_SOURCES) {
      node.askForMap();
    }
  }

  void onTimer(long now) {
    askAfter(table == null ? PAUSE_NANOS : AGE_NANOS, now);
  }

  void onStale() {
    askAfter(PAUSE_NANOS, clock.monotonicNanos());
  }

  private void askAfter(long pause, long now) {
    if (now - askedAt > pause) {
      askedAt = clock.monotonicNanos();
      nodes.askForMap();
    }
  }
}
