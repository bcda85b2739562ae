package io.pontoon.router.locality;

import io.pontoon.common.protocol.ZoneUsage;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.ClusterClient;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the controller how many commands one loop sends to leaders, so that leaders can move to the
 * zone that sends most. Used on the loop's thread only.
 */
@NullMarked
public final class ZoneReporter {
  private static final long PERIOD_NANOS = 5_000_000_000L;

  private final ClusterClient cluster;
  private final String zone;
  private long reportedAt;
  private long reported;
  private boolean isUnanswered;

  /** See {@link ZoneUsage#zone}. */
  public ZoneReporter(ClusterClient cluster, String zone, long now) {
    this.cluster = cluster;
    this.zone = zone;
    this.reportedAt = now;
  }

  /** Call it several times a second, with {@code now} in monotonic nanoseconds. */
  public void onTimer(long now) {
    if (now - reportedAt < PERIOD_NANOS) {
      return;
    }
    int commands = Math.clamp(cluster.sentToLeaders() - reported, 0, Integer.MAX_VALUE);
    reported = cluster.sentToLeaders();
    reportedAt = now;
    // Without a controller reports are dropped, because they would be stale when it returns.
    if (commands > 0 && !isUnanswered && isOfUse(cluster.table().map())) {
      isUnanswered = true;
      cluster
          .admin()
          .askForChange(new ZoneUsage(zone, commands).toReport(), false, _ -> isUnanswered = false);
    }
  }

  private static boolean isOfUse(ClusterMap map) {
    return map.version() >= ClusterVersion.LOAD_ZONE
        && map.nodes().stream().map(NodeInfo::zone).distinct().count() > 1;
  }
}
