package io.pontoon.node.placement;

import io.pontoon.common.topology.ClusterMap;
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

  public static boolean hasAutoShards(ClusterMap map) {
    return map.settings().text(AUTO_SHARDS).equals("yes");
  }
}
