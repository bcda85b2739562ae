package io.pontoon.common.env;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how much more memory Linux would give this process, whoever uses the rest. That is the
 * least of what the machine, the process's cgroup and each of its ancestors have left. Cached files
 * count as free, because the kernel drops them before it kills a process. Thread-safe.
 */
@NullMarked
public final class SystemMemory {
  /** The result where the system sets no limit, or does not report it. */
  public static final long UNKNOWN = Long.MAX_VALUE / 2;

  private final Path root;
  private final List<Path> cgroups = new ArrayList<>();

  /** {@code root} is the directory that contains {@code proc} and {@code sys}. */
  public SystemMemory(Path root) {
    this.root = root;
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && fields[1].matches("|(.*,)?memory(,.*)?")) {
        Path mount = root.resolve(fields[1].isEmpty() ? "sys/fs/cgroup" : "sys/fs/cgroup/memory");
        // A container sees its own cgroup at the mount point, whatever path the line gives.
        Path directory = mount.resolve(fields[2].replaceFirst("^/+", ""));
        for (;
            directory != null && directory.startsWith(mount);
            directory = directory.getParent()) {
          if (Files.exists(directory.resolve("memory.stat"))) {
            cgroups.add(directory);
          }
        }
      }
    }
  }

  public long freeBytes() {
    long least = freeInMachine();
    for (Path cgroup : cgroups) {
      least = Math.min(least, freeIn(cgroup, "memory.max", "anon", "shmem"));
      least = Math.min(least, freeIn(cgroup, "memory.limit_in_bytes", "total_rss", "total_shmem"));
    }
    return least;
  }

  private long freeInMachine() {
    List<String> info = lines(root.resolve("proc/meminfo"));
    long available = lastNumber(info, "MemAvailable:", -1);
    if (available < 0) {
      return UNKNOWN;
    }
    // ZFS shrinks its cache on demand, but the kernel does not report that as available.
    List<String> zfs = lines(root.resolve("proc/spl/kstat/zfs/arcstats"));
    long cache = Math.max(0, lastNumber(zfs, "size", 0) - lastNumber(zfs, "c_min", 0));
    return 1024 * (available + lastNumber(info, "SwapFree:", 0)) + cache;
  }

  private static long freeIn(Path cgroup, String limitFile, String anonymous, String shared) {
    List<String> limit = lines(cgroup.resolve(limitFile));
    // No limit is "max" in cgroup v2, and a number of 19 digits in v1.
    if (limit.isEmpty() || !limit.getFirst().matches("[0-9]{1,15}")) {
      return UNKNOWN;
    }
    List<String> stat = lines(cgroup.resolve("memory.stat"));
    return Long.parseLong(limit.getFirst())
        - lastNumber(stat, anonymous, 0)
        - lastNumber(stat, shared, 0);
  }

  /** The last number on the line that begins with the given word. */
  private static long lastNumber(List<String> lines, String word, long absent) {
    for (String line : lines) {
      if (line.startsWith(word + " ")) {
        String text = line.replace(" kB", "").strip();
        return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1));
      }
    }
    return absent;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      return List.of();
    }
  }
}
