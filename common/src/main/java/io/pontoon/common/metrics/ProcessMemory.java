package io.pontoon.common.metrics;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What the whole process takes. */
public final class ProcessMemory {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final String RESIDENT = "VmRSS:";
  private static final String RESIDENT_FILES = "RssFile:";

  /** Set by the launcher if a cgroup allows less than the machine has. */
  private static final String CGROUP_LIMIT = "pontoon.memory.mb";

  private ProcessMemory() {}

  /** Registers heap and resident memory; the latter is 0 where the system does not tell it. */
  public static void measure(Metrics process) {
    process.gauge(MetricName.HEAP_BYTES, ProcessMemory::heapBytes);
    process.gauge(MetricName.RESIDENT_BYTES, ProcessMemory::residentBytes);
  }

  /** Memory of the machine, or the limit of the process's cgroup; 0 if neither is known. */
  public static long machineBytes() {
    long limitMegabytes = Long.getLong(CGROUP_LIMIT, 0);
    if (limitMegabytes > 0) {
      return limitMegabytes << 20;
    }
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getTotalMemorySize()
        : 0;
  }

  /** Tells this process from others. Containers have equal PIDs, so its start counts too. */
  public static long processId() {
    return ProcessHandle.current().pid() << 42
        ^ ManagementFactory.getRuntimeMXBean().getStartTime();
  }

  public static long heapBytes() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  /** 0 where the system does not tell it. */
  public static long residentBytes() {
    return bytes(status(), RESIDENT);
  }

  /**
   * The resident memory without the cached pages of mapped files, which the kernel can drop at any
   * time. Shared memory counts, because ZGC maps the heap that way. 0 if it is not known.
   */
  public static long anonymousBytes() {
    List<String> status = status();
    return bytes(status, RESIDENT) - bytes(status, RESIDENT_FILES);
  }

  private static List<String> status() {
    try {
      return Files.exists(STATUS) ? Files.readAllLines(STATUS) : List.of();
    } catch (IOException e) {
      return List.of();
    }
  }

  private static long bytes(List<String> status, String field) {
    for (String line : status) {
      if (line.startsWith(field)) {
        return Long.parseLong(line.substring(field.length()).replace("kB", "").strip()) * 1024;
      }
    }
    return 0;
  }
}
