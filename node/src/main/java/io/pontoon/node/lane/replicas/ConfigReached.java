package io.pontoon.node.lane.replicas;

import io.pontoon.common.protocol.Frame;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.raft.config.GroupConfig;

/**
 * A group has come to a configuration, for the meta group to know. Body of {@link
 * Frame#CONFIG_REACHED}.
 *
 * @param config as {@link GroupConfig} encodes it
 */
public record ConfigReached(int group, byte[] config) {
  /**
   * @throws IllegalArgumentException when the configuration is none
   */
  public MapChange change() {
    return new MapChange.ConfigReached(group, GroupConfig.decode(config));
  }
}
