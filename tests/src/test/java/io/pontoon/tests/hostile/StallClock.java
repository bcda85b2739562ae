package io.pontoon.tests.hostile;

import io.pontoon.common.env.Clock;
import io.pontoon.tests.harness.Processes;
import java.io.File;
import java.io.UncheckedIOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how long a server keeps a client waiting. It leaves out what a busy machine adds: the
 * time for which either side's threads wait for a processor, and this JVM's garbage collections.
 */
@NullMarked
final class StallClock {
  private final long server;
  private final Map<String, Long> excusedBefore;
  private final long start;

  StallClock(long server) {
    this.server = server;
    this.excusedBefore = excused();
    this.start = Clock.system().monotonicNanos();
  }

  long stalledNanos() {
    long stalled = Clock.system().monotonicNanos() - start;
    for (Map.Entry<String, Long> now : excused().entrySet()) {
      stalled -= Math.max(0, now.getValue() - excusedBefore.getOrDefault(now.getKey(), 0L));
    }
    return stalled;
  }

  private Map<String, Long> excused() {
    Map<String, Long> nanos = new HashMap<>();
    for (long pid : new long[] {server, ProcessHandle.current().pid()}) {
      File[] threads = new File("/proc/" + pid + "/task").listFiles();
      for (File thread : threads == null ? new File[0] : threads) {
        nanos.put(thread.getPath(), runQueueNanos(thread.toPath()));
      }
    }
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      nanos.put(collector.getName(), collector.getCollectionTime() * 1_000_000);
    }
    return nanos;
  }

  private static long runQueueNanos(Path thread) {
    try {
      String[] fields = Processes.read(thread.resolve("schedstat")).split(" ", -1);
      return fields.length > 1 ? Long.parseLong(fields[1]) : 0;
    } catch (UncheckedIOException ended) {
      return 0;
    }
  }
}
