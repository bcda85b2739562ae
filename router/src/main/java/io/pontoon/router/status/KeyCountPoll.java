package io.pontoon.router.status;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Requests the nodes' totals regularly, so that INFO has recent figures during an outage even if no
 * client has sent it before. Used on the router's first loop.
 */
@NullMarked
public final class KeyCountPoll {
  private static final long INTERVAL_MILLIS_MIN = 2_000;

  /** Polling is slower in a large cluster, so that its cost stays constant. */
  private static final long MILLIS_PER_NODE = 200;

  private final Statistics statistics;
  private long dueAt;

  public KeyCountPoll(Statistics statistics, long now) {
    this.statistics = statistics;
    this.dueAt = now;
  }

  public void pollIfDue(ClusterClient cluster, long now) {
    ClusterMap map = cluster.table() == null ? null : cluster.table().map();
    if (map == null || map.version() < ClusterVersion.GROUP_TOTALS || now - dueAt < 0) {
      return;
    }
    long millis = Math.max(INTERVAL_MILLIS_MIN, MILLIS_PER_NODE * map.nodes().size());
    dueAt = now + TimeUnit.MILLISECONDS.toNanos(millis);
    cluster
        .admin()
        .askTotals(status -> {
          status.nodes().forEach(statistics.history::latest);
          long[] keys = status.keys();
          if (keys != null) {
            statistics.lastKeyCount.record(keys, now);
          }
        });
  }
}
