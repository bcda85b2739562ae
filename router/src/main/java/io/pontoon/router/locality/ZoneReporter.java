package io.pontoon.router.locality;

import io.pontoon.common.protocol.ZoneUsage;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.ClusterClient;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the controller how many commands one loop sends to leaders, so that leaders can move to the
 * zone that sends most. Used on the loop's thread only.
 */
@NullMarked
public final class ZoneReporter {
  private static final long PERIOD_NANOS = 5_000_000_000L;

  private final ClusterClient cluster;
  private final LongSupplier clientCommands;
  private final String zone;
  private long reportedAt;
  private long sentBefore;
  private long calledBefore;
  private boolean isUnanswered;

  /** {@code clientCommands} counts the loop's calls. For the zone, see {@link ZoneUsage#zone}. */
  public ZoneReporter(ClusterClient cluster, LongSupplier clientCommands, String zone, long now) {
    this.cluster = cluster;
    this.clientCommands = clientCommands;
    this.zone = zone;
    this.reportedAt = now;
  }

  /** Call it several times a second, with {@code now} in monotonic nanoseconds. */
  public void onTimer(long now) {
    if (now - reportedAt < PERIOD_NANOS) {
      return;
    }
    long sent = cluster.sentToLeaders() - sentBefore;
    long called = clientCommands.getAsLong() - calledBefore;
    // An idle loop also sends reads, to renew its leases on scripts, but no client waits for them.
    int commands = Math.clamp(Math.min(sent, called), 0, Integer.MAX_VALUE);
    sentBefore += sent;
    calledBefore += called;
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
