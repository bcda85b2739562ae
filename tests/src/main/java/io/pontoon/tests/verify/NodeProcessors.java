package io.pontoon.tests.verify;

import io.pontoon.ops.local.ProcessLocation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Tells the nodes' JVMs that they have at least one processor for each lane. A node starts no more
 * lanes than it has processors, and a small machine must be able to test any number of them.
 */
@NullMarked
record NodeProcessors(ProcessLocation location, int lanes) implements ProcessLocation {
  private static final String OPTIONS = "PONTOON_JAVA_OPTS";

  @Override
  public String host(String process) {
    return location.host(process);
  }

  @Override
  public List<String> command(String process) {
    List<String> command = new ArrayList<>(location.command(process));
    if (process.startsWith("node") && lanes > Runtime.getRuntime().availableProcessors()) {
      String options = System.getenv().getOrDefault(OPTIONS, "");
      command.addAll(
          List.of("env", OPTIONS + "=" + options + " -XX:ActiveProcessorCount=" + lanes));
    }
    return command;
  }
}
