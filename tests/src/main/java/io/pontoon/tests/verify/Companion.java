package io.pontoon.tests.verify;

import io.pontoon.common.env.Clock;
import io.pontoon.ops.client.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** A process that runs beside the cluster for the whole run, and that no fault targets. */
@NullMarked
final class Companion implements AutoCloseable {
  private static final long POLL_NANOS = 200_000_000;

  private final Path home;
  private final Process process;

  /** Starts it. {@code home} is a subdirectory of the cluster's directory, and gets its log. */
  Companion(Path home, List<String> command) throws IOException {
    this.home = Files.createDirectories(home);
    this.process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("log").toFile())
            .start();
    // The watchdog finds processes by this file.
    Files.writeString(home.resolve("pid"), process.pid() + "\n");
  }

  void requireRunning() throws IOException {
    if (!process.isAlive()) {
      throw new IOException(
          "the %s ended with exit code %d; see %s"
              .formatted(home.getFileName(), process.exitValue(), home.resolve("log")));
    }
  }

  /** Waits until it answers a read at this port of the loopback address. */
  void awaitAnswers(int port, int seconds) throws IOException {
    long deadline = Clock.system().monotonicNanos() + seconds * 1_000_000_000L;
    while (!answers(port)) {
      requireRunning();
      if (Clock.system().monotonicNanos() - deadline > 0) {
        throw new IOException("the %s does not answer; see %s".formatted(home.getFileName(), home));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static boolean answers(int port) {
    try (RespConnection connection = RespConnection.open(port)) {
      return !connection.call("DBSIZE").isError();
    } catch (UncheckedIOException notYet) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
