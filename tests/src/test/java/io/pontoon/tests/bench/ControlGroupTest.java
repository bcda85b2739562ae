package io.pontoon.tests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.bench.harness.ControlGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ControlGroupTest {
  private static final long LIMIT = 16 << 20;

  @BeforeEach
  void requireControlGroups() {
    ControlGroup.reasonToSkip().ifPresent(Assumptions::abort);
  }

  @Test
  void aProcessAboveTheLimitIsKilledAndCounted() throws Exception {
    try (ControlGroup group = new ControlGroup(LIMIT)) {
      assertEquals(0, fillBuffer(group, LIMIT / 4));
      assertEquals(0, group.oomKills());
      assertTrue(group.peakBytes() >= LIMIT / 4);

      assertNotEquals(0, fillBuffer(group, 2 * LIMIT));
      assertEquals(1, group.oomKills());
    }
  }

  @Test
  void closingReleasesARunningProcess() throws Exception {
    Process process = new ProcessBuilder("cat").start();
    Path groups = Path.of("/proc/" + process.pid() + "/cgroup");
    try {
      try (ControlGroup group = new ControlGroup(LIMIT)) {
        group.add(process.pid());
        assertTrue(Files.readString(groups).contains("/pontoon-"));
      }
      assertFalse(Files.readString(groups).contains("/pontoon-"));
    } finally {
      process.destroy();
    }
  }

  private static int fillBuffer(ControlGroup group, long bytes) throws Exception {
    List<String> dd = List.of("dd", "if=/dev/zero", "of=/dev/null", "count=1", "bs=" + bytes);
    return new ProcessBuilder(group.command(dd)).start().waitFor();
  }
}
