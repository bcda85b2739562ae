package io.pontoon.common.metrics;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/** What the whole process takes. */
public final class ProcessMemory {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final String RESIDENT = "VmRSS:";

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
    if (!Files.exists(STATUS)) {
      return 0;
    }
    try {
      for (String line : Files.readAllLines(STATUS)) {
        if (line.startsWith(RESIDENT)) {
          return Long.parseLong(line.substring(RESIDENT.length()).replace("kB", "").strip()) * 1024;
        }
      }
      return 0;
    } catch (IOException e) {
      return 0;
    }
  }
}
