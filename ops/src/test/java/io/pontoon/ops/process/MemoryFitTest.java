package io.pontoon.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import org.junit.jupiter.api.Test;

class MemoryFitTest {
  private static final long MB = 1 << 20;

  private static long data(NodeConfig config, int nodes, long memory, long heap)
      throws StartupException {
    return MemoryFit.fit(config, nodes, memory * MB, heap * MB).get(NodeConfig.MEMORY_MAX) / MB;
  }

  @Test
  void dataGetsWhatHeapAndBuffersLeave() throws StartupException {
    NodeConfig open = NodeConfig.defaults();
    assertTrue(data(open, 1, 512, 128) + 2 * 128 < 512);
    assertTrue(data(open, 1, 16_384, 1_024) > 10_000);
    assertEquals(data(open, 1, 16_384, 1_024) / 4, data(open, 4, 16_384, 1_024), 1);
  }

  @Test
  void tieringLeavesHalfForThePageCacheUnlessALimitIsGiven() throws StartupException {
    NodeConfig tiered = NodeConfig.defaults().with(NodeConfig.TIERING_DATA_MAX, 1_000 * MB);
    assertEquals(38, data(tiered, 1, 512, 128));
    assertEquals(140, data(tiered, 1, 1_024, 256));
    assertEquals(200, data(tiered.with(NodeConfig.MEMORY_MAX, 200 * MB), 1, 1_024, 256));
  }

  @Test
  void aLimitThatTheContainerCannotHoldGetsAWarning() {
    assertTrue(MemoryFit.warningOf(2_048 * MB, 512 * MB, 128 * MB).isPresent());
    assertTrue(MemoryFit.warningOf(200 * MB, 512 * MB, 128 * MB).isEmpty());
    assertTrue(MemoryFit.warningOf(2_048 * MB, 0, 128 * MB).isEmpty());
  }

  @Test
  void aMirrorGetsWhatANodeWould() throws StartupException {
    assertEquals(76, MemoryFit.ofMirror(0, 512 * MB, 128 * MB) / MB);
    assertEquals(716, MemoryFit.ofMirror(0, 1L << 40, 64L << 30) >> 30);
    assertEquals(7, MemoryFit.ofMirror(7, 64 * MB, 32 * MB));
    assertThrows(StartupException.class, () -> MemoryFit.ofMirror(0, 256 * MB, 64 * MB));
  }

  @Test
  void aToolGetsWhatANodeWouldButIsNeverRefused() {
    assertEquals(76, MemoryFit.ofTool(512 * MB, 128 * MB) / MB);
    assertEquals(16, MemoryFit.ofTool(256 * MB, 64 * MB) / MB);
  }

  @Test
  void whatTheUserSaysCounts() throws StartupException {
    assertEquals(7, data(NodeConfig.defaults().with(NodeConfig.MEMORY_MAX, 7 * MB), 1, 64, 32));
  }

  @Test
  void tooLittleIsRefusedWithTheRemedy() {
    StartupException refused =
        assertThrows(StartupException.class, () -> data(NodeConfig.defaults(), 1, 256, 64));
    assertTrue(refused.getMessage().contains("512 MB"), refused.getMessage());
  }
}
