package io.pontoon.node.placement;

import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import org.jspecify.annotations.NullMarked;

/** The options of {@code CONFIG SET} that placement follows. */
@NullMarked
public final class PlacementOptions {
  /** Whether the controller adds, splits and merges groups. */
  public static final String AUTO_SHARDS = "auto-shards";

  /** The zone that should hold the leaders; empty for no preference. */
  public static final String LEADER_ZONE = "leader-zone";

  /** The minimum number of groups that {@link #AUTO_SHARDS} keeps. */
  public static final String MIN_SHARDS = "min-shards";

  private PlacementOptions() {}

  /** Whether {@code FAILOVER} or {@code leader-zone} asks for this node as the group's leader. */
  public static boolean isChosenLeader(ClusterMap map, int node, GroupInfo group) {
    NodeInfo info = map.node(node);
    String zone = map.settings().text(LEADER_ZONE);
    return (info != null && !zone.isEmpty() && zone.equals(info.zone()))
        || (map.ring().manualLeaders().contains(group.id())
            && group.replicas().getFirst().node() == node);
  }

  /** The {@code leader-zone}, or else the zone that sends most commands; empty for neither. */
  static String preferredZone(ClusterMap map) {
    String chosen = map.settings().text(LEADER_ZONE);
    return chosen.isEmpty() ? map.settings().loadZone() : chosen;
  }

  public static boolean hasAutoShards(ClusterMap map) {
    return map.settings().text(AUTO_SHARDS).equals("yes");
  }
}
