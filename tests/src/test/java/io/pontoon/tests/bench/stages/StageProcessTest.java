package io.pontoon.tests.bench.stages;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.base.HeapBuffers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
final class StageProcessTest {
  @Test
  void everyTrafficRunsWithoutAnErrorAndIsChargedToItsStages(@TempDir Path directory)
      throws IOException {
    try (StageProcess process = new StageProcess(directory, new HeapBuffers())) {
      for (Traffic traffic : Traffic.values()) {
        OneThreadCluster.Costs costs = process.measure(traffic, 2, 60);
        assertTrue(
            costs.routerNanos() > 0 && costs.leaderNanos() > 0 && costs.bytes() > 0,
            traffic + ": " + costs);
      }
    }
  }
}
