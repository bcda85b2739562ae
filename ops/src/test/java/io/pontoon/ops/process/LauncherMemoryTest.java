package io.pontoon.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ops/jvm/memory} against fake system files that describe a machine with 32 GB. */
class LauncherMemoryTest {
  private static final String GIGABYTE = Long.toString(1L << 30);
  private static final String LIMITED = "-Xmx256m -Dpontoon.memory.mb=1024";

  @TempDir Path root;

  @BeforeEach
  void machine() throws IOException {
    write("proc/meminfo", "MemTotal:       33554432 kB");
  }

  @Test
  void withoutALimitTheMachineCounts() throws IOException {
    assertEquals("-Xmx2048m", options());
    write("proc/self/cgroup", "0::/user.slice");
    write("sys/fs/cgroup/user.slice/memory.max", "max");
    assertEquals("-Xmx2048m", options());
  }

  @Test
  void aContainerHasItsLimitAtTheRoot() throws IOException {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/memory.max", GIGABYTE);
    assertEquals(LIMITED, options());
  }

  @Test
  void theLowestLimitOfASystemdUnitAndItsSlicesCounts() throws IOException {
    String slice = "/system.slice/system-pontoon.slice";
    write("proc/self/cgroup", "0::" + slice + "/pontoon@node.service");
    write("sys/fs/cgroup" + slice + "/pontoon@node.service/memory.max", GIGABYTE);
    assertEquals(LIMITED, options());
    write("sys/fs/cgroup" + slice + "/memory.max", Long.toString(1L << 29));
    assertEquals("-Xmx128m -Dpontoon.memory.mb=512", options());
  }

  @Test
  void cgroupV1() throws IOException {
    write("proc/self/cgroup", "5:cpu,cpuacct:/other\n4:memory:/unit\n0::/");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    assertEquals("-Xmx2048m", options());
    write("sys/fs/cgroup/memory/unit/memory.limit_in_bytes", GIGABYTE);
    assertEquals(LIMITED, options());
  }

  @Test
  void nodesOfALocalClusterShareTheMachine() {
    assertEquals(3, MemoryFit.localNodes(Map.of(MemoryFit.LOCAL_NODES, "3")));
    assertEquals(1, MemoryFit.localNodes(Map.of(MemoryFit.LOCAL_NODES, "0")));
    assertEquals(1, MemoryFit.localNodes(Map.of()));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text + "\n");
  }

  private String options() throws IOException {
    String script = "set -euo pipefail; . ./jvm/memory; heap node \"$0\"";
    Process bash =
        new ProcessBuilder("bash", "-c", script, root.toString()).redirectErrorStream(true).start();
    return new String(bash.getInputStream().readAllBytes(), UTF_8).strip();
  }
}
