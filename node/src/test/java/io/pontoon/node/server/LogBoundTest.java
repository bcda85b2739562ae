package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.config.NodeConfig;
import org.junit.jupiter.api.Test;

final class LogBoundTest {
  private static final long GIB = 1L << 30;
  private static final NodeConfig DEFAULTS = NodeConfig.defaults();

  @Test
  void followsTheData() {
    assertEquals(GIB, NodeSettings.logBytesMax(DEFAULTS, 1 << 20, 1_000 * GIB));
    assertEquals(60 * GIB, NodeSettings.logBytesMax(DEFAULTS, 30 * GIB, 1_000 * GIB));
  }

  @Test
  void leavesRoomForTheSnapshots() {
    assertEquals(15 * GIB, NodeSettings.logBytesMax(DEFAULTS, 30 * GIB, 30 * GIB));
    assertEquals(GIB, NodeSettings.logBytesMax(DEFAULTS, 30 * GIB, -GIB));
  }

  @Test
  void anExplicitBoundIsKept() {
    NodeConfig config = DEFAULTS.with(NodeConfig.WAL_BYTES_MAX, 16L << 20);

    assertEquals(16L << 20, NodeSettings.logBytesMax(config, 30 * GIB, 1_000 * GIB));
  }
}
