package io.pontoon.common.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SystemMemoryTest {
  @TempDir private Path root;

  private void write(String file, String... lines) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), String.join("\n", lines) + "\n");
  }

  private long free() {
    return new SystemMemory(root).freeBytes();
  }

  @Test
  void anotherSystemHasNoKnownLimit() {
    assertEquals(SystemMemory.UNKNOWN, free());
  }

  @Test
  void swapAndTheCacheOfZfsCountAsFree() throws IOException {
    write("proc/meminfo", "MemFree:  1 kB", "MemAvailable:    10 kB", "SwapFree:  5 kB");
    assertEquals(15 * 1024, free());
    write("proc/spl/kstat/zfs/arcstats", "c_min   4   100", "size   4   700", "data_size  4  9");
    assertEquals(15 * 1024 + 600, free());
  }

  @Test
  void theFullestAncestorDecides() throws IOException {
    write("proc/meminfo", "MemAvailable: 1000 kB");
    write("proc/self/cgroup", "0::/pod/node");
    write("sys/fs/cgroup/pod/node/memory.max", "max");
    write("sys/fs/cgroup/pod/node/memory.stat", "anon 100", "shmem 0");
    write("sys/fs/cgroup/pod/memory.max", "1000");
    write("sys/fs/cgroup/pod/memory.stat", "anon_thp 7", "anon 600", "file 390", "shmem 50");
    SystemMemory memory = new SystemMemory(root);
    assertEquals(350, memory.freeBytes());
    write("sys/fs/cgroup/pod/node/memory.max", "300");
    assertEquals(200, memory.freeBytes());
  }

  @Test
  void aContainerOfCgroupV1SeesItselfAsTheRoot() throws IOException {
    write("proc/self/cgroup", "5:cpu,cpuacct:/docker/1", "4:memory:/docker/1", "0::/");
    write("sys/fs/cgroup/memory/memory.stat", "rss 1", "total_rss 500", "total_shmem 100");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    assertEquals(SystemMemory.UNKNOWN, free());
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1000");
    assertEquals(400, free());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void linuxReportsIt() {
    long free = new SystemMemory(Path.of("/")).freeBytes();
    assertTrue(free > 0 && free < SystemMemory.UNKNOWN, free + " bytes");
  }
}
