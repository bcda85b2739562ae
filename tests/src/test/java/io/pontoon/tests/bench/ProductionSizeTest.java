package io.pontoon.tests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.harness.Places;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Runs the workloads whose targets are limits of memory or equal data, and not speed. */
@Tag("integration")
@Tag("long")
@Isolated
@NullMarked
final class ProductionSizeTest {
  static final List<String> WORKLOADS = List.of("groups", "archive-memory", "import");

  @ParameterizedTest
  @FieldSource("WORKLOADS")
  @Timeout(1_200)
  void theWorkloadMeetsItsTargets(String workload, @TempDir Path directory) {
    StringWriter printed = new StringWriter();
    int exit =
        Driver.commandLine(Places.launcher().toString(), directory, List.of(workload))
            .setOut(new PrintWriter(printed, true))
            .setErr(new PrintWriter(printed, true))
            .execute(workload);
    assertEquals(0, exit, printed::toString);
  }
}
