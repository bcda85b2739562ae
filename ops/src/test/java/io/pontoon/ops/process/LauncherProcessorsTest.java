package io.pontoon.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code ops/jvm/processors} against fake system files that describe a machine with 64
 * processors.
 */
class LauncherProcessorsTest {
  @TempDir Path root;

  @Test
  void withoutAQuotaTheMachineCounts() throws IOException {
    assertEquals("64 many", processors("node"));
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/cpu.max", "max 100000");
    assertEquals("64 many", processors("node"));
    write("sys/fs/cgroup/cpu.max", "12800000 100000");
    assertEquals("64 many", processors("node"));
  }

  @Test
  void aQuotaIsRoundedUp() throws IOException {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/cpu.max", "50000 100000");
    assertEquals("1 few", processors("node"));
    write("sys/fs/cgroup/cpu.max", "400000 100000");
    assertEquals("4 few", processors("router"));
    assertEquals("4 many", processors("cli"));
    write("sys/fs/cgroup/cpu.max", "410000 100000");
    assertEquals("5 many", processors("router"));
  }

  @Test
  void theLowestQuotaOfAUnitAndItsSlicesCounts() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/pontoon@node.service");
    write("sys/fs/cgroup/system.slice/pontoon@node.service/cpu.max", "800000 100000");
    write("sys/fs/cgroup/system.slice/cpu.max", "100000 50000");
    assertEquals("2 few", processors("node"));
  }

  @Test
  void cgroupV1() throws IOException {
    write("proc/self/cgroup", "6:cpuset:/other\n5:cpu,cpuacct:/unit\n0::/");
    write("sys/fs/cgroup/cpu/unit/cpu.cfs_period_us", "100000");
    write("sys/fs/cgroup/cpu/unit/cpu.cfs_quota_us", "-1");
    assertEquals("64 many", processors("node"));
    write("sys/fs/cgroup/cpu/unit/cpu.cfs_quota_us", "300000");
    assertEquals("3 few", processors("node"));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text + "\n");
  }

  private String processors(String role) throws IOException {
    String script =
        """
        set -euo pipefail
        nproc() { echo 64; }
        . ./jvm/processors
        echo "$(processors "$0") $(has_few_processors "$1" "$0" && echo few || echo many)"
        """;
    Process bash =
        new ProcessBuilder("bash", "-c", script, root.toString(), role)
            .redirectErrorStream(true)
            .start();
    return new String(bash.getInputStream().readAllBytes(), UTF_8).strip();
  }
}
