package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.FsyncPolicy;
import io.pontoon.common.config.choice.Switch;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The files in {@code ops/config} are valid and do what their first lines say. */
class SampleConfigurationsTest {
  private static NodeConfig read(String name) throws StartupException {
    return NodeConfig.read(Sources.root().resolve("ops/config/" + name), Map.of(), Map.of());
  }

  @Test
  void durabilitySyncsEveryWriteAndTrustsNoClock() throws StartupException {
    NodeConfig config = read("durability.yaml");
    assertEquals(FsyncPolicy.ALWAYS, config.get(NodeConfig.WAL_FSYNC));
    assertEquals(Switch.OFF, config.get(NodeConfig.RAFT_LEASE));
    assertEquals(30 * 60_000, config.get(NodeConfig.SNAPSHOT_AFTER_AGE));
  }

  @Test
  void tieringHoldsTenTimesTheMemory() throws StartupException {
    NodeConfig config = read("tiering.yaml");
    assertEquals(50L << 30, config.get(NodeConfig.TIERING_DATA_MAX));
    assertEquals(5L << 30, config.get(NodeConfig.MEMORY_MAX));
  }

  @Test
  void speedDoesNotWaitForTheDisk() throws StartupException {
    NodeConfig config = read("speed.yaml");
    assertEquals(FsyncPolicy.OS, config.get(NodeConfig.WAL_FSYNC));
    assertEquals(Switch.ON, config.get(NodeConfig.RAFT_LEASE));
    assertEquals(128L << 20, config.get(NodeConfig.SNAPSHOT_AFTER_BYTES));
  }
}
