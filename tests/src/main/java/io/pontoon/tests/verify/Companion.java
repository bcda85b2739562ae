package io.pontoon.tests.verify;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A process that runs beside the cluster for the whole run, and that no fault targets. */
@NullMarked
final class Companion implements AutoCloseable {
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

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
