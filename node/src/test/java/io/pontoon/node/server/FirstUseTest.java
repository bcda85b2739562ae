package io.pontoon.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.config.NodeConfig;
import org.junit.jupiter.api.Test;

final class FirstUseTest {
  @Test
  void theScriptReachesLuaAndTheStore() {
    assertEquals(1, FirstUse.run(NodeConfig.defaults()));
  }
}
