package io.pontoon.tests.harness;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * Fails a test when one of its nodes or routers has ended unexpectedly. Failover would otherwise
 * hide the crash. {@link Processes#signal}, {@link Process#destroy} and {@code pontoon cluster}
 * count as expected exits; a test that provokes an exit in another way calls {@link #expectExit}.
 */
@NullMarked
public final class DeathWatch {
  private static final int LOG_TAIL_CHARS = 6_000;
  private static final Set<Long> EXPECTED = ConcurrentHashMap.newKeySet();

  /** The directories of local clusters. Stopping a process there deletes its pid file. */
  private final Set<Path> clusters = ConcurrentHashMap.newKeySet();

  private final Map<Process, Path> logs = new ConcurrentHashMap<>();

  DeathWatch() {}

  /** Allows this process to end from now on. */
  public static void expectExit(long pid) {
    EXPECTED.add(pid);
  }

  /**
   * Starts to watch a process. The test must use the returned wrapper, which reports intended
   * kills.
   */
  Process watch(Process process, Path log) {
    EXPECTED.remove(process.pid());
    logs.put(process, log);
    return new WatchedProcess(process);
  }

  /**
   * Checks for crashes before a {@code pontoon cluster} command runs, because that command may
   * restart a crashed process.
   */
  void beforeCommand(List<String> words) {
    if (!words.contains("cluster")) {
      return;
    }
    check();
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).startsWith("--dir=")) {
        watchCluster(Path.of(words.get(i).substring("--dir=".length())), words);
      } else if (words.get(i).equals("--dir") && i + 1 < words.size()) {
        watchCluster(Path.of(words.get(i + 1)), words);
      }
    }
  }

  private void watchCluster(Path dir, List<String> words) {
    clusters.add(dir);
    for (Path home : homes(dir)) {
      if (words.contains("kill") && words.contains(home.getFileName().toString())) {
        expectExit(pid(home));
      }
    }
  }

  /** Reports each death once, with the end of the process's log. */
  void check() {
    List<String> deaths = new ArrayList<>();
    logs.forEach((process, log) -> {
      if (!Processes.alive(process.pid()) && EXPECTED.add(process.pid())) {
        int exit = process.onExit().join().exitValue();
        deaths.add(report("a process with exit code " + exit, log));
      }
    });
    for (Path dir : clusters) {
      for (Path home : homes(dir)) {
        long pid = pid(home);
        if (pid != 0 && !Processes.alive(pid) && EXPECTED.add(pid)) {
          deaths.add(report(home.getFileName().toString(), home.resolve("log")));
        }
      }
    }
    if (!deaths.isEmpty()) {
      throw new AssertionError(String.join("\n", deaths));
    }
  }

  private static List<Path> homes(Path dir) {
    File[] homes = dir.toFile().listFiles(File::isDirectory);
    return homes == null ? List.of() : List.of(homes).stream().map(File::toPath).toList();
  }

  /** Returns 0 if there is no pid file. */
  private static long pid(Path home) {
    String pid = Processes.read(home.resolve("pid")).strip();
    return pid.isEmpty() ? 0 : Long.parseLong(pid);
  }

  private static String report(String who, Path log) {
    String text = Processes.read(log);
    String tail = text.substring(Math.max(0, text.length() - LOG_TAIL_CHARS));
    return who + " has died unasked; " + log + " ends with:\n" + tail;
  }
}
