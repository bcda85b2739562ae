package io.pontoon.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Prometheus's tool for checking and testing rules. Skips the test if it is not installed. */
final class Promtool {
  private Promtool() {}

  /** Asserts that promtool accepts the file. {@code verb} is "check" or "test". */
  static void assertPasses(String verb, Path file) {
    List<String> command = List.of(Places.tool("promtool"), verb, "rules", file.toString());
    Processes.Ended ended = Processes.run(Await.PATIENCE, Map.of(), new byte[0], command);
    assertEquals(0, ended.exit(), ended.text());
  }
}
