package io.pontoon.tests.bench.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/**
 * A Linux control group, v1 or v2, that limits the memory of its processes, page cache included.
 * Linux charges a page to the group that first touches it, so a process must join before it holds
 * or writes data. The group is removed when it is closed, or when the JVM exits.
 */
@NullMarked
public final class ControlGroup implements AutoCloseable {
  private static final Path MOUNT = Path.of("/sys/fs/cgroup");
  private static final String PROCESSES = "cgroup.procs";
  private static final int REMOVAL_TRIES = 100;
  private static final AtomicInteger CREATED = new AtomicInteger();

  /** The group of this JVM. */
  private final Path own;

  private final Path directory;
  private final boolean isV1;

  /** Creates an empty group, in which the processes cannot swap. */
  public ControlGroup(long limitBytes) throws IOException {
    own = ownDirectory();
    isV1 = Files.exists(own.resolve("memory.limit_in_bytes"));
    // In v2, only the root may have both processes and children with limits.
    Path parent = isV1 || own.equals(MOUNT) ? own : own.resolve("..").normalize();
    String name = "pontoon-" + ProcessHandle.current().pid() + "-" + CREATED.incrementAndGet();
    directory = Files.createDirectory(parent.resolve(name));
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    limit(limitBytes);
    Path swap = directory.resolve(isV1 ? "memory.swappiness" : "memory.swap.max");
    if (Files.exists(swap)) {
      Files.writeString(swap, "0");
    }
  }

  /** Why this process cannot create a group, with the remedy; empty if it can. */
  public static Optional<String> reasonToSkip() {
    try (ControlGroup _ = new ControlGroup(1 << 30)) {
      return Optional.empty();
    } catch (IOException refused) {
      return Optional.of(
          "cannot create a memory control group (%s); run as root on Linux, or below systemd-run --user --scope"
              .formatted(refused));
    }
  }

  private static Path ownDirectory() throws IOException {
    Path mount = MOUNT;
    String path = "/";
    for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (List.of(fields[1].split(",", -1)).contains("memory")) {
        mount = MOUNT.resolve("memory");
        path = fields[2];
        break;
      } else if (fields[1].isEmpty()) {
        path = fields[2];
      }
    }
    // A container has its own group at the mount point, but may see the host's name for it.
    Path named = mount.resolve(path.substring(1));
    return Files.isDirectory(named) ? named : mount;
  }

  /** Changes the limit. A lower one takes effect at once, by dropping cached pages. */
  public void limit(long bytes) throws IOException {
    Files.writeString(
        directory.resolve(isV1 ? "memory.limit_in_bytes" : "memory.max"), Long.toString(bytes));
  }

  /** A command line that joins the group and then becomes {@code command}, with the same PID. */
  public List<String> command(List<String> command) {
    String processes = directory.resolve(PROCESSES).toString();
    List<String> line =
        new ArrayList<>(List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", processes));
    line.addAll(command);
    return line;
  }

  /** Moves a running process here. The memory that it has touched so far does not count. */
  public void add(long pid) throws IOException {
    Files.writeString(directory.resolve(PROCESSES), Long.toString(pid));
  }

  /** The most memory that the group has used, page cache included. In v2 it needs Linux 5.19. */
  public long peakBytes() throws IOException {
    return Processes.number(
        directory.resolve(isV1 ? "memory.max_usage_in_bytes" : "memory.peak"), "(\\d+)");
  }

  /** The page cache that the kernel can drop, which excludes shared memory such as ZGC's heap. */
  public long cachedBytes() throws IOException {
    Path stat = directory.resolve("memory.stat");
    return Processes.number(stat, "(?m)^active_file (\\d+)")
        + Processes.number(stat, "(?m)^inactive_file (\\d+)");
  }

  /** How many processes the kernel has killed because the group was out of memory. */
  public long oomKills() throws IOException {
    return Processes.number(
        directory.resolve(isV1 ? "memory.oom_control" : "memory.events"), "(?m)^oom_kill (\\d+)");
  }

  /** Removes the group. Processes that still run in it move to the group of this JVM. */
  @Override
  public synchronized void close() {
    for (int tries = 1; Files.exists(directory); tries++) {
      try {
        for (String pid : Files.readAllLines(directory.resolve(PROCESSES))) {
          Files.writeString(own.resolve(PROCESSES), pid);
        }
        Files.delete(directory);
      } catch (IOException busy) {
        // A process that is exiting can neither be moved nor be left behind.
        if (tries == REMOVAL_TRIES) {
          throw new UncheckedIOException(busy);
        }
        Run.pause(100);
      }
    }
  }
}
