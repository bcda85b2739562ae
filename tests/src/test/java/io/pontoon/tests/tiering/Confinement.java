package io.pontoon.tests.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.bench.harness.ControlGroup;
import io.pontoon.tests.harness.Processes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A memory limit for one process at a time, as a container has it. The process's anonymous memory
 * is sampled, which is the only check where no control group can be created.
 */
@NullMarked
final class Confinement implements AutoCloseable {
  private static final long SAMPLE_NANOS = 100_000_000;

  /** ZGC's heap is shared memory. */
  private static final Pattern ANONYMOUS = Pattern.compile("Rss(?:Anon|Shmem):\\s*(\\d+) kB");

  private final String name;
  private final int limitMegabytes;
  private final int heapMegabytes;
  private final int anonymousMegabytes;
  private final @Nullable ControlGroup group;
  private final AtomicLong peakBytes = new AtomicLong();
  private volatile @Nullable Path pidFile;
  private volatile boolean isClosed;

  Confinement(String name, int limitMegabytes, int heapMegabytes, int anonymousMegabytes)
      throws IOException {
    this.anonymousMegabytes = anonymousMegabytes;
    this.name = name;
    this.limitMegabytes = limitMegabytes;
    this.heapMegabytes = heapMegabytes;
    this.group =
        ControlGroup.reasonToSkip().isEmpty()
            ? new ControlGroup((long) limitMegabytes << 20)
            : null;
    Thread.ofPlatform().daemon().start(this::sample);
  }

  /** A command line that runs the launcher's {@code command} within the limit. */
  List<String> command(List<String> command) {
    String script = "PONTOON_JAVA_OPTS=\"$PONTOON_JAVA_OPTS $0\" exec \"$@\"";
    String options = "-Xmx" + heapMegabytes + "m -Dpontoon.memory.mb=" + limitMegabytes;
    List<String> line = new ArrayList<>(List.of("sh", "-c", script, options));
    line.addAll(command);
    return group == null ? line : group.command(line);
  }

  /** Samples the process whose ID this file holds at the time. */
  void watch(Path file) {
    pidFile = file;
  }

  private void sample() {
    while (!isClosed) {
      try {
        Path file = pidFile;
        String pid = file == null ? "" : Processes.read(file).strip();
        long kilobytes =
            ANONYMOUS
                .matcher(Processes.read(Path.of("/proc/" + pid + "/status")))
                .results()
                .mapToLong(field -> Long.parseLong(field.group(1)))
                .sum();
        peakBytes.accumulateAndGet(kilobytes << 10, Math::max);
      } catch (UncheckedIOException ended) {
        // The process has ended during the read.
      }
      LockSupport.parkNanos(SAMPLE_NANOS);
    }
  }

  /** Checks the most anonymous memory since the last check, and returns it as text. */
  String check() throws IOException {
    long peak = peakBytes.getAndSet(0) >> 20;
    assertEquals(0, group == null ? 0 : group.oomKills(), name + " was killed for its memory");
    assertTrue(peak <= anonymousMegabytes, name + " had " + peak + " MB of anonymous memory");
    return name + " " + peak + " MB";
  }

  @Override
  public void close() {
    isClosed = true;
    if (group != null) {
      group.close();
    }
  }
}
