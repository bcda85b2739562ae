package io.pontoon.tests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Ends every process of one test directory when it is closed, or when this JVM ends in whatever
 * way, SIGKILL included: a small shell waits on a pipe from this JVM, and when the pipe breaks it
 * kills each process that carries the directory in its environment.
 */
final class Leash implements AutoCloseable {
  private static final String VARIABLE = "HARNESS_DIR";

  private static final String SCRIPT =
      """
      trap '' HUP INT TERM
      cat >/dev/null
      for round in 1 2 3; do
        for environ in $(grep -lzxF "$1" /proc/[0-9]*/environ 2>/dev/null); do
          pid=${environ#/proc/}
          kill -9 "${pid%/environ}" 2>/dev/null
        done
      done
      """;

  private final DeathWatch deaths = new DeathWatch();
  private final LeakWatch leaks;
  private final Process shell;
  private final PortRange ports;
  private final Map<String, String> environment;

  Leash(Path dir) {
    this(dir, TestLanes.ofCallingTest());
  }

  /** Nodes that are started with {@link #environment} have this many lanes by default. */
  Leash(Path dir, int lanes) {
    ports = PortRange.take();
    leaks = new LeakWatch(dir);
    String options =
        String.join(" ", ports.javaOptions(), TestLanes.javaOption(lanes), LeakWatch.JAVA_OPTIONS);
    environment = Map.of(VARIABLE, dir.toString(), "PONTOON_JAVA_OPTS", options);
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", SCRIPT, "leash", VARIABLE + "=" + dir);
    builder.environment().remove(VARIABLE);
    builder
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD);
    try {
      shell = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What a process must carry to be found. */
  Map<String, String> environment() {
    return environment;
  }

  DeathWatch deaths() {
    return deaths;
  }

  /** Fails if a process has died unasked, or has reported a leaked buffer, since the last check. */
  void check() {
    deaths.check();
    leaks.check();
  }

  /** Ends all processes, after a last {@link #check}. */
  @Override
  public void close() {
    if (shell.isAlive()) {
      try {
        check();
      } finally {
        killAll();
      }
    }
  }

  private void killAll() {
    try {
      shell.getOutputStream().close();
      shell.waitFor();
      ports.giveBack();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
