package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.Setting;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Picks new random settings for a node each time it starts, as in a rolling change of
 * configuration. Every numeric setting that is not listed here gets a value between the world's
 * value and twice that.
 */
@NullMarked
final class SeparateSettings {
  /** The name prefixes of the settings that keep the world's value. */
  private static final List<String> SHARED =
      List.of(
          // These identify the node, or must be equal on all founding nodes.
          "node.id",
          "node.port",
          "client.port",
          "metrics.port",
          "cluster.",
          "ring.",
          // These are set by a fault, or a checker's bound is derived from them.
          "expiry.",
          "lanes",
          "preset",
          "memory.max",
          "tiering.",
          "placement.",
          "rebalance.",
          "raft.lease-drift");

  /**
   * The Raft timers. They are scaled by the same factor, because a node refuses some ratios between
   * them.
   */
  private static final List<Setting<?>> TIMERS =
      List.of(NodeConfig.RAFT_TICK, NodeConfig.RAFT_HEARTBEAT, NodeConfig.RAFT_ELECTION_TIMEOUT);

  private SeparateSettings() {}

  static NodeConfig draw(NodeConfig world, SimRandom random) {
    int version = world.get(NodeConfig.CLUSTER_VERSION);
    boolean logsSessionLimits = version == 0 || version >= ClusterVersion.LOGGED_SESSION_LIMITS;
    double ofTimers = 1 + random.unit();
    NodeConfig own = world;
    for (Setting<?> setting : NodeConfig.SCHEMA.settings()) {
      if (SHARED.stream().noneMatch(setting.name()::startsWith)
          && (logsSessionLimits || !setting.name().startsWith("session."))) {
        own = scaled(own, setting, TIMERS.contains(setting) ? ofTimers : 1 + random.unit());
      }
    }
    return own;
  }

  @SuppressWarnings("unchecked") // The new value has the class of the old one.
  private static <T> NodeConfig scaled(NodeConfig config, Setting<T> setting, double factor) {
    if (!(config.get(setting) instanceof Number old) || old.longValue() <= 0) {
      return config;
    }
    long max = Math.max(old.longValue(), setting.kind().syntax().max());
    long value = Math.min(max, (long) (old.longValue() * factor));
    return switch (old) {
      case Integer _ -> config.with(setting, (T) Integer.valueOf((int) value));
      case Long _ -> config.with(setting, (T) Long.valueOf(value));
      default -> config;
    };
  }
}
