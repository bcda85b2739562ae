package io.pontoon.tests.verify;

import io.pontoon.common.config.StartupException;
import io.pontoon.ops.local.LocalProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Small programs of the system, run to their end. */
public final class Commands {
  private Commands() {}

  /** The command line that runs this build's launcher with these arguments. */
  static List<String> pontoon(String... arguments) throws StartupException {
    List<String> command = new ArrayList<>(List.of(LocalProcess.launcher()));
    command.addAll(List.of(arguments));
    return command;
  }

  /**
   * Runs it; returns what it said.
   *
   * @throws IOException when it cannot be run or fails, with what it said
   */
  public static String run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String said;
    try (var output = process.getInputStream()) {
      said = new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
      if (process.waitFor() != 0) {
        throw new IOException(String.join(" ", command) + ": " + said);
      }
    } catch (InterruptedException e) {
      throw new IOException("interrupted", e);
    }
    return said;
  }
}
